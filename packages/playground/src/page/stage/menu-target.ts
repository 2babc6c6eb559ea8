import type { NodeName } from '../../recording/names.ts';

/** Opens the menu of a part of the stage. */
export type OnMenu = (target: MenuTarget) => void;

/** A node, or its link to `peer`. */
export interface MenuTarget {
  readonly node: NodeName;
  readonly peer?: NodeName;
  /** The place in the window that the menu opens beside. */
  readonly anchor: DOMRect;
}
