import { parentOf, type Zxid } from '@meerkat/protocol';
import {
  type Edit,
  type Lifetime,
  type Numbers,
  type PlanNote,
  persistent,
} from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { type Change, decodeTransaction } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import { readRecords } from '../source/read-records.ts';
import type { Source } from '../source/source.ts';

/** The facts that a plan needs from the transactions after its target. */
export class LaterChanges {
  /**
   * The numbers with which the znodes can return. A version is above all that had other content,
   * so caches and conditional writes notice the change. A counter is the highest one ever stored.
   */
  readonly minimums: Map<string, Numbers> = new Map();
  readonly #deleted = new Set<string>();
  readonly #kinds = new Map<string, Lifetime>();

  /**
   * Reads the source from `afterZxid` to its end, or to its first gap or damage.
   *
   * @param znodes their state at `afterZxid`
   * @param extraPaths the arguments of `kindOf`
   */
  static async read(
    source: Source,
    afterZxid: Zxid,
    znodes: readonly PastZnode[],
    extraPaths: readonly string[] = [],
  ): Promise<LaterChanges> {
    const later = new LaterChanges();
    for (const { path, version, aversion, createCounter } of znodes) {
      later.minimums.set(path, { version, aversion, createCounter });
    }
    for (const path of extraPaths) later.#kinds.set(path, persistent);
    try {
      await readRecords(source, { afterZxid }, ({ bytes, start, end }) => {
        for (const change of decodeTransaction(bytes, start, end).changes) later.#add(change);
      });
    } catch (error) {
      // The target is intact. `unseenDeletions` reports the znodes whose numbers may be too low.
      if (!(error instanceof ArchiveError)) throw error;
    }
    return later;
  }

  /** Returns the kind of a znode that was created later. Clients cannot read it. */
  kindOf(path: string): Lifetime {
    return this.#kinds.get(path) ?? persistent;
  }

  /** Returns a note for each znode to be created whose last changes the source may lack. */
  unseenDeletions(edits: readonly Edit[]): PlanNote[] {
    return edits
      .filter(({ type, path }) => type === 'create' && !this.#deleted.has(path))
      .map(({ path }) => ({ type: 'unseenDeletion', path }));
  }

  #add(change: Change): void {
    const { path } = change;
    if (change.type === 'delete') {
      if (this.minimums.has(path)) this.#deleted.add(path);
    } else if (change.type === 'create') {
      this.#deleted.delete(path);
      this.#raise(parentOf(path), 'createCounter', change.parentCreateCounter);
      this.#raise(path, 'version', 1);
      this.#raise(path, 'aversion', 1);
      const { kind, ttlMs } = change;
      if (kind !== 'ephemeral' && this.#kinds.has(path)) this.#kinds.set(path, { kind, ttlMs });
    } else {
      this.#raise(path, change.type === 'set' ? 'version' : 'aversion', (change.version + 1) | 0);
    }
  }

  #raise(path: string, name: keyof Numbers, value: number): void {
    const numbers = this.minimums.get(path);
    if (numbers !== undefined && value > numbers[name])
      this.minimums.set(path, { ...numbers, [name]: value });
  }
}

/** Keeps a plan atomic: each step of an ACL version is a transaction of its own. */
export function withoutAclVersions(minimums: ReadonlyMap<string, Numbers>): Map<string, Numbers> {
  return new Map([...minimums].map(([path, numbers]) => [path, { ...numbers, aversion: 0 }]));
}
