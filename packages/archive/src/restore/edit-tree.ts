import {
  type NodeId,
  NodeKind,
  noNode,
  rootNode,
  type Tree,
  ttlMsOf,
  ZnodeChange,
} from '@meerkat/engine';
import { type Acl, formatLong, openAclUnsafe, utf8, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { applicationZnodes } from './application-znodes.ts';

/** Optional changes of a restored tree. */
export interface TreeEdits {
  /** Keeps only this subtree, its ancestors and /zookeeper. */
  readonly path?: string | undefined;
  /** Gives every client all permissions. */
  readonly openAcl?: boolean | undefined;
  /** Starts the time of TTL znodes again. */
  readonly renewTtl?: boolean | undefined;
}

/** An ephemeral znode that a restore leaves out. */
export interface Ephemeral {
  readonly path: string;
  /** The session, in hexadecimal. */
  readonly ephemeralOwner: string;
}

/**
 * Changes a tree without ephemeral znodes, as if at `zxid`.
 *
 * @returns the number of TTL znodes that have no children and expire within a minute
 * @throws ArchiveError when the subtree to keep does not exist
 */
export function editTree(tree: Tree, edits: TreeEdits, zxid: Zxid, nowMs: number): number {
  const { znodes } = tree;
  if (edits.path !== undefined) keepSubtree(tree, edits.path, zxid);
  let expiringCount = 0;
  for (const node of applicationZnodes(tree)) {
    if (edits.openAcl) setAcl(tree, node, openAclUnsafe);
    // A snapshot lacks the ACLs that were first used while it was written.
    else if (!tree.acls.has(znodes.aclId(node))) setAcl(tree, node, closedAcl);
    if (znodes.kind(node) !== NodeKind.ttl) continue;
    if (edits.renewTtl) tree.overwriteStat(node, 'mtime', nowMs);
    const expiryMs = znodes.mtime(node) + ttlMsOf(znodes.ownerHi(node), znodes.ownerLo(node));
    if (znodes.childCount(node) === 0 && expiryMs < nowMs + 60_000) expiringCount++;
  }
  return expiringCount;
}

/**
 * Lists the ephemeral znodes.
 *
 * @throws ArchiveError when the tree has taken a TTL for a session, and would lose the znode
 */
export function listEphemerals({ ephemerals, znodes }: Tree): Ephemeral[] {
  return [...ephemerals.sessions()].flatMap(({ hi, lo }) =>
    [...ephemerals.of(hi, lo)].map((node) => {
      const path = znodes.pathOf(node);
      if (hi >>> 8 !== ttlMark) return { path, ephemeralOwner: formatLong(hi, lo) };
      throw new ArchiveError(
        `Cannot restore ${path}: it has a TTL. Add extendedTypesEnabled=true to zoo.cfg.`,
      );
    }),
  );
}

/**
 * Takes the permissions from the ACL of `/` that a later one does not grant. It adds none, since
 * that may be the damage. Returns the identities that have lost some, as `scheme:id`.
 *
 * @param listsNewUsers whether certificates that only the later ACL names get an entry without
 *   permissions, by which `meerkat folder update` tells new users from those that were taken out
 */
export function narrowRoot(tree: Tree, later: readonly Acl[], listsNewUsers: boolean): string[] {
  const own = tree.acls.get(tree.znodes.aclId(rootNode));
  const nameOf = ({ id }: Acl) => `${id.scheme}:${id.id}`;
  const limited = (entry: Acl, other: readonly Acl[]): Acl => {
    const matches = other.filter((each) => [nameOf(entry), 'world:anyone'].includes(nameOf(each)));
    return { ...entry, perms: entry.perms & matches.reduce((all, { perms }) => all | perms, 0) };
  };
  const narrowed = own.filter((entry) => limited(entry, later).perms !== entry.perms).map(nameOf);
  const others = later
    .filter((entry) => !own.some((each) => nameOf(each) === nameOf(entry)))
    .map((entry) => limited(entry, own));
  const newUsers = others.filter(
    ({ perms, id }) => listsNewUsers && perms === 0 && id.scheme === 'x509',
  );
  if (narrowed.length === 0 && newUsers.length === 0) return [];
  const kept = [...own.map((entry) => limited(entry, later)), ...others]
    .filter(({ perms }) => perms !== 0)
    .concat(newUsers);
  setAcl(tree, rootNode, kept.length > 0 ? kept : closedAcl);
  // The name of a digest is enough, and its hash is a secret.
  return narrowed.map((name) => name.replace(/^(digest:[^:]*):.*/, '$1'));
}

/** The first three bytes of the `ephemeralOwner` of a TTL znode. */
const ttlMark = 0xff0000;

const closedAcl: readonly Acl[] = [{ perms: 0, id: { scheme: 'world', id: 'anyone' } }];

function setAcl(tree: Tree, node: NodeId, acl: readonly Acl[]): void {
  const fields = { aclId: tree.acls.convertAcls(acl), version: tree.znodes.aversion(node) };
  tree.setAcl(ZnodeChange.of(tree.znodes.pathOf(node), null, fields));
}

function keepSubtree(tree: Tree, path: string, zxid: Zxid): void {
  const { znodes } = tree;
  const system = znodes.findString('/zookeeper');
  const top = znodes.findString(path);
  if (top === noNode) {
    throw new ArchiveError(
      `Cannot restore ${path}: it does not exist at that point. Check --path.`,
    );
  }
  for (let kept = top; kept !== rootNode; kept = znodes.parentOf(kept)) {
    for (let next = znodes.firstChild(znodes.parentOf(kept)); next !== noNode;) {
      const sibling = next;
      next = znodes.nextSibling(sibling);
      if (sibling === kept || sibling === system) continue;
      const bytes = utf8(znodes.pathOf(sibling));
      tree.deleteNode(bytes, 0, bytes.length, zxid);
    }
  }
}
