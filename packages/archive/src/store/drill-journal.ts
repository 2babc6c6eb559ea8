import { backupLimits } from '../base/limits.ts';
import type { CheckedStore } from './checked-store.ts';
import { type DrillEntry, type DrillResult, drillEntryShape } from './documents.ts';
import { returnDamage } from './store-errors.ts';

/**
 * Tells the result of the last drill of a store, and which member drills now.
 *
 * Objects never change, so each change is a further entry, and only the newest one counts. Of two
 * members that write the same entry, the store accepts one. A turn only avoids double work: two
 * drills, or a drill beside a prune, damage nothing.
 */
export class DrillJournal {
  readonly #objects: CheckedStore;

  constructor(objects: CheckedStore) {
    this.#objects = objects;
  }

  /** Returns the result of the last drill; null unless it has restored this line. */
  async lastOf(lineNumber: number): Promise<DrillResult | null> {
    const { last } = await this.#read((await this.#keys()).at(-1));
    return last?.line === lineNumber ? last : null;
  }

  /** Returns the time of the last turn; null if there was none. Only servers take turns. */
  async lastTurnMs(): Promise<number | null> {
    return (await this.#read((await this.#keys()).at(-1))).turnMs || null;
  }

  /** Stores the result of a drill. */
  async record(last: DrillResult): Promise<void> {
    await this.#change((entry) => ({ ...entry, last }));
  }

  /**
   * Begins or extends the turn of a member, which ends by itself after `drillTurnMs`.
   *
   * @param isWanted decides on the last result, which another member may just have stored
   * @returns false if the turn is not wanted, or another member has it
   */
  takeTurn(
    member: string,
    nowMs: number,
    isWanted: (last: DrillResult | null) => boolean = () => true,
  ): Promise<boolean> {
    return this.#change((entry) => {
      // The clock of the other member may have been far ahead.
      const isRecent = Math.abs(nowMs - entry.turnMs) < backupLimits.drillTurnMs;
      const isTaken = entry.member !== null && entry.member !== member && isRecent;
      return isTaken || !isWanted(entry.last) ? null : { ...entry, member, turnMs: nowMs };
    });
  }

  /** Ends the turn of a member, if it still has it. */
  async endTurn(member: string): Promise<void> {
    await this.#change((entry) => (entry.member === member ? { ...entry, member: null } : null));
  }

  /** Returns the keys that a prune removes. */
  async oldKeys(): Promise<string[]> {
    return (await this.#keys()).slice(0, -backupLimits.drillEntriesKept);
  }

  async #change(change: (entry: DrillEntry) => DrillEntry | null): Promise<boolean> {
    let key = (await this.#keys()).at(-1);
    for (;;) {
      const entry = change(await this.#read(key));
      if (entry === null) return false;
      const number = Number(keyPattern.exec(key ?? '')?.[1] ?? 0) + 1;
      key = `${folder}${String(number).padStart(10, '0')}.json`;
      if (await this.#objects.putDocument(key, entry)) return true;
    }
  }

  async #keys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const key of this.#objects.store.list(folder)) {
      if (keyPattern.test(key)) keys.push(key);
    }
    return keys;
  }

  /** A damaged entry only causes an early drill. */
  async #read(key: string | undefined): Promise<DrillEntry> {
    if (key === undefined) return emptyEntry;
    const entry = await this.#objects.document(key, drillEntryShape).catch(returnDamage);
    return entry instanceof Error ? emptyEntry : entry;
  }
}

const folder = 'drills/';
const keyPattern = /^drills\/(\d{10})\.json$/;
const emptyEntry: DrillEntry = { format: 1, member: null, turnMs: 0, last: null };
