/**
 * The rule for showing a path to a caller that has not named it, as lists and recursive watches do.
 *
 * A path shows the names of all its znodes. A caller may learn a name if it may list the parent, or
 * if an ACL entry for its own identity lets it read the znode. An open ACL alone does not publish a
 * name: ACLs are not inherited, so the parent is often all that protects a znode. The rules for the
 * caller apply as well.
 */
import { type Acl, type Id, Perms } from '@meerkat/protocol';
import type { Permissions } from '../access/permissions.ts';
import { noNode, rootNode, type Tree } from '../tree/tree.ts';
import type { ClientRules } from './client-rules.ts';

/** A client, a visitor of the admin server, or the sender of a four-letter word. */
export interface Caller {
  readonly authIds: readonly Id[];
  readonly rules: ClientRules | null;
}

/**
 * Returns the length of the start of `bytes[start, end)` that ends with the last name which the
 * caller may not learn: 0 if there is none, and Infinity if a rule hides the path. The path may be
 * shown to a caller that has named at least that start of it.
 *
 * @param deletedAcl the ACL of the znode, if that has just been deleted
 */
export function hiddenPrefixLength(
  { tree, permissions }: { readonly tree: Tree; readonly permissions: Permissions },
  { authIds, rules }: Caller,
  bytes: Uint8Array,
  start: number,
  end: number,
  deletedAcl?: readonly Acl[],
): number {
  if (rules?.maySee(bytes, start, end) === false) return Number.POSITIVE_INFINITY;
  const { znodes, acls } = tree;
  const node = znodes.find(bytes, start, end);
  if (node === rootNode) return 0;
  let nameEnd = node === noNode ? endOfFirstMissing(tree, bytes, start, end) : end;
  let parent =
    node === noNode
      ? znodes.find(bytes, start, endOfParent(bytes, start, nameEnd))
      : znodes.parentOf(node);
  let acl = nameEnd === end ? deletedAcl : undefined;
  if (node !== noNode) acl = acls.get(znodes.aclId(node));
  for (;;) {
    const parentEnd = endOfParent(bytes, start, nameEnd);
    const parentAcl = acls.get(znodes.aclId(parent));
    const isShown =
      permissions.isPermitted(parentAcl, Perms.read, authIds) ||
      (acl !== undefined && permissions.isPermittedByName(acl, Perms.read, authIds)) ||
      // The rule that confines a client names the znodes down to its subtrees.
      (rules?.isConfined === true && !rules.mayRead(bytes, start, parentEnd));
    if (!isShown) return nameEnd - start;
    if (parent === rootNode) return 0;
    acl = parentAcl;
    nameEnd = parentEnd;
    parent = znodes.parentOf(parent);
  }
}

/** Returns the end of the parent's path; `start` for the root. */
export function endOfParent(bytes: Uint8Array, start: number, end: number): number {
  let at = end - 1;
  while (at > start && bytes[at] !== slash) at--;
  return at;
}

/** Finds the first name without a znode by bisection, because a path can have many names. */
function endOfFirstMissing(
  { znodes }: Tree,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  let existingEnd = start;
  let missingEnd = end;
  while (missingEnd - existingEnd > 1) {
    const middle = (existingEnd + missingEnd + 1) >> 1;
    let at = middle;
    while (at < missingEnd && bytes[at] !== slash) at++;
    if (at === missingEnd) at = endOfParent(bytes, existingEnd, middle);
    if (at === existingEnd) break;
    if (znodes.find(bytes, start, at) === noNode) missingEnd = at;
    else existingEnd = at;
  }
  return missingEnd;
}

const slash = 0x2f;
