/** Reads recorded trees for the panels. */
import type { EventOf } from '../../recording/events.ts';
import type { Znode } from '../../recording/states.ts';
import type { ZnodeTree } from '../../recording/world-state.ts';

/**
 * The znodes with each parent before its children, without those below `/zookeeper`. Sequential
 * siblings are in the order of their numbers, as in the queue of a lock.
 */
export function outlineOf(tree: ZnodeTree | undefined): Znode[] {
  return [...(tree?.values() ?? [])]
    .filter(({ path }) => !path.startsWith('/zookeeper/'))
    .map((znode) => ({ znode, key: znode.path.split('/').map(sortKey).join('\0') }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ znode }) => znode);
}

/** The state of a znode at a member before its last change; undefined for a new znode. */
export function stateBefore(
  znode: Znode,
  memberId: number,
  events: readonly EventOf<'tree'>[],
): Znode | undefined {
  const states = events
    .filter((event) => event.memberId === memberId)
    .flatMap(({ changed }) => changed.filter(({ path }) => path === znode.path));
  const before = states[states.indexOf(znode) - 1];
  return before?.czxid === znode.czxid ? before : undefined;
}

function sortKey(name: string): string {
  return `${/\d{10}$/.exec(name)?.[0] ?? ''}${name}`;
}
