/** Partitions: making them from a line or a list, and finding them among the links. */
import type { Action } from '../../recording/actions.ts';
import { memberName, type NodeName } from '../../recording/names.ts';
import type { WorldState } from '../../recording/world-state.ts';

/** The action that divides the network. */
export type Partition = Extract<Action, { type: 'partition' }>;

/**
 * Separates the nodes for which `isApart` is true from the others; null if one side is empty. If
 * both sides have members, a connected client stays with its member.
 */
export function partitionBy(
  { members, clients }: WorldState,
  isApart: (name: NodeName) => boolean,
): Partition | null {
  const a: NodeName[] = [];
  const b: NodeName[] = [];
  for (const { name } of members) (isApart(name) ? a : b).push(name);
  const dividesMembers = a.length > 0 && b.length > 0;
  for (const { name, memberId } of clients) {
    (isApart(dividesMembers && memberId !== null ? memberName(memberId) : name) ? a : b).push(name);
  }
  return a.length > 0 && b.length > 0 ? { type: 'partition', a, b } : null;
}

/** The members in groups that have no link to each other. */
export function sidesOf(state: WorldState): NodeName[][] {
  let sides: NodeName[][] = [];
  for (const { name } of state.members) {
    const joined = sides.filter((side) =>
      side.some((other) => linkBetween(state, name, other) !== 'cut'),
    );
    sides = [...sides.filter((side) => !joined.includes(side)), [...joined.flat(), name]];
  }
  return sides;
}

/** The state of the worse direction of a link. */
export function linkBetween(
  { links }: WorldState,
  a: NodeName,
  b: NodeName,
): 'normal' | 'slow' | 'cut' {
  const both = links.filter(({ from, to }) => (from === a && to === b) || (from === b && to === a));
  if (both.some(({ isCut }) => isCut)) return 'cut';
  return both.length > 0 ? 'slow' : 'normal';
}
