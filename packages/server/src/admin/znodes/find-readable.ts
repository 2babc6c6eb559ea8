import type { Unread } from '@meerkat/client/walk';
import { type NodeId, noNode } from '@meerkat/engine';
import { isInSubtree, Perms } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import type { Visitor } from '../base/visitor.ts';

/**
 * Returns a znode on which the visitor has one of `perms`. It is valid until the next `yield`.
 *
 * @throws ApiError if the visitor is not admitted, or if the znode or its absence may be the result
 *   of an uncommitted transaction
 */
export function findReadable(
  { access, commits, replica }: AdminContext,
  visitor: Visitor,
  path: string,
  perms: number = Perms.read,
): NodeId | Unread {
  access.requireAdmitted(visitor);
  if (access.isHidden(visitor, path)) return 'unreadable';
  if (!commits.isTreeCommitted) {
    commits.requireCommittedAcls();
    const nearest = access.nearestNode(path);
    // The sums of quotas change without a new zxid.
    if (nearest === noNode || isInSubtree(path, '/zookeeper/quota')) commits.requireCommittedTree();
    commits.requireCommitted(nearest);
  }
  const node = replica.state.tree.znodes.findString(path);
  if (node === noNode) return 'missing';
  return access.isPermitted(visitor, node, perms) ? node : 'unreadable';
}
