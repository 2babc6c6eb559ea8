import type { Unread } from '@meerkat/api/transfer';
import { noNode } from '@meerkat/engine';
import { Perms } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import { findReadable } from './find-readable.ts';

/** Paths, or the znode at which their listing has failed. */
export type Deletions = string[] | { readonly path: string; readonly reason: Unread };

/**
 * Returns the first paths of a subtree in an order in which they can be deleted: children before
 * their parent. It builds no list of children, for which a full server may have no room.
 */
export function firstDeletions(
  context: AdminContext,
  visitor: Visitor,
  rootPath: string,
): Deletions {
  const root = findReadable(context, visitor, rootPath);
  if (typeof root === 'string') return { path: rootPath, reason: root };
  context.commits.requireCommittedTree();
  const { znodes } = context.replica.state.tree;
  const { pathsMax, charactersMax } = adminLimits.deletedPart;
  const paths: string[] = [];
  let characters = 0;
  let node = root;
  // The next znode to enter; `noNode` when all children of `node` are listed.
  let next = znodes.firstChild(root);
  while (paths.length < pathsMax && characters < charactersMax) {
    for (; next !== noNode; next = znodes.firstChild(node)) {
      node = next;
      if (!context.access.isPermitted(visitor, node, Perms.read))
        return { path: znodes.pathOf(node), reason: 'unreadable' };
    }
    const path = znodes.pathOf(node);
    paths.push(path);
    characters += path.length;
    if (node === root) break;
    next = znodes.nextSibling(node);
    node = znodes.parentOf(node);
  }
  return paths;
}
