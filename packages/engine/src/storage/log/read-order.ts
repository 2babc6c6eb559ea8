import { epochOf, type Zxid } from '@meerkat/protocol';
import type { Chain } from '../chain/chain.ts';
import { judgeStep } from '../chain/verify.ts';
import { follows } from './log-format.ts';

/**
 * Recognises records that were read before: servers sometimes log a transaction twice. Stores how
 * far each epoch was read. A late record that was never read is no repetition: another record was
 * in its place.
 *
 * Zxids do not show where an epoch ends. Between two logs, the chain tells. Without it, no new
 * epoch may follow a place at which a record may have been: unreadable bytes, or a single old
 * record. A repetition is a run of records.
 */
export class ReadOrder {
  /** Null for files that have none. */
  chain: Chain | null;
  readonly #ends = new Map<number, Zxid>();
  #epoch = -1;
  #end: Zxid;
  /** The highest zxid in the files so far, and the last one. */
  #newest = -1;
  #previous = -1;
  #isPreviousStray = false;
  #isUnreadableAfterNewest = false;

  /** @param fromZxid the state before the first record */
  constructor(fromZxid: Zxid, chain: Chain | null) {
    this.chain = chain;
    this.#end = fromZxid;
    this.#epoch = epochOf(fromZxid);
  }

  /** Notes a record that follows the previous one. */
  onRead(zxid: Zxid): void {
    const epoch = epochOf(zxid);
    if (epoch !== this.#epoch) this.#ends.set(this.#epoch, this.#end);
    this.#epoch = epoch;
    this.#end = zxid;
    this.onPassed(zxid);
  }

  /** Notes a record that the reader does not need. */
  onPassed(zxid: Zxid): void {
    this.#isPreviousStray = zxid < this.#newest && zxid !== this.#previous + 1;
    this.#previous = zxid;
    if (zxid <= this.#newest) return;
    this.#newest = zxid;
    this.#isUnreadableAfterNewest = false;
  }

  /** Notes bytes that may have been a record. */
  onUnreadable(): void {
    this.#isUnreadableAfterNewest = true;
  }

  /**
   * Whether no transaction can be missing between the last one and the next record.
   *
   * @param isAfterDamage whether the caller knows of a place at which a record may have been
   */
  isNext(last: Zxid, next: Zxid, isAfterDamage = false): boolean {
    if (next === last + 1) return true;
    if (!follows(last, next)) return false;
    const verdict = this.chain === null ? 'unknown' : judgeStep(this.chain, last, next);
    if (verdict !== 'unknown') return verdict === 'linked';
    return !isAfterDamage && !this.#isPreviousStray && !this.#isUnreadableAfterNewest;
  }

  /** Whether a record that is not newer than the last one was read before. */
  has(zxid: Zxid): boolean {
    const epoch = epochOf(zxid);
    const end = epoch === this.#epoch ? this.#end : this.#ends.get(epoch);
    return end !== undefined && zxid <= end;
  }
}
