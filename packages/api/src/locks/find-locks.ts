import type { Lock } from '../schemas/locks.ts';
import { kazooQueueSuffix, type LockName, parseLockName } from './lock-name.ts';

/** An ephemeral znode that may belong to a lock. */
export interface LockNode {
  readonly path: string;
  /** The owner, in hexadecimal. */
  readonly session: string;
  readonly czxid: number;
  readonly ctimeMs: number;
  /** See `lockLabel`. */
  readonly label: string | null;
}

/** A lock node with the meaning of its name. */
export type NamedLockNode = LockNode & LockName;

/** A lock as the tree shows it. */
export interface FoundLock extends Pick<Lock, 'path' | 'kind' | 'layout'> {
  readonly holders: readonly NamedLockNode[];
  readonly waiters: readonly NamedLockNode[];
}

/**
 * Groups ephemeral znodes into locks, and applies the rule of each recipe to its queue. Ignores
 * znodes with other names. Returns the locks with waiters first, then by path.
 *
 * @param exists whether there is a znode; called only with paths that end in `kazooQueueSuffix`
 */
export function findLocks(
  nodes: Iterable<LockNode>,
  exists: (path: string) => boolean,
): FoundLock[] {
  const queues = new Map<string, NamedLockNode[]>();
  const leases = new Map<string, NamedLockNode[]>();
  for (const node of nodes) {
    const [parent, name] = splitPath(node.path);
    const parsed = parseLockName(name);
    if (parsed === null) continue;
    const groups = parsed.role === 'lease' ? leases : queues;
    const group = groups.get(parent) ?? [];
    group.push({ ...node, ...parsed });
    groups.set(parent, group);
  }
  for (const group of [...queues.values(), ...leases.values()]) group.sort(bySequence);
  const locks: FoundLock[] = [];
  for (const [parent, group] of leases) {
    const isKazoo = group[0]?.layout === 'kazoo';
    const queuePath = isKazoo ? parent + kazooQueueSuffix : parent.replace(/\/leases$/, '/locks');
    if (isKazoo ? !exists(queuePath) : queuePath === parent) continue;
    const path = isKazoo ? parent : splitPath(parent)[0];
    locks.push(semaphore(path, group, queues.get(queuePath) ?? []));
    queues.delete(queuePath);
  }
  for (const [path, queue] of queues) locks.push(orderedLock(path, queue));
  return locks.sort((a, b) => compareText(lockOrderKey(a), lockOrderKey(b)));
}

/** Returns a text by which locks have the order of `findLocks`. */
export function lockOrderKey({ path, kind, waiters }: FoundLock): string {
  return `${waiters.length > 0 ? 0 : 1}${path} ${kind}`;
}

/** Returns the parent and the name of a znode. */
export function splitPath(path: string): [parent: string, name: string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, at) || '/', path.slice(at + 1)];
}

/**
 * Only the first client of the queue may ask for a lease. Curator creates the lease first and then
 * waits until there are few enough, so a lease is not held before its client has left the queue.
 * kazoo creates it only when one is free.
 */
function semaphore(path: string, leases: NamedLockNode[], queue: NamedLockNode[]): FoundLock {
  const [first] = queue;
  const isOfFirst = ({ session, czxid }: NamedLockNode): boolean =>
    first !== undefined && session === first.session && czxid > first.czxid;
  const layout = layoutOf([...leases, ...queue]);
  const holders = layout === 'kazoo' ? leases : leases.filter((lease) => !isOfFirst(lease));
  return { path, kind: 'semaphore', layout, holders, waiters: queue };
}

/** The first node holds the lock. Readers share it up to the first writer. */
function orderedLock(path: string, queue: NamedLockNode[]): FoundLock {
  const writer = queue.find(({ role }) => role !== 'read');
  // A writer that takes the read lock as well can give that node its own number.
  const holds = (node: NamedLockNode): boolean =>
    writer === undefined || node.sequence < writer.sequence || node.sequence === queue[0]?.sequence;
  return {
    path,
    kind: kindOf(queue),
    layout: layoutOf(queue),
    holders: queue.filter(holds),
    waiters: queue.filter((node) => !holds(node)),
  };
}

function kindOf(queue: readonly NamedLockNode[]): Lock['kind'] {
  if (queue.some(({ role }) => role === 'read' || role === 'write')) return 'read-write';
  return queue.every(({ role }) => role === 'latch') ? 'election' : 'mutex';
}

function layoutOf(nodes: readonly NamedLockNode[]): Lock['layout'] {
  if (nodes.every(({ layout }) => layout === 'curator')) return 'curator';
  return nodes.every(({ layout }) => layout === 'kazoo') ? 'kazoo' : 'mixed';
}

function bySequence(a: NamedLockNode, b: NamedLockNode): number {
  return compareText(a.sequence, b.sequence) || a.czxid - b.czxid;
}

function compareText(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
