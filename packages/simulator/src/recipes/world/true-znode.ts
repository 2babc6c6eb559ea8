import { noNode } from '@meerkat/engine';
import { textOf } from '@meerkat/world';
import type { EnsembleMember } from '../../members/ensemble-member.ts';

/** A znode of a member's tree. */
export interface TrueZnode {
  readonly bytes: Uint8Array;
  /** The bytes as text. */
  readonly data: string;
  readonly czxid: number;
  readonly mzxid: number;
  readonly version: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  /** The session that owns it; 0 if it is persistent. */
  readonly owner: bigint;
}

/** The znodes at and below a path, by path. */
export function subtreeOf(tree: EngineTree, root: string): Map<string, TrueZnode> {
  const found = new Map<string, TrueZnode>();
  const visit = (path: string): void => {
    const znode = readZnode(tree, path);
    if (znode === null) return;
    found.set(path, znode);
    for (const name of namesUnder(tree, path)) visit(path === '/' ? `/${name}` : `${path}/${name}`);
  };
  visit(root);
  return found;
}

/** Reads the znode at a path; null if there is none. */
export function readZnode(tree: EngineTree, path: string): TrueZnode | null {
  const id = tree.znodes.findString(path);
  if (id === noNode) return null;
  const bytes = tree.znodes.copyData(id) ?? new Uint8Array(0);
  return {
    bytes,
    data: textOf(bytes),
    czxid: tree.znodes.czxid(id),
    mzxid: tree.znodes.mzxid(id),
    version: tree.znodes.version(id),
    ctimeMs: tree.znodes.ctime(id),
    mtimeMs: tree.znodes.mtime(id),
    owner: (BigInt(tree.znodes.ownerHi(id)) << 32n) | BigInt(tree.znodes.ownerLo(id) >>> 0),
  };
}

/** The names of the children of a path. */
export function namesUnder(tree: EngineTree, path: string): string[] {
  const id = tree.znodes.findString(path);
  const names: string[] = [];
  if (id === noNode) return names;
  for (let at = tree.znodes.firstChild(id); at !== noNode; at = tree.znodes.nextSibling(at)) {
    names.push(tree.znodes.nameOf(at));
  }
  return names;
}

/** The tree of a member. */
type EngineTree = NonNullable<EnsembleMember['replica']>['state']['tree'];
