import { type Acl, CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { byteLength } from '@meerkat/world';
import type { ExpectedStat } from './keeper-operations.ts';

/**
 * ZooKeeper's data in the simplest form: a map of paths to immutable records, copied with every
 * transaction. Slow and obvious, to be compared with the engine.
 */
export interface ModelNode {
  readonly data: string | null;
  readonly acl: readonly Acl[];
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  readonly ctime: number;
  readonly mtime: number;
  readonly version: number;
  readonly aversion: number;
  /** Children ever created. */
  readonly created: number;
  /** The session of an ephemeral, '' for others. */
  readonly owner: string;
  readonly isContainer: boolean;
  /** How long it stays without a change once it has no children, ms; 0 for no limit. */
  readonly ttlMs: number;
}

/** All znodes after one transaction, by path. */
export type ModelTree = ReadonlyMap<string, ModelNode>;

/** A write as a client asks for it. */
export type ModelWrite =
  | {
      readonly kind: 'create';
      readonly type: number;
      readonly path: string;
      readonly data: string | null;
      readonly acl: readonly Acl[];
      readonly flags: number;
      /** Of a createTTL; `defaultTtlMs` by default. */
      readonly ttlMs?: number;
      /** The minimum of a `raise`; only in a multi. */
      readonly raiseTo?: number;
    }
  | { readonly kind: 'delete'; readonly path: string; readonly version: number }
  | {
      readonly kind: 'setData';
      readonly path: string;
      readonly data: string | null;
      readonly version: number;
      readonly raiseTo?: number;
    }
  | {
      readonly kind: 'setAcl';
      readonly path: string;
      readonly acl: readonly Acl[];
      readonly version: number;
    }
  | { readonly kind: 'check'; readonly path: string; readonly version: number }
  | { readonly kind: 'multi'; readonly parts: readonly ModelWrite[] }
  | {
      readonly kind: 'reconfig';
      /** `server.4=…,server.5=…` */
      readonly joining: string | null;
      /** `4,5` */
      readonly leaving: string | null;
      /** The full membership, for a non-incremental change. */
      readonly newMembers: string | null;
      /** The expected version; -1 for any. */
      readonly fromConfig: number;
    }
  | { readonly kind: 'closeSession' }
  | KeeperWrite;

/** A write or check of ClickHouse Keeper. Its kind is the name of its `OpCode`. */
export type KeeperWrite =
  | {
      readonly kind: 'checkNotExists' | 'tryRemove';
      readonly path: string;
      readonly version: number;
    }
  | {
      readonly kind: 'checkStat';
      readonly path: string;
      readonly version: number;
      readonly stat: ExpectedStat;
    }
  | { readonly kind: 'removeRecursive'; readonly path: string; readonly limit: number }
  | {
      readonly kind: 'createIfNotExists';
      readonly path: string;
      readonly data: string | null;
      readonly acl: readonly Acl[];
      readonly flags: number;
    };

export function isOfKeeper(request: { readonly kind: string }): request is KeeperWrite {
  return keeperWrites.includes(request.kind);
}

const keeperWrites = [
  'checkNotExists',
  'checkStat',
  'createIfNotExists',
  'tryRemove',
  'removeRecursive',
];

/** One change of one znode, as watches see it. */
export interface ModelChange {
  readonly kind: 'create' | 'delete' | 'data';
  readonly path: string;
  readonly acl: readonly Acl[];
  /** The ACLs of its ancestors, from the parent up to the root. */
  readonly ancestorAcls: readonly (readonly Acl[])[];
}

/** The client of a write, and the time. */
export interface ModelCaller {
  readonly session: string;
  /** Its authenticated digest id; '' for none. */
  readonly digestId: string;
  /** Further ids, in order of authentication; none by default. */
  readonly otherIds?: readonly string[];
  /** That of its certificate; none by default. */
  readonly subject?: string | undefined;
  readonly isSuperuser?: boolean;
  /** Whether its server isolates users, as in an ensemble of `meerkat init`. */
  readonly isIsolated?: boolean;
  /** Whether it knows a child of a path from the rule that confines it. Default: never. */
  readonly knowsChildOf?: (path: string) => boolean;
}

/** The result of a write. */
export interface ModelOutcome {
  readonly err: number;
  /** The body of the reply in the form of `describeReply`; undefined with an error. */
  readonly body?: unknown;
  readonly tree: ModelTree;
  readonly changes: readonly ModelChange[];
}

/** The TTL of a request that specifies none, ms. */
export const defaultTtlMs = 1_000_000;
const open: readonly Acl[] = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];
const readable: readonly Acl[] = [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }];

/** Returns the tree of a new server. */
export function newTree(): ModelTree {
  const node: ModelNode = {
    data: '',
    acl: open,
    czxid: 0,
    mzxid: 0,
    pzxid: 0,
    ctime: 0,
    mtime: 0,
    version: 0,
    aversion: 0,
    created: 0,
    owner: '',
    isContainer: false,
    ttlMs: 0,
  };
  return new Map([
    ['/', node],
    ['/zookeeper', node],
    ['/zookeeper/quota', node],
    ['/zookeeper/config', { ...node, acl: readable, aversion: -1 }],
  ]);
}

/** Applies one write, which is transaction `zxid` at `timeMs`. */
export function applyWrite(
  tree: ModelTree,
  write: ModelWrite,
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  if ('raiseTo' in write && !mayRaise(tree, write, caller, zxid)) return refuse(ErrorCode.noAuth);
  if (isOfKeeper(write)) return applyKeeperWrite(tree, write, caller, zxid, timeMs);
  switch (write.kind) {
    case 'create':
      return applyCreate(tree, write, caller, zxid, timeMs);
    case 'delete':
      return applyDelete(tree, write, caller, zxid);
    case 'setData':
      return applySetData(tree, write, caller, zxid, timeMs);
    case 'setAcl':
      return applySetAcl(tree, write, caller);
    case 'check': {
      const { path, version } = write;
      if (!isValid(path)) return refuse(ErrorCode.badArguments);
      const node = tree.get(path);
      if (node === undefined) return refuse(ErrorCode.noNode);
      if (!may(node.acl, 1, caller)) return refuse(ErrorCode.noAuth);
      if (version !== -1 && version !== node.version) return refuse(ErrorCode.badVersion);
      return { err: 0, tree, changes: [] };
    }
    case 'multi':
      return applyMulti(tree, write.parts, caller, zxid, timeMs);
    case 'reconfig':
      // A standalone server has no members to change; for an ensemble there is `applyReconfig`.
      return refuse(ErrorCode.unimplemented);
    case 'closeSession': {
      let after = tree;
      const changes: ModelChange[] = [];
      for (const [path, node] of tree) {
        if (node.owner !== caller.session) continue;
        const removed = removeNode(after, path, zxid);
        after = removed.tree;
        changes.push(...removed.changes);
      }
      return { err: 0, tree: after, changes };
    }
  }
}

function applyKeeperWrite(
  tree: ModelTree,
  write: KeeperWrite,
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  const only = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const { path } = write;
  if (!isValid(path)) return only(ErrorCode.badArguments);
  if (write.kind === 'removeRecursive') return applyRemoveRecursive(tree, write, caller, zxid);
  if (write.kind === 'createIfNotExists') {
    if (write.flags > 1) return only(ErrorCode.badArguments);
    const create = { ...write, kind: 'create', type: OpCode.create } as const;
    const outcome = applyCreate(tree, create, caller, zxid, timeMs);
    const isThere = outcome.err === ErrorCode.noAuth && tree.has(path);
    return isThere || outcome.err === ErrorCode.nodeExists
      ? { ...only(0), body: { path } }
      : outcome;
  }
  if (write.kind === 'tryRemove') {
    const outcome = applyDelete(tree, { ...write, kind: 'delete' }, caller, zxid);
    const tolerated: number[] = [ErrorCode.noNode, ErrorCode.badVersion, ErrorCode.notEmpty];
    return tolerated.includes(outcome.err) ? only(0) : outcome;
  }
  const { err } = applyWrite(tree, { kind: 'check', path, version: write.version }, caller, 0, 0);
  if (write.kind === 'checkStat') {
    if (err !== 0) return only(err);
    const stat = statOf(tree, path);
    const fits = Object.entries(write.stat).every(
      ([field, value]) => value === -1 || stat[field] === value,
    );
    return only(fits ? 0 : ErrorCode.badVersion);
  }
  if (err === ErrorCode.noAuth) return only(write.version === -1 ? ErrorCode.nodeExists : err);
  return only(err === 0 ? ErrorCode.nodeExists : 0);
}

function applyRemoveRecursive(
  tree: ModelTree,
  { path, limit }: KeeperWrite & { kind: 'removeRecursive' },
  caller: ModelCaller,
  zxid: number,
): ModelOutcome {
  const only = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  if (special.has(path)) return only(ErrorCode.badArguments);
  const parent = tree.get(parentOf(path) as string);
  if (parent !== undefined && !may(parent.acl, 8, caller)) return only(ErrorCode.noAuth);
  const subtree = [...tree].filter(([each]) => each === path || each.startsWith(`${path}/`));
  if (subtree.length > limit) return only(ErrorCode.notEmpty);
  const isKept = ([each, { acl }]: [string, ModelNode]): boolean =>
    isOfOthers(acl, caller) || (!may(acl, 8, caller) && childrenOf(tree, each).length > 0);
  if (subtree.some(isKept)) return only(ErrorCode.noAuth);
  let after = tree;
  const changes: ModelChange[] = [];
  for (const each of subtree
    .map(([name]) => name)
    .sort()
    .reverse()) {
    const removed = removeNode(after, each, zxid);
    after = removed.tree;
    changes.push(...removed.changes);
  }
  return { err: 0, tree: after, changes };
}

/** Returns the number of znodes below the roots of a write's recursive removals. */
export function removedDescendants(tree: ModelTree, write: ModelWrite): number {
  if (write.kind === 'multi') {
    return write.parts.reduce((sum, part) => sum + removedDescendants(tree, part), 0);
  }
  if (write.kind !== 'removeRecursive') return 0;
  const prefix = write.path === '/' ? '/' : `${write.path}/`;
  return Math.min(write.limit, [...tree.keys()].filter((path) => path.startsWith(prefix)).length);
}

/** Whether the caller has neither WRITE nor ADMIN, and lacks a permission that another one has. */
function isOfOthers(acl: readonly Acl[], caller: ModelCaller): boolean {
  if (caller.isIsolated !== true || may(acl, 2 | 16, caller)) return false;
  const isLacking = (bit: number): boolean =>
    acl.some(({ perms }) => (perms & bit) !== 0) && !may(acl, bit, caller);
  return [1, 2, 4, 8, 16].some(isLacking);
}

function applyDelete(
  tree: ModelTree,
  write: ModelWrite & { kind: 'delete' },
  caller: ModelCaller,
  zxid: number,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const { path, version } = write;
  const parentPath = parentOf(path);
  if (parentPath === null || special.has(path)) return refuse(ErrorCode.badArguments);
  const parent = tree.get(parentPath);
  if (parent === undefined) return refuse(ErrorCode.noNode);
  if (!may(parent.acl, 8, caller)) return refuse(ErrorCode.noAuth);
  const node = tree.get(path);
  if (node === undefined) return refuse(ErrorCode.noNode);
  if (isOfOthers(node.acl, caller)) return refuse(ErrorCode.noAuth);
  if (version !== -1 && version !== node.version) return refuse(ErrorCode.badVersion);
  if (childrenOf(tree, path).length > 0) return refuse(ErrorCode.notEmpty);
  return { err: 0, ...removeNode(tree, path, zxid) };
}

function applySetData(
  tree: ModelTree,
  write: ModelWrite & { kind: 'setData' },
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const { path, data, version } = write;
  if (!isValid(path)) return refuse(ErrorCode.badArguments);
  const node = tree.get(path);
  if (node === undefined) return refuse(ErrorCode.noNode);
  if (!may(node.acl, 2, caller)) return refuse(ErrorCode.noAuth);
  if (version !== -1 && version !== node.version) return refuse(ErrorCode.badVersion);
  const { raiseTo = node.version } = write;
  const raised = raiseTo > node.version ? raiseTo : nextVersion(node.version);
  const next = { ...node, data, version: raised, mzxid: zxid, mtime: timeMs };
  const after = new Map(tree).set(path, next);
  const change: ModelChange = {
    kind: 'data',
    path,
    acl: node.acl,
    ancestorAcls: aclsAbove(tree, path),
  };
  return { err: 0, tree: after, changes: [change], body: { stat: statOf(after, path) } };
}

function applySetAcl(
  tree: ModelTree,
  write: ModelWrite & { kind: 'setAcl' },
  caller: ModelCaller,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const { path, version } = write;
  if (!isValid(path)) return refuse(ErrorCode.badArguments);
  const acl = fixAcl(write.acl, caller);
  if (acl === null) return refuse(ErrorCode.invalidAcl);
  const node = tree.get(path);
  if (node === undefined) return refuse(ErrorCode.noNode);
  if (!may(node.acl, 16, caller)) return refuse(ErrorCode.noAuth);
  if (version !== -1 && version !== node.aversion) return refuse(ErrorCode.badVersion);
  const after = new Map(tree).set(path, { ...node, acl, aversion: nextVersion(node.aversion) });
  return { err: 0, tree: after, changes: [], body: { stat: statOf(after, path) } };
}

/** A superuser may raise the numbers of any znode, and others those of one that `zxid` creates. */
function mayRaise(
  tree: ModelTree,
  { kind, path }: ModelWrite & { kind: 'create' | 'setData' },
  caller: ModelCaller,
  zxid: number,
): boolean {
  const target = kind === 'create' ? parentOf(path) : path;
  return caller.isSuperuser === true || (target !== null && tree.get(target)?.czxid === zxid);
}

/** The highest version, and the highest number of created children. */
export const intMax: number = 2 ** 31 - 1;

/** Versions wrap, and leave out -1. */
function nextVersion(version: number): number {
  if (version === intMax) return -intMax - 1;
  return version === -2 ? 0 : version + 1;
}

function applyCreate(
  tree: ModelTree,
  {
    type,
    path,
    data,
    acl: asked,
    flags,
    ttlMs = defaultTtlMs,
    raiseTo = 0,
  }: ModelWrite & { kind: 'create' },
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const hasTtl =
    flags === CreateFlag.persistentWithTtl || flags === CreateFlag.persistentSequentialWithTtl;
  if (flags < 0 || flags > 6) return refuse(ErrorCode.badArguments);
  if (hasTtl !== (type === OpCode.createTTL)) return refuse(ErrorCode.badArguments);
  const parentPath = parentOf(path);
  if (parentPath === null) return refuse(ErrorCode.badArguments);
  const acl = fixAcl(asked, caller);
  if (acl === null) return refuse(ErrorCode.invalidAcl);
  const parent = tree.get(parentPath);
  if (parent === undefined) return refuse(ErrorCode.noNode);
  if (!may(parent.acl, 4, caller)) return refuse(ErrorCode.noAuth);
  const isSequential = [2, 3, 6].includes(flags);
  const name = isSequential ? path + String(parent.created).padStart(10, '0') : path;
  if (!isValid(name)) return refuse(ErrorCode.badArguments);
  const isUsedUp = isSequential && parent.created === intMax;
  if (tree.has(name) || isUsedUp) return refuse(ErrorCode.nodeExists);
  if (parent.owner !== '') return refuse(ErrorCode.noChildrenForEphemerals);
  const isEphemeral = (flags === 1 || flags === 3) && type !== OpCode.createContainer;
  const node: ModelNode = {
    data,
    acl,
    czxid: zxid,
    mzxid: zxid,
    pzxid: zxid,
    ctime: timeMs,
    mtime: timeMs,
    version: 0,
    aversion: 0,
    created: 0,
    owner: isEphemeral ? caller.session : '',
    isContainer: type === OpCode.createContainer,
    ttlMs: hasTtl ? ttlMs : 0,
  };
  const after = new Map(tree).set(name, node);
  if (parent.created < intMax) {
    after.set(parentPath, {
      ...parent,
      created: Math.max(parent.created + 1, raiseTo),
      pzxid: zxid,
    });
  }
  const change: ModelChange = {
    kind: 'create',
    path: name,
    acl,
    ancestorAcls: aclsAbove(tree, name),
  };
  const body = type === OpCode.create ? { path: name } : { path: name, stat: statOf(after, name) };
  return { err: 0, tree: after, changes: [change], body };
}

/** The answer to a write that is refused as a whole. A multi has the error for each part. */
export function refusedAnswer(write: ModelWrite, err: number): { err: number; body?: unknown } {
  if (write.kind !== 'multi') return { err };
  return { err: 0, body: { results: write.parts.map(() => ({ type: -1, err })) } };
}

function applyMulti(
  tree: ModelTree,
  parts: readonly ModelWrite[],
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  let after = tree;
  const changes: ModelChange[] = [];
  const results: unknown[] = [];
  for (const [i, part] of parts.entries()) {
    const outcome = applyWrite(after, part, caller, zxid, timeMs);
    if (outcome.err !== 0) {
      const errors = parts.map((_, j) => (j < i ? 0 : j === i ? outcome.err : -2));
      return {
        err: 0,
        tree,
        changes: [],
        body: { results: errors.map((err) => ({ type: -1, err })) },
      };
    }
    after = outcome.tree;
    changes.push(...outcome.changes);
    results.push({ type: resultTypeOf(part), err: 0, ...(outcome.body as object) });
  }
  return { err: 0, tree: after, changes, body: { results } };
}

function resultTypeOf(part: ModelWrite): number {
  if (isOfKeeper(part)) return OpCode[part.kind];
  if (part.kind === 'create') {
    return part.type === OpCode.create ? OpCode.create : OpCode.create2;
  }
  if (part.kind === 'delete') return OpCode.delete;
  return part.kind === 'check' ? OpCode.check : OpCode.setData;
}

/**
 * Deletes a container or TTL znode, as a leader does by itself at `timeMs`.
 *
 * @param maxNeverUsedMs how long a container may wait for its first child; 0 for no limit
 * @returns null when it may not do so
 */
export function deleteUnused(
  tree: ModelTree,
  path: string,
  zxid: number,
  timeMs: number,
  maxNeverUsedMs: number,
): ModelOutcome | null {
  const node = tree.get(path);
  if (node === undefined || childrenOf(tree, path).length > 0) return null;
  const idleMs = timeMs - node.mtime;
  const isUnused = node.created === 0 && (maxNeverUsedMs === 0 || idleMs <= maxNeverUsedMs);
  const isOver = node.isContainer ? !isUnused : node.ttlMs > 0 && idleMs > node.ttlMs;
  return isOver ? { err: 0, ...removeNode(tree, path, zxid) } : null;
}

function removeNode(
  tree: ModelTree,
  path: string,
  zxid: number,
): { tree: ModelTree; changes: readonly ModelChange[] } {
  const parentPath = parentOf(path) as string;
  const parent = tree.get(parentPath) as ModelNode;
  const node = tree.get(path) as ModelNode;
  const after = new Map(tree).set(parentPath, { ...parent, pzxid: zxid });
  after.delete(path);
  return {
    tree: after,
    changes: [{ kind: 'delete', path, acl: node.acl, ancestorAcls: aclsAbove(tree, path) }],
  };
}

/** Returns `ModelChange.ancestorAcls`. */
export function aclsAbove(tree: ModelTree, path: string): (readonly Acl[])[] {
  const parent = parentOf(path) as string;
  return path === '/' ? [] : [(tree.get(parent) as ModelNode).acl, ...aclsAbove(tree, parent)];
}

/** The Stat of a znode as clients see it. */
export function statOf(tree: ModelTree, path: string): Record<string, unknown> {
  const node = tree.get(path) as ModelNode;
  const numChildren = childrenOf(tree, path).length;
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    cversion: (node.created * 2 - numChildren) | 0,
    aversion: node.aversion,
    owner: node.owner,
    dataLength: byteLength(node.data ?? ''),
    numChildren,
    pzxid: node.pzxid,
  };
}

/** Names of children, sorted. */
export function childrenOf(tree: ModelTree, path: string): string[] {
  const prefix = path === '/' ? '/' : `${path}/`;
  const names: string[] = [];
  for (const each of tree.keys()) {
    if (each === '/' || !each.startsWith(prefix)) continue;
    const name = each.slice(prefix.length);
    if (!name.includes('/')) names.push(name);
  }
  return names.sort();
}

/** Whether an ACL gives the caller one of these permissions. */
export function may(acl: readonly Acl[], perms: number, caller: ModelCaller): boolean {
  if (caller.isSuperuser === true) return true;
  return acl.some(
    ({ perms: given, id }) =>
      (given & perms) !== 0 &&
      (id.scheme === 'world' ||
        (id.scheme === 'x509' && id.id === caller.subject) ||
        (id.scheme === 'digest' && idsOf(caller).includes(id.id))),
  );
}

function idsOf({ digestId, otherIds = [] }: ModelCaller): readonly string[] {
  return digestId === '' ? otherIds : [digestId, ...otherIds];
}

function fixAcl(acl: readonly Acl[], caller: ModelCaller): readonly Acl[] | null {
  const fixed: Acl[] = [];
  for (const entry of acl) {
    if (entry.id.scheme === 'auth') {
      const ids = idsOf(caller);
      if (caller.subject !== undefined)
        fixed.push({ perms: entry.perms, id: { scheme: 'x509', id: caller.subject } });
      else if (ids.length === 0) return null;
      for (const id of ids) fixed.push({ perms: entry.perms, id: { scheme: 'digest', id } });
    } else if (entry.id.scheme === 'world' || entry.id.scheme === 'digest') {
      fixed.push(entry);
    } else {
      return null;
    }
  }
  return fixed.length === 0 ? null : fixed;
}

const special = new Set(['/', '/zookeeper', '/zookeeper/quota', '/zookeeper/config']);

/** The part before the last slash; null when there is none. */
function parentOf(path: string): string | null {
  const slash = path.lastIndexOf('/');
  if (slash === -1) return null;
  return slash === 0 ? '/' : path.slice(0, slash);
}

function isValid(path: string): boolean {
  if (path === '/') return true;
  if (!path.startsWith('/') || path.endsWith('/')) return false;
  return path
    .slice(1)
    .split('/')
    .every((name) => name !== '' && name !== '.' && name !== '..');
}
