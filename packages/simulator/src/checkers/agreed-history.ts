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
 * acknowledged write is lost.
 */
export class AgreedHistory {
  readonly #known = new Map<number, KnownTransaction>();
  readonly #arena = new ByteArena();
  readonly #committed: KnownTransaction[] = [];
  readonly #isCommitted = new Set<number>([0]);
  readonly #onCommitted: (transaction: KnownTransaction) => void;

  constructor(onCommitted: (transaction: KnownTransaction) => void) {
    this.#onCommitted = onCommitted;
  }

  /** The newest committed transaction. */
  get lastZxid(): number {
    return this.#committed.at(-1)?.zxid ?? 0;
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
    demand(known.before === before, 'one order of transactions', () => {
      return `${who} has ${formatZxid(zxid)} after ${formatZxid(before)}, others after ${formatZxid(known.before)}`;
    });
  }

  /**
   * A member serves with all transactions up to this one: they are committed.
   *
   * @throws Violation when that is not the history that was served before
   */
  served(who: string, zxid: number): void {
    if (this.#isCommitted.has(zxid)) return;
    const chain: KnownTransaction[] = [];
    const last = this.lastZxid;
    for (let at = zxid; at !== last; ) {
      const transaction = this.#known.get(at);
      // An epoch without a leader was sent as a snapshot, so its predecessor is unknown. It can
      // only be this transaction; the comparison of the trees verifies that.
      if (transaction !== undefined && transaction.before === -1) transaction.before = last;
      demand(transaction !== undefined, 'a history without holes', () => {
        return `${who} serves ${formatZxid(zxid)}, and no member has shown the predecessor of ${formatZxid(at)}`;
      });
      demand(at > last, 'committed transactions are never lost', () => {
        return `${who} serves ${formatZxid(zxid)}, which does not continue from ${formatZxid(last)} but from ${formatZxid(at)}`;
      });
      chain.push(transaction);
      at = transaction.before;
    }
    for (const transaction of chain.reverse()) {
      this.#committed.push(transaction);
      this.#isCommitted.add(transaction.zxid);
      this.#onCommitted(transaction);
    }
  }
}
