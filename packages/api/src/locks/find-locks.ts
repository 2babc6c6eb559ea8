import type { Lock } from '../schemas/locks.ts';
import { parseApplicationPath } from './applications.ts';
import { kazooQueueSuffix, type LockName, parseLockName, splitPath } from './lock-name.ts';

/** An ephemeral znode that may belong to a lock. */
export interface LockNode {
  readonly path: string;
  /** The owner, in hexadecimal. */
  readonly session: string;
  readonly czxid: number;
  readonly ctimeMs: number;
  /** See `labelOf`. */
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
 * @param exists whether there is a znode; called only with the results of `proofPathOf`
 */
export function findLocks(
  nodes: Iterable<LockNode>,
  exists: (path: string) => boolean,
): FoundLock[] {
  const queues = new Map<string, NamedLockNode[]>();
  const leases = new Map<string, NamedLockNode[]>();
  const elections = new Map<string, NamedLockNode[]>();
  for (const node of nodes) {
    const [parent, name] = splitPath(node.path);
    const recipe = parseLockName(name);
    const application = recipe === null ? parseApplicationPath(node.path) : null;
    if (recipe !== null) {
      addTo(recipe.role === 'lease' ? leases : queues, parent, { ...node, ...recipe });
    } else if (application && (application.proofPath === null || exists(application.proofPath))) {
      addTo(elections, application.leaderPath, { ...node, ...application });
    }
  }
  for (const [, group] of [...queues, ...leases, ...elections]) group.sort(bySequence);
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
  for (const [path, group] of elections) locks.push(applicationElection(path, group));
  return locks.sort((a, b) => compareText(lockOrderKey(a), lockOrderKey(b)));
}

/** Returns the znode without which an ephemeral is no lock node; null if its path suffices. */
export function proofPathOf(path: string): string | null {
  const [parent, name] = splitPath(path);
  const recipe = parseLockName(name);
  if (recipe === null) return parseApplicationPath(path)?.proofPath ?? null;
  return recipe.layout === 'kazoo' && recipe.role === 'lease' ? parent + kazooQueueSuffix : null;
}

/** Returns a text by which locks have the order of `findLocks`. */
export function lockOrderKey({ path, kind, waiters }: FoundLock): string {
  return `${waiters.length > 0 ? 0 : 1}${path} ${kind}`;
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

/** The leader can have a znode among those of the standbys as well. */
function applicationElection(path: string, nodes: NamedLockNode[]): FoundLock {
  const holders = nodes.filter(({ role }) => role === 'leader');
  const waiters = nodes.filter(({ session }) => session !== holders[0]?.session);
  return { path, kind: 'election', layout: layoutOf(nodes), holders, waiters };
}

function addTo(groups: Map<string, NamedLockNode[]>, path: string, node: NamedLockNode): void {
  const group = groups.get(path) ?? [];
  group.push(node);
  groups.set(path, group);
}

function kindOf(queue: readonly NamedLockNode[]): Lock['kind'] {
  if (queue.some(({ role }) => role === 'read' || role === 'write')) return 'read-write';
  return queue.every(({ role }) => role === 'latch') ? 'election' : 'mutex';
}

function layoutOf(nodes: readonly NamedLockNode[]): Lock['layout'] {
  const first = nodes[0]?.layout ?? 'mixed';
  return nodes.every(({ layout }) => layout === first) ? first : 'mixed';
}

function bySequence(a: NamedLockNode, b: NamedLockNode): number {
  return compareText(a.sequence, b.sequence) || a.czxid - b.czxid;
}

function compareText(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
