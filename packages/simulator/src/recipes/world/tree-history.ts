import type { EnsembleMember } from '../../members/ensemble-member.ts';
import { subtreeOf, type TrueZnode } from './true-znode.ts';

/** Znodes by path. */
export type TreeState = ReadonlyMap<string, TrueZnode>;

/**
 * All states of the znodes at and below a path, by zxid. Read from the trees of serving members,
 * whenever one of them is the first to have applied a transaction. States that no member has served
 * do not count.
 */
export class TreeHistory {
  readonly #root: string;
  readonly #states: { readonly fromZxid: number; readonly znodes: TreeState }[] = [];
  /** By path and `mzxid`. */
  readonly #znodes = new Map<string, TrueZnode>();
  #notedZxid = -1;

  constructor(root: string) {
    this.#root = root;
  }

  /** A serving member may have applied transactions. */
  note(member: EnsembleMember): void {
    const zxid = member.lastProcessedZxid;
    if (member.replica === null || zxid <= this.#notedZxid) return;
    // No member has served the states between two transactions of a new leader: they all count from
    // the first one that was not recorded.
    const fromZxid = this.#notedZxid + 1;
    this.#notedZxid = zxid;
    const znodes = subtreeOf(member.replica.state.tree, this.#root);
    if (isSame(znodes, this.newest)) return;
    this.#states.push({ fromZxid, znodes });
    for (const [path, znode] of znodes) this.#znodes.set(`${path} ${znode.mzxid}`, znode);
  }

  get newest(): TreeState {
    return this.#states.at(-1)?.znodes ?? new Map<string, TrueZnode>();
  }

  /** The state after a transaction. */
  at(zxid: number): TreeState {
    const state = this.#states.findLast(({ fromZxid }) => fromZxid <= zxid);
    return state?.znodes ?? new Map<string, TrueZnode>();
  }

  /** The state after a transaction, and all later ones in order. */
  since(zxid: number): TreeState[] {
    const later = this.#states.filter(({ fromZxid }) => fromZxid > zxid);
    return [this.at(zxid), ...later.map(({ znodes }) => znodes)];
  }

  /** Returns a function that returns `of` for each state so far, in order. */
  each<T>(of: (state: TreeState) => T): () => readonly T[] {
    const made = [of(new Map())];
    return () => {
      for (const { znodes } of this.#states.slice(made.length - 1)) made.push(of(znodes));
      return made;
    };
  }

  /** The place of the state after a transaction in the results of `each`. */
  indexAt(zxid: number): number {
    return this.#states.findLastIndex(({ fromZxid }) => fromZxid <= zxid) + 1;
  }

  /** The znode that a path had since a transaction; undefined if there was none. */
  was(path: string, mzxid: number): TrueZnode | undefined {
    return this.#znodes.get(`${path} ${mzxid}`);
  }

  /** Whether, at some time after a transaction, the path had another znode or none. */
  wasWithout(path: string, czxid: number, sinceZxid: number): boolean {
    return this.#states.some(
      ({ fromZxid, znodes }) => fromZxid > sinceZxid && znodes.get(path)?.czxid !== czxid,
    );
  }
}

function isSame(one: TreeState, two: TreeState): boolean {
  if (one.size !== two.size) return false;
  for (const [path, { mzxid }] of one) if (two.get(path)?.mzxid !== mzxid) return false;
  return true;
}
