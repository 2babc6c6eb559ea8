import {
  type ClientRules,
  hiddenPrefixLength,
  type NodeId,
  noNode,
  type Replica,
  type ReplicaState,
  rootNode,
  type TreeObserver,
} from '@meerkat/engine';
import {
  type Acl,
  isInSubtree,
  Perms,
  parentOf,
  temporaryChildName,
  utf8,
} from '@meerkat/protocol';
import { isLoopback } from '../../base/loopback.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visibility, Visitor } from '../base/visitor.ts';
import { CommitPoint } from './commit-point.ts';
import { FormerAcls, isPublic } from './former-acls.ts';

/** Decides what visitors of the admin server may see: never more than on the client ports. */
export class VisitorAccess implements TreeObserver {
  readonly commits: CommitPoint;
  readonly #config: ServerConfig;
  readonly #state: ReplicaState;
  readonly #needsTls: (address: string) => boolean;
  readonly #refusals = new WeakMap<Visitor, ApiError | null>();
  #formerAcls = new FormerAcls();

  /** Becomes the observer of the replica's tree. */
  constructor(config: ServerConfig, replica: Replica, needsTls: (address: string) => boolean) {
    this.commits = new CommitPoint(replica);
    this.#config = config;
    this.#state = replica.state;
    this.#needsTls = needsTls;
    replica.state.tree.observer = this;
  }

  /** Returns why the visitor may see no znode at all; null if the ACLs decide. */
  refusalOf(visitor: Visitor): ApiError | null {
    if (this.#rulesOf(visitor)?.isBlocked === true) return blocked();
    const known = this.#refusals.get(visitor);
    if (known !== undefined) return known;
    const refusal = this.connectionRefusalOf(visitor) ?? schemeRefusal(this.#config, visitor);
    this.#refusals.set(visitor, refusal);
    return refusal;
  }

  /** The part of {@link refusalOf} that no credential can change. */
  connectionRefusalOf(visitor: Visitor): ApiError | null {
    return this.#needsTls(visitor.address) ? tlsRefusal(this.#config, visitor) : null;
  }

  /** @throws ApiError of {@link refusalOf} */
  requireAdmitted(visitor: Visitor): void {
    const refusal = this.refusalOf(visitor);
    if (refusal !== null) throw refusal;
  }

  /** Like `requireAdmitted`, for an answer with paths that are not checked one by one. */
  requireUnconfined(visitor: Visitor): void {
    this.requireAdmitted(visitor);
    this.requireUnrestricted(visitor);
  }

  /** Throws if a rule blocks or confines the visitor. */
  requireUnrestricted(visitor: Visitor): void {
    if (this.#rulesOf(visitor)?.isBlocked === true) throw blocked();
    if (!this.#isConfined(visitor)) return;
    throw new ApiError(
      'NOAUTH',
      'A rule confines you to your subtrees, and this request concerns the whole server.',
      'Sign in as a superuser.',
    );
  }

  /** Returns the roots of the subtrees to which rules confine the visitor; null if none does. */
  subtreesOf(visitor: Visitor): string[] | null {
    const rules = this.#rulesOf(visitor);
    if (rules?.isConfined !== true || this.refusalOf(visitor) !== null) return null;
    // `readable` has a JSON list for each rule. A root counts only if all rules allow it.
    const roots = (JSON.parse(`[${rules.readable}]`) as string[][]).flat();
    return [...new Set(roots)].filter((root) => !this.isHidden(visitor, root));
  }

  /** Whether a rule keeps any path from the visitor. */
  hasHiddenPaths(visitor: Visitor): boolean {
    return this.#rulesOf(visitor)?.hidesPaths === true;
  }

  /** Whether a rule keeps a path from the visitor. It must not learn whether the znode exists. */
  isHidden(visitor: Visitor, path: string): boolean {
    if (!this.hasHiddenPaths(visitor)) return false;
    const bytes = utf8(path);
    return this.#rulesOf(visitor)?.mayRead(bytes, 0, bytes.length) === false;
  }

  /** Whether the visitor has one of the permissions in `perms`. */
  isPermitted(visitor: Visitor, node: NodeId, perms: number): boolean {
    const rules = this.#rulesOf(visitor);
    let left = perms;
    if (rules?.hidesPaths === true) {
      const path = utf8(this.#state.tree.znodes.pathOf(node));
      if (!rules.mayRead(path, 0, path.length)) return false;
      if (!rules.mayChange(path, 0, path.length)) left &= Perms.read;
    }
    return left !== 0 && this.#grants(this.aclOf(node), left, visitor);
  }

  /** Whether the visitor has READ. */
  mayReadNode(visitor: Visitor, node: NodeId): boolean {
    return this.isPermitted(visitor, node, Perms.read);
  }

  /** Whether the visitor has READ on a path, or on the nearest ancestor of a missing one. */
  mayRead(visitor: Visitor, path: string): boolean {
    const node = this.commits.areAclsCommitted ? this.nearestNode(path) : noNode;
    if (node === noNode || this.isHidden(visitor, path)) return false;
    return this.#grants(this.aclOf(node), Perms.read, visitor);
  }

  /**
   * Whether an answer may show a path to the visitor. Every path that the visitor has not sent
   * needs this check; see `hiddenPrefixLength`.
   *
   * @param named the path in the request, whose names are no secret to its sender
   */
  maySeePath(visitor: Visitor, path: string, named = '/'): boolean {
    if (this.refusalOf(visitor) !== null || !this.commits.areAclsCommitted) return false;
    const bytes = utf8(path);
    const caller = { authIds: visitor.ids, rules: this.#rulesOf(visitor) };
    const hidden = hiddenPrefixLength(this.#state, caller, bytes, 0, bytes.length);
    return hidden === 0 || (isInSubtree(path, named) && hidden <= utf8(named).length);
  }

  /** Whether the visitor may see the path of a znode, and read it. */
  maySeeZnode(visitor: Visitor, path: string, named = '/'): boolean {
    return this.mayRead(visitor, path) && this.maySeePath(visitor, path, named);
  }

  /**
   * Whether the visitor is known to have READ on every znode.
   *
   * @param withHashes whether it also needs ADMIN where an ACL has the hash of a password
   */
  mayReadAll(visitor: Visitor, withHashes = false): boolean {
    if (this.refusalOf(visitor) !== null || this.hasHiddenPaths(visitor)) return false;
    const { tree, permissions } = this.#state;
    if (permissions.isUnrestricted(visitor.ids)) return true;
    if (tree.acls.size > adminLimits.checkedAclsMax) return false;
    return [...tree.acls.all()].every((acl) => {
      const needsAdmin = withHashes && acl.some(({ id }) => id.scheme === 'digest');
      const has = (perms: number): boolean => this.#grants(acl, perms, visitor);
      return has(Perms.read) && (!needsAdmin || has(Perms.admin));
    });
  }

  /**
   * Returns how much the visitor may see of the znode that had a path after `zxid`. It needs READ
   * in every ACL that the path has had since. For a deleted znode, the same holds for its ancestors
   * up to the nearest one that has survived.
   *
   * @param named as for `maySeePath`
   */
  visibility(visitor: Visitor, path: string, zxid: number, named = '/'): Visibility {
    if (this.isHidden(visitor, path) || !this.maySeePath(visitor, path, named)) return 'nothing';
    const { znodes } = this.#state.tree;
    for (const each of lineage(path)) {
      const node = znodes.findString(each);
      const acls = this.#formerAcls.after(each, zxid);
      if (node !== noNode) acls.push(this.aclOf(node));
      if (!acls.every((acl) => this.#grants(acl, Perms.read, visitor))) return 'nothing';
      if (node === noNode || znodes.czxid(node) > zxid) continue;
      if (zxid >= this.#formerAcls.completeSinceZxid) return 'data';
      // Former ACLs may be missing, so only the tree can prove a right.
      if (this.#config.replica.skipAcl || isSuperuser(visitor)) return 'data';
      if (each === path) return znodes.aversion(node) === 0 ? 'data' : 'name';
      return each === parentOf(path) ? 'name' : 'nothing';
    }
    return 'nothing';
  }

  /** Like `publicSinceZxid`, but Infinity while a rule keeps znodes from any client. */
  get uncheckedSinceZxid(): number {
    return this.#state.rules.inForce.hidesZnodes ? Infinity : this.publicSinceZxid;
  }

  /** The zxid from which on every ACL lets every client read; Infinity if it is not known. */
  get publicSinceZxid(): number {
    const { acls } = this.#state.tree;
    if (acls.size > adminLimits.publicAclsMax || ![...acls.all()].every(isPublic)) return Infinity;
    return Math.max(this.#formerAcls.completeSinceZxid, this.#formerAcls.newestZxid);
  }

  /**
   * Whether the visitor is a superuser, or has all of `perms` on `/` from entries that name it.
   * Neither `world:anyone` nor `skipACL` counts.
   *
   * @param ids those of its identities that entries can name
   */
  isGrantedByName(visitor: Visitor, perms: number, ids: Visitor['ids'] = visitor.ids): boolean {
    if (this.refusalOf(visitor) !== null || this.#isConfined(visitor)) return false;
    if (isSuperuser(visitor)) return true;
    if (!this.commits.areAclsCommitted) return false;
    const entries = this.aclOf(rootNode).filter((entry) => this.names(entry, { ids }));
    return (entries.reduce((sum, entry) => sum | entry.perms, 0) & perms) === perms;
  }

  /** Whether an entry applies to one of the visitor's own identities. */
  names({ id: aclId }: Acl, { ids }: Pick<Visitor, 'ids'>): boolean {
    const rules = this.#state.schemes.get(aclId.scheme);
    if (rules === undefined) return false;
    return ids.some(
      ({ scheme, id }) =>
        scheme === aclId.scheme && (rules.matches?.(id, aclId.id) ?? id === aclId.id),
    );
  }

  /** Returns the znode of a path or its nearest ancestor; `noNode` if that is too far away. */
  nearestNode(path: string): NodeId {
    for (const each of lineage(path)) {
      const node = this.#state.tree.znodes.findString(each);
      if (node !== noNode) return node;
    }
    return noNode;
  }

  /** Returns the ACL of a znode, with its hashes. */
  aclOf(node: NodeId): readonly Acl[] {
    const { acls, znodes } = this.#state.tree;
    return acls.get(znodes.aclId(node));
  }

  /** Notes that the server has started, or that a role has begun or ended. */
  onStateChange(): void {
    this.commits.onStateChange();
    if (this.commits.isLive) this.#formerAcls.begin(this.#state.lastProcessedZxid);
  }

  /** See `TreeObserver`. */
  onCleared(): void {
    this.commits.onCleared();
    this.#formerAcls = new FormerAcls();
  }

  /** See `TreeObserver`. */
  beforeAclChange(node: NodeId, zxid: number): void {
    this.commits.onAclChange(zxid);
    this.#keepAcl(node, zxid);
  }

  /** See `TreeObserver`. Most znodes have their parent's ACL, which then stands for theirs. */
  beforeDeletion(node: NodeId, parent: NodeId, zxid: number): void {
    const { znodes } = this.#state.tree;
    if (znodes.aclId(node) === znodes.aclId(parent)) return;
    // The child with which a plan raises a counter hides nothing.
    const isTemporary = znodes.czxid(node) === zxid && znodes.nameOf(node) === temporaryChildName;
    if (!isTemporary) this.#keepAcl(node, zxid);
  }

  #rulesOf({ ids }: Visitor): ClientRules | null {
    return this.#state.rules.inForce.of(ids);
  }

  #isConfined(visitor: Visitor): boolean {
    return this.#rulesOf(visitor)?.isConfined === true;
  }

  #keepAcl(node: NodeId, zxid: number): void {
    const acl = this.aclOf(node);
    if (!this.#formerAcls.keeps(acl)) return;
    this.#formerAcls.add(this.#state.tree.znodes.pathOf(node), acl, zxid);
  }

  #grants(acl: readonly Acl[], perms: number, visitor: Visitor): boolean {
    if (this.refusalOf(visitor) !== null || !this.commits.areAclsCommitted) return false;
    return this.#state.permissions.isPermitted(acl, perms, visitor.ids);
  }
}

/** Whether a visitor passes every ACL. */
export function isSuperuser({ ids }: Visitor): boolean {
  return ids.some(({ scheme }) => scheme === 'super');
}

function blocked(): ApiError {
  const hint = 'A superuser can see and remove it with `meerkat rules`.';
  return new ApiError('FORBIDDEN', 'A rule blocks your address or your user.', hint);
}

/** Yields a path and its nearest ancestors. */
function* lineage(path: string): Generator<string> {
  let each = path;
  for (let left = adminLimits.ancestorsMax; left >= 0; left--) {
    yield each;
    if (each === '/') return;
    each = parentOf(each);
  }
}

/** Returns why the secure client port would not even connect with this visitor. */
function tlsRefusal(
  { clientTls }: ServerConfig,
  { ids, secure, address }: Visitor,
): ApiError | null {
  if (clientTls.clientAuth === 'need' && !ids.some(({ scheme }) => scheme === 'x509')) {
    return new ApiError(
      'NOTSIGNEDIN',
      'This server shows its data only to clients with a certificate.',
      'Use meerkat shell. Or set admin.openTo=certificates, and present a certificate.',
    );
  }
  if (!secure && !isLoopback(address)) {
    return new ApiError(
      'FORBIDDEN',
      'This server sends its data to other machines only with TLS.',
      'Use HTTPS.',
    );
  }
  return null;
}

/** Returns why `enforce.auth.*` or `sessionRequireClientSASLAuth` would refuse this visitor. */
function schemeRefusal({ replica }: ServerConfig, { ids }: Visitor): ApiError | null {
  const has = (scheme: string): boolean => ids.some((id) => id.scheme === scheme);
  const { requiredSchemes } = replica.access;
  if (requiredSchemes.length === 0 || requiredSchemes.some(has)) return null;
  return new ApiError(
    'NOTSIGNEDIN',
    `This server shows its data only to clients that sign in with ${requiredSchemes.join(' or ')}.`,
    requiredSchemes.every((scheme) => scheme === 'sasl')
      ? 'SASL does not work over HTTP. Use meerkat shell.'
      : 'Sign in. For x509, use HTTPS with a client certificate.',
  );
}
