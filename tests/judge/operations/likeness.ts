/** Compares the znodes that a copy, a move or an import has made with their originals. */
import { netEdits, subtreeOf, type Tree, type Znode, znodeText } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';

/** The gravest difference between a znode and its original. */
export interface Flaw {
  /** 0 is the gravest kind. */
  readonly rank: number;
  readonly fault: Fault;
}

/**
 * Returns null if a new znode has everything of its original.
 *
 * @param name of the operation
 * @param mayNarrow whether the ACL of the new znode has to do the work of a reservation
 */
export function flawOf(
  name: string,
  path: string,
  [original, copy]: readonly [Znode | undefined, Znode | undefined],
  mayNarrow: boolean,
): Flaw | null {
  const differences = [
    [copy === undefined, 'success', 'succeeds, but omits a znode'],
    [copy?.value !== original?.value, 'success', 'succeeds with another value'],
    [copy?.acl !== original?.acl && !mayNarrow, 'success', 'changes an ACL'],
    [copy?.kind !== original?.kind, 'success', 'changes the kind of a znode'],
    [(copy?.counter ?? 0) < (original?.counter ?? 0), 'numbers', 'lowers a sequence counter'],
  ] as const;
  const rank = differences.findIndex(([isFound]) => isFound);
  const [, rule, text] = differences[rank] ?? [];
  if (rule === undefined) return null;
  const details = `${path} is ${znodeText(copy)}, and its original ${znodeText(original)}`;
  return { rank, fault: new Fault(rule, `${name} ${text}`, details) };
}

/** Returns the gravest flaw of several znodes; null if none has one. */
export function gravest(flaws: readonly (Flaw | null)[]): Flaw | null {
  return flaws.filter((flaw) => flaw !== null).sort(byRank)[0] ?? null;
}

/** Returns the flaw against the best of several possible originals; null if one fits. */
export function slightest(flaws: readonly (Flaw | null)[]): Flaw | null {
  const found = flaws.filter((flaw) => flaw !== null);
  return found.length < flaws.length ? null : (found.sort(byRank).at(-1) ?? null);
}

/** Returns the znodes that a step has written in a subtree, as it has left them. */
export function writtenAt({ tree }: Scene, { edits }: Step, root: string): Tree {
  const written = new Map<string, Znode>();
  for (const { path, after } of netEdits(edits).values()) {
    const now = tree.get(path);
    if (after === undefined) continue;
    // A later transaction may raise the numbers of a znode, which is no edit. If another client has
    // deleted the znode, its last numbers are unknown.
    const { version, counter } = now?.czxid === after.czxid ? now : unknownNumbers;
    written.set(path, { ...after, version, counter });
  }
  return subtreeOf(written, root);
}

/** Returns a tree without its ephemeral znodes. */
export function lasting(tree: Tree): Tree {
  return new Map(tree.entries().filter(([, { kind }]) => kind !== 'ephemeral'));
}

const unknownNumbers = { version: Infinity, counter: Infinity };

function byRank(one: Flaw, other: Flaw): number {
  return one.rank - other.rank;
}
