import { createHash } from 'node:crypto';
import { PathMap, PathSet, type Zxid } from '@meerkat/protocol';
import type { Content, Edit, EditPlan } from '@meerkat/subtree';
import { cliLimits } from '../../base/limits.ts';

/** A plan that an operator has seen. `--apply` plans again, and writes only the same plan. */
export interface ShownPlan {
  readonly timeMs: number;
  /** See `commandWords`. */
  readonly words: string;
  /** The target of a restore. */
  readonly zxid: Zxid | undefined;
  /** For each of the first edited znodes, a hash of its edits and of its last change. */
  readonly hashes: ReadonlyMap<string, string>;
  /** The sum of the hashes of all further edits. Absent if there are none. */
  readonly rest?: bigint | undefined;
}

/** Returns the target of a recent plan of the same command, so that `--at -1h` does not move. */
export function shownTarget(shown: ShownPlan | null): Zxid | undefined {
  const isSame =
    shown?.words === commandWords() && Date.now() - shown.timeMs < cliLimits.shownTargetMs;
  return isSame ? shown.zxid : undefined;
}

/** Sums up the plans of a repair: to show them, or to compare them with those that were shown. */
export class PlanHashes {
  readonly #shown: ShownPlan | null;
  readonly #shownHashes: PathMap<string>;
  readonly #hashes = new PathMap<string>();
  #charactersLeft: number = cliLimits.listedCharactersMax;
  #rest: bigint | undefined;

  constructor(shown: ShownPlan | null) {
    this.#shown = shown;
    this.#shownHashes = new PathMap(shown?.hashes);
  }

  add({ edits, present }: EditPlan): void {
    for (const edit of edits) {
      const { path, type } = edit;
      const { mzxid, aversion } = present.get(path) ?? {};
      const { data, ...rest } = resultOf(edit);
      const facts = JSON.stringify([this.#hashes.get(path), type, mzxid, aversion, rest]);
      const hash = createHash('sha256')
        .update(facts)
        .update(data ?? '');
      if (this.#isListed(path)) this.#hashes.set(path, hash.digest('base64'));
      // A sum does not depend on where the plans end.
      else this.#rest = (this.#rest ?? 0n) + BigInt(`0x${hash.update(path).digest('hex')}`);
    }
  }

  /** Describes the plans of this process. */
  shownPlan(zxid: Zxid | undefined): ShownPlan {
    const hashes = new Map(this.#hashes);
    return { timeMs: Date.now(), words: commandWords(), zxid, hashes, rest: this.#rest };
  }

  /** Names the znodes in which the plans differ from the shown ones, as far as they are known. */
  differences(): string[] {
    const paths = [...new PathSet([...this.#shownHashes.keys(), ...this.#hashes.keys()])];
    const changed = paths.filter((path) => this.#shownHashes.get(path) !== this.#hashes.get(path));
    return changed.length === 0 && this.#rest !== this.#shown?.rest ? ['A znode'] : changed;
  }

  /** Whether a znode gets a hash of its own. */
  #isListed(path: string): boolean {
    if (this.#hashes.has(path) || this.#shownHashes.has(path)) return true;
    if (this.#shown?.rest !== undefined || this.#charactersLeft <= 0) return false;
    this.#charactersLeft -= path.length;
    return true;
  }
}

function resultOf(edit: Edit): Partial<Content> {
  if ('content' in edit) return edit.content;
  return edit.type === 'set' ? { data: edit.to } : { acl: edit.to };
}

/** Returns the arguments of this process that affect a plan. */
function commandWords(): string {
  return process.argv
    .slice(2)
    .filter((word) => !['--apply', '--dry-run', '--json'].includes(word))
    .join(' ');
}
