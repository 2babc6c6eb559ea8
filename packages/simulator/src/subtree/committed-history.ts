import { decodeTransaction, type Transaction } from '@meerkat/archive';
import { asZxid, epochOf } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** The transactions that members have served. Of each epoch, these are the first ones. */
export class CommittedHistory {
  /** The newest committed zxid. */
  lastZxid = 0;
  readonly #applied = new Map<number, Transaction>();
  /** The last committed zxid of each epoch. */
  readonly #ends = new Map<number, number>();

  /** A member has applied a transaction, which may not be committed. */
  onApplied(bytes: Uint8Array): void {
    const transaction = decodeTransaction(new Uint8Array(bytes), 0, bytes.length);
    this.#applied.set(transaction.zxid, transaction);
  }

  /** Call this after each event. */
  observe(members: readonly EnsembleMember[]): void {
    for (const { isServing, historyZxid } of members) {
      if (!isServing || historyZxid <= this.lastZxid) continue;
      this.lastZxid = historyZxid;
      this.#ends.set(epochOf(asZxid(historyZxid)), historyZxid);
    }
  }

  /** Returns the committed transactions in order. */
  transactions(): Transaction[] {
    return [...this.#applied.values()]
      .filter(({ zxid }) => zxid <= (this.#ends.get(epochOf(zxid)) ?? 0))
      .sort((a, b) => a.zxid - b.zxid);
  }
}
