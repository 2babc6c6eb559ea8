/**
 * The judge's own record of each change of a znode, and of its author. It comes from the memory of
 * the server, so it shares no code with the tools: no walk, no plan and no reading of the log.
 */
import type { Replica } from '@meerkat/engine';
import { noNode } from '#packages/engine/src/tree/tree.ts';
import { nodeKindNames } from '#packages/engine/src/tree/znodes/ephemeral-type.ts';

/** A znode at one moment. */
export interface Znode {
  /** No two writes of a seed have the same value, so a value can be followed through copies. */
  readonly value: string;
  /** As JSON. */
  readonly acl: string;
  /** Such as `container`, or `ttl 3600000`. */
  readonly kind: string;
  readonly czxid: number;
  readonly version: number;
  readonly aversion: number;
  readonly counter: number;
}

/** The znodes of a seed by their paths, parents first. */
export type Tree = ReadonlyMap<string, Znode>;

/** A change of the existence, the value or the ACL of a znode. */
export interface Edit {
  readonly path: string;
  readonly before: Znode | undefined;
  readonly after: Znode | undefined;
}

/** Compares the tree with its last state each time that one author may have changed it. */
export class Ledger {
  /** All edits, in their order. */
  readonly edits: Edit[] = [];
  readonly #replica: Replica;
  readonly #root: string;
  #tree: Tree = new Map();

  constructor(replica: Replica, root: string) {
    this.#replica = replica;
    this.#root = root;
  }

  /** The state at the last `update`. */
  get tree(): Tree {
    return this.#tree;
  }

  /** Records and returns the edits since the last call. */
  update(): Edit[] {
    const [old, tree] = [this.#tree, this.#read()];
    this.#tree = tree;
    const edits = [...new Set([...old.keys(), ...tree.keys()])]
      .map((path) => ({ path, before: old.get(path), after: tree.get(path) }))
      .filter(({ before, after }) => before?.czxid !== after?.czxid || !isSame(before, after));
    this.edits.push(...edits);
    return edits;
  }

  #read(): Tree {
    const { znodes, acls } = this.#replica.state.tree;
    const top = znodes.findString(this.#root);
    const entries: [string, Znode][] = [];
    for (let node = top; node !== noNode; node = znodes.nextInSubtree(node, top)) {
      const kind = nodeKindNames[znodes.kind(node)];
      const znode = {
        value: Buffer.from(znodes.copyData(node) ?? []).toString('latin1'),
        acl: JSON.stringify(acls.get(znodes.aclId(node))),
        kind: kind === 'ttl' ? `ttl ${znodes.ownerLo(node)}` : kind,
        czxid: znodes.czxid(node),
        version: znodes.version(node),
        aversion: znodes.aversion(node),
        counter: znodes.createCounter(node),
      };
      entries.push([znodes.pathOf(node), znode]);
    }
    // The order of the server's children may differ between runs, and draws depend on the order.
    return new Map(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
  }
}

/** Whether both are absent, or have the same value, ACL and kind. */
export function isSame(one: Znode | undefined, other: Znode | undefined): boolean {
  return one?.value === other?.value && one?.acl === other?.acl && one?.kind === other?.kind;
}

/** Whether an edit gives an existing path another ACL. */
export function changesAcl({ before, after }: Edit): boolean {
  return before !== undefined && after !== undefined && before.acl !== after.acl;
}

/** Returns one edit for each path: from before its first edit to after its last one. */
export function netEdits(edits: readonly Edit[]): Map<string, Edit> {
  const net = new Map<string, Edit>();
  for (const edit of edits)
    net.set(edit.path, { ...edit, before: (net.get(edit.path) ?? edit).before });
  return net;
}

/** Whether a path is `root`, or below it. */
export function isWithin(path: string, root: string): boolean {
  return path === root || path.startsWith(`${root}/`);
}

/** Returns a subtree by the rest of its paths, which is empty for its root. */
export function subtreeOf(tree: Tree, root: string): Tree {
  const entries = tree.entries().filter(([path]) => isWithin(path, root));
  return new Map(entries.map(([path, znode]) => [path.slice(root.length), znode]));
}

/** Returns the names of the children of a znode, sorted. */
export function childrenOf(tree: Tree, parent: string): string[] {
  const rests = [...subtreeOf(tree, parent).keys()];
  return rests.filter((rest) => rest.lastIndexOf('/') === 0).map((rest) => rest.slice(1));
}

/** Describes a znode for a report. */
export function znodeText(znode: Znode | undefined): string {
  if (znode === undefined) return 'nothing';
  const { value, kind, acl, version, counter } = znode;
  const entries = (JSON.parse(acl) as { perms: number; id: { id: string } }[]).map(
    ({ perms, id }) => `${id.id.split(':')[0]}=${perms}`,
  );
  return `"${value.replace(/\.+$/, '')}" (${value.length} bytes, ${kind}, ACL ${entries.join()}, version ${version}, counter ${counter})`;
}
