import type { NamedLockNode } from './find-locks.ts';
import { parseLockName, splitPath } from './lock-name.ts';

/** The deletion of a znode, from the transaction log. */
export interface Deletion {
  readonly path: string;
  readonly zxid: number;
  readonly session: string;
  readonly timeMs: number;
}

/**
 * Returns the znode among whose children a holder had to wait for a deletion; null if it has held
 * the lock since its node was created.
 */
export function queuePathOf({ path, role, layout, sequence }: NamedLockNode): string | null {
  if (role === 'leader') return null;
  const [parent] = splitPath(path);
  if (role !== 'lease') return Number(sequence) === 0 ? null : parent;
  return layout === 'kazoo' ? null : parent.replace(/leases$/, 'locks');
}

/**
 * Returns the deletion with which a holder got its lock, as far as `deletions` show it. The `ctime`
 * of its node is only the time at which it joined the queue.
 *
 * @param deletions of the children of `queuePathOf(holder)`, oldest first
 */
export function grantingDeletion(
  holder: NamedLockNode,
  deletions: readonly Deletion[],
): Deletion | undefined {
  const later = deletions.filter(({ zxid }) => zxid > holder.czxid);
  // The client of a semaphore leaves the queue when it has its lease.
  return holder.role === 'lease'
    ? later.find(({ session }) => session === holder.session)
    : later.findLast(({ path }) => hasBlocked(path, holder));
}

function hasBlocked(path: string, holder: NamedLockNode): boolean {
  const other = parseLockName(splitPath(path)[1]);
  if (other === null || other.role === 'lease' || other.sequence >= holder.sequence) return false;
  return holder.role !== 'read' || other.role !== 'read';
}
