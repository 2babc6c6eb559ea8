import { formatZxid, toHex } from '@meerkat/protocol';
import { ByteArena, demand, isSameBytes } from '@meerkat/world';

/** A transaction, the same for every member that has it. */
export interface KnownTransaction {
  readonly zxid: number;
  /** Header, record and digest. */
  readonly bytes: Uint8Array;
  /** The transaction before it; -1 while unknown. */
  before: number;
}

/**
 * The history that all members agree on, built from the transactions that they apply.
 *
 * A transaction has one content and one predecessor, on every member and at any time, committed or
 * not: TotalOrder, LocalPrimaryOrder and Integrity of ZAB. Members serve only committed
 * transactions, and these are one chain without forks: Agreement and PrefixConsistency. So no
 * acknowledged write is lost, unless a script has given it up.
 */
export class AgreedHistory {
  readonly #known = new Map<number, KnownTransaction>();
  readonly #arena = new ByteArena();
  readonly #committed: KnownTransaction[] = [];
  readonly #isCommitted = new Set<number>([0]);
  readonly #givenUp = new Set<number>();
  readonly #onCommitted: (transaction: KnownTransaction) => void;

  constructor(onCommitted: (transaction: KnownTransaction) => void) {
    this.#onCommitted = onCommitted;
  }

  /** The newest committed transaction. */
  get lastZxid(): number {
    return this.#committed.at(-1)?.zxid ?? 0;
  }

  /** The newest committed transaction that is not given up. */
  get lastKeptZxid(): number {
    return this.#keptUpTo(this.lastZxid);
  }

  /** Records that the committed transactions in a range of zxids may be lost from now on. */
  giveUp(firstZxid: number, lastZxid: number): void {
    for (const { zxid } of this.#committed)
      if (firstZxid <= zxid && zxid <= lastZxid) this.#givenUp.add(zxid);
  }

  /** How many transactions are committed. */
  get length(): number {
    return this.#committed.length;
  }

  /** Whether a transaction is committed; the beginning is. */
  has(zxid: number): boolean {
    return this.#isCommitted.has(zxid);
  }

  /** Returns a transaction if it is committed. */
  committed(zxid: number): KnownTransaction | undefined {
    return this.has(zxid) ? this.#known.get(zxid) : undefined;
  }

  /**
   * Records that a member has a transaction after the one at `before`; -1 when that is unknown.
   *
   * @throws Violation when another transaction was seen there before
   */
  seen(who: string, zxid: number, bytes: Uint8Array, before: number): void {
    if (this.#givenUp.has(zxid)) this.#forgetIfReplaced(zxid, bytes);
    const known = this.#known.get(zxid);
    if (known === undefined) {
      this.#known.set(zxid, { zxid, bytes: this.#arena.copy(bytes), before });
      return;
    }
    demand(isSameBytes(known.bytes, bytes), 'one zxid, one transaction', () => {
      const [one, other] = [known.bytes, bytes].map(toHex);
      return `${who} has another ${formatZxid(zxid)}\n  ${one}\n  ${other}`;
    });
    if (before === -1) return;
    if (known.before === -1) known.before = before;
    demand(
      this.#keptUpTo(known.before) === this.#keptUpTo(before),
      'one order of transactions',
      () => {
        return `${who} has ${formatZxid(zxid)} after ${formatZxid(before)}, others after ${formatZxid(known.before)}`;
      },
    );
  }

  /**
   * A member serves with all transactions up to this one: they are committed.
   *
   * @throws Violation when that is not the history that was served before
   */
  served(who: string, zxid: number): void {
    if (this.#isCommitted.has(zxid)) return;
    const chain: KnownTransaction[] = [];
    const [last, kept] = [this.lastZxid, this.lastKeptZxid];
    let at = zxid;
    while (at < kept || !this.has(at)) {
      const transaction = this.#known.get(at);
      // An epoch without a leader was sent as a snapshot, so its predecessor is unknown. It can
      // only be this transaction; the comparison of the trees verifies that.
      if (transaction !== undefined && transaction.before === -1) transaction.before = last;
      demand(transaction !== undefined, 'a history without holes', () => {
        return `${who} serves ${formatZxid(zxid)}, and no member has shown the predecessor of ${formatZxid(at)}`;
      });
      demand(at > kept, 'committed transactions are never lost', () => {
        return `${who} serves ${formatZxid(zxid)}, which does not continue from ${formatZxid(last)} but from ${formatZxid(at)}`;
      });
      chain.push(transaction);
      at = transaction.before;
    }
    this.#cutAfter(at);
    for (const transaction of chain.reverse()) {
      this.#committed.push(transaction);
      this.#isCommitted.add(transaction.zxid);
      this.#onCommitted(transaction);
    }
  }

  /** A standalone server assigns the zxids of a lost end again. */
  #forgetIfReplaced(zxid: number, bytes: Uint8Array): void {
    const known = this.#known.get(zxid);
    if (known === undefined || zxid < this.lastKeptZxid || isSameBytes(known.bytes, bytes)) return;
    this.#cutAfter(zxid - 1);
    for (const lost of this.#givenUp) {
      if (lost < zxid) continue;
      this.#givenUp.delete(lost);
      this.#known.delete(lost);
    }
  }

  #cutAfter(zxid: number): void {
    while (this.lastZxid > zxid) {
      this.#isCommitted.delete(this.lastZxid);
      this.#committed.pop();
    }
  }

  /** Returns the newest transaction up to `zxid` that is not given up. */
  #keptUpTo(zxid: number): number {
    let at = zxid;
    while (this.#givenUp.has(at)) at = this.#known.get(at)?.before ?? 0;
    return at;
  }
}
