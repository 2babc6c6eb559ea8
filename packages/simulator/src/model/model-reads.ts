import { childPath, ErrorCode, OpCode } from '@meerkat/protocol';
import type { ListOptions } from './keeper-operations.ts';
import {
  childrenOf,
  type ModelCaller,
  type ModelNode,
  type ModelTree,
  may,
  statOf,
} from './model-tree.ts';
import type { ModelWatches } from './model-watches.ts';

/** A read that Keeper's multiRead may contain. */
export type KeeperReadPart =
  | ZnodeRead
  | ({ readonly kind: 'list'; readonly path: string } & Required<ListOptions>)
  | { readonly kind: 'listRecursive'; readonly path: string; readonly limit: number };

interface ZnodeRead {
  readonly kind: 'exists' | 'getData' | 'getChildren' | 'getChildren2';
  readonly path: string;
  readonly watch: boolean;
}

/** A request that changes no znode. */
export type ModelRead =
  | KeeperReadPart
  | { readonly kind: 'keeperFlags' }
  | {
      readonly kind: 'getAcl' | 'getAllChildrenNumber' | 'getEphemerals' | 'sync';
      readonly path: string;
    }
  | {
      readonly kind: 'multiRead';
      readonly parts: readonly KeeperReadPart[];
    }
  | { readonly kind: 'addWatch'; readonly path: string; readonly mode: number }
  | {
      readonly kind: 'removeWatches' | 'checkWatches';
      readonly path: string;
      readonly type: number;
    }
  | {
      readonly kind: 'setWatches';
      readonly relativeZxid: number;
      readonly data: readonly string[];
      readonly exist: readonly string[];
      readonly child: readonly string[];
      readonly persistent: readonly string[];
      readonly recursive: readonly string[];
    }
  | { readonly kind: 'malformed' };

/** The reply to a read, and the watch events before it. */
export interface ModelAnswer {
  readonly err: number;
  readonly body?: unknown;
  readonly events?: readonly string[];
}

/**
 * Answers a read from the tree as it was then; sets the watches that come with it.
 *
 * @param speaksKeeper whether the connection has read Keeper's flags
 */
export function answerRead(
  tree: ModelTree,
  read: ModelRead,
  caller: ModelCaller,
  watches: ModelWatches,
  speaksKeeper = false,
): ModelAnswer {
  switch (read.kind) {
    case 'exists':
    case 'getData':
    case 'getChildren':
    case 'getChildren2':
      return answerZnode(tree, read, caller, watches);
    case 'list':
      return answerList(tree, read, caller, watches);
    case 'listRecursive':
      return answerRecursiveList(tree, read.path, read.limit, caller);
    case 'keeperFlags':
      // The flags do not follow from the tree.
      return { err: 0 };
    case 'getAcl':
      return answerAcl(tree, read.path, caller);
    case 'getAllChildrenNumber': {
      const path = named(read.path);
      const node = tree.get(path);
      if (node === undefined) return { err: ErrorCode.noNode };
      if (!may(node.acl, 1, caller)) return { err: ErrorCode.noAuth };
      const prefix = path === '/' ? '/' : `${path}/`;
      const below = [...tree.keys()].filter((each) => each !== '/' && each.startsWith(prefix));
      return { err: 0, body: { count: below.length } };
    }
    case 'getEphemerals': {
      const own = [...tree].filter(([, node]) => node.owner === caller.session);
      const paths = own.map(([path]) => path).filter((path) => path.startsWith(read.path));
      return { err: 0, body: { paths: paths.sort() } };
    }
    case 'sync':
      return { err: 0, body: { path: read.path } };
    case 'multiRead': {
      const results = read.parts.map((part) => {
        if (!speaksKeeper) return multiResult(tree, part, caller);
        const { err, body } = answerRead(tree, part, caller, watches);
        return { type: labelOf(part), err, ...(body as object) };
      });
      return { err: 0, body: { results } };
    }
    case 'addWatch':
      watches.add(read.mode === 0 ? 'persistent' : 'recursive', read.path);
      return { err: 0, body: { code: 0 } };
    case 'removeWatches':
      return { err: watches.remove(read.path, read.type) ? 0 : ErrorCode.noWatcher };
    case 'checkWatches':
      return { err: watches.has(read.path, read.type) ? 0 : ErrorCode.noWatcher };
    case 'setWatches':
      return answerSetWatches(tree, read, watches, caller);
    case 'malformed':
      return { err: ErrorCode.marshallingError };
  }
}

/** The empty path names the root too. */
function named(path: string): string {
  return path === '' ? '/' : path;
}

function answerZnode(
  tree: ModelTree,
  { kind, path, watch }: ZnodeRead,
  caller: ModelCaller,
  watches: ModelWatches,
): ModelAnswer {
  const node = tree.get(named(path));
  if (node === undefined) {
    if (kind === 'exists' && watch) watches.add('data', path);
    return { err: ErrorCode.noNode };
  }
  if (!may(node.acl, 1, caller)) return { err: ErrorCode.noAuth };
  const isOfChildren = kind === 'getChildren' || kind === 'getChildren2';
  if (watch) watches.add(isOfChildren ? 'child' : 'data', path);
  const stat = statOf(tree, named(path));
  if (kind === 'exists') return { err: 0, body: { stat } };
  if (kind === 'getData') return { err: 0, body: { data: node.data, stat } };
  const children = childrenOf(tree, named(path));
  return { err: 0, body: kind === 'getChildren' ? { children } : { children, stat } };
}

/** Returns the code of a result in Keeper's multiRead. */
export function labelOf(part: KeeperReadPart): number {
  if (part.kind !== 'list') return OpCode[part.kind];
  return part.withStats || part.withData ? OpCode.listWithStatsAndData : OpCode.getChildren2;
}

function answerList(
  tree: ModelTree,
  { path, watch, filter, withStats, withData }: KeeperReadPart & { kind: 'list' },
  caller: ModelCaller,
  watches: ModelWatches,
): ModelAnswer {
  const { err } = answerZnode(tree, { kind: 'exists', path, watch: false }, caller, watches);
  if (err !== 0) return { err };
  const all = childrenOf(tree, path).map((name) => {
    const childPath = `${path === '/' ? '' : path}/${name}`;
    return { name, node: tree.get(childPath) as ModelNode, stat: statOf(tree, childPath) };
  });
  const isPlain = filter === 0 && !withStats && !withData;
  if (!isPlain && all.some(({ node }) => !may(node.acl, 1, caller)))
    return { err: ErrorCode.noAuth };
  if (watch) watches.add('child', path);
  const shown = all.filter(({ node }) => filter === 0 || filter === (node.owner === '' ? 1 : 2));
  const body = { children: shown.map(({ name }) => name), stat: statOf(tree, path) };
  if (!withStats && !withData) return { err: 0, body };
  const stats = withStats ? shown.map(({ stat }) => stat) : [];
  const values = withData ? shown.map(({ node }) => node.data ?? '') : [];
  return { err: 0, body: { ...body, stats, values } };
}

/** A tree has its znodes in the order of their creation, in which siblings are listed. */
function answerRecursiveList(
  tree: ModelTree,
  root: string,
  limit: number,
  caller: ModelCaller,
): ModelAnswer {
  const node = tree.get(root);
  if (node === undefined) return { err: ErrorCode.noNode };
  if (!may(node.acl, 1, caller)) return { err: ErrorCode.noAuth };
  const paths = [root];
  for (const parent of paths) {
    for (const [path, { acl }] of tree) {
      const isChild = path !== '/' && named(path.slice(0, path.lastIndexOf('/'))) === parent;
      if (isChild && may(acl, 1, caller)) paths.push(path);
    }
  }
  return { err: 0, body: { paths: paths.slice(1, 1 + limit) } };
}

function answerAcl(tree: ModelTree, path: string, caller: ModelCaller): ModelAnswer {
  const node = tree.get(named(path));
  if (node === undefined) return { err: ErrorCode.noNode };
  if (!may(node.acl, 1 | 16, caller)) return { err: ErrorCode.noAuth };
  const isShown = may(node.acl, 16, caller);
  const acl = node.acl.map(({ perms, id: { scheme, id } }) => ({
    perms,
    id: { scheme, id: scheme === 'digest' && !isShown ? `${id.split(':')[0]}:x` : id },
  }));
  return { err: 0, body: { acl, stat: statOf(tree, named(path)) } };
}

function multiResult(tree: ModelTree, part: KeeperReadPart, caller: ModelCaller): unknown {
  const node: ModelNode | undefined = tree.get(named(part.path));
  if (node === undefined) return { type: -1, err: ErrorCode.noNode };
  if (!may(node.acl, 1, caller)) return { type: -1, err: ErrorCode.noAuth };
  if (part.kind === 'getChildren') {
    return { type: 8, err: 0, children: childrenOf(tree, named(part.path)) };
  }
  return { type: 4, err: 0, data: node.data, stat: statOf(tree, named(part.path)) };
}

function answerSetWatches(
  tree: ModelTree,
  lists: ModelRead & { kind: 'setWatches' },
  watches: ModelWatches,
  caller: ModelCaller,
): ModelAnswer {
  const events: string[] = [];
  const { relativeZxid } = lists;
  const hasNewChild = (path: string): boolean =>
    childrenOf(tree, named(path)).some(
      (name) => (tree.get(childPath(named(path), name))?.czxid ?? 0) > relativeZxid,
    );
  for (const path of lists.data) {
    const node = tree.get(named(path));
    if (node === undefined) events.push(`2 ${path}`);
    else if (node.mzxid > relativeZxid || !may(node.acl, 1, caller)) events.push(`3 ${path}`);
    else watches.add('data', path);
  }
  for (const path of lists.exist) {
    if (tree.has(named(path))) events.push(`1 ${path}`);
    else watches.add('data', path);
  }
  for (const path of lists.child) {
    const node = tree.get(named(path));
    if (node === undefined) events.push(`2 ${path}`);
    else if (node.pzxid > relativeZxid || hasNewChild(path) || !may(node.acl, 1, caller))
      events.push(`4 ${path}`);
    else watches.add('child', path);
  }
  for (const path of lists.persistent) watches.add('persistent', path);
  for (const path of lists.recursive) watches.add('recursive', path);
  return { err: 0, events };
}
