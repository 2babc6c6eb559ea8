import type { NodeName } from '../../recording/names.ts';
import type { Report } from '../../recording/states.ts';

/** Connects the stage to a world that the user can change. A stage without it is read-only. */
export interface Editor {
  openMenu(target: MenuTarget): void;
  /** The text for the report of a program; empty if it has none. */
  describeReport(report: Report): string;
}

/** A node, or its link to `peer`. */
export interface MenuTarget {
  readonly node: NodeName;
  readonly peer?: NodeName;
  /** The place in the window that the menu opens beside. */
  readonly anchor: DOMRect;
}
