import { type Replica, recordHeadBytes, type TransactionLog } from '@meerkat/engine';
import { JuteReader } from '@meerkat/protocol';
import type { EventBody } from '../recording/events.ts';
import { counterOf } from '../recording/names.ts';
import { readTransaction } from './operations.ts';

/** Records each transaction when its leader appends it to the log. */
export class Transactions {
  readonly #add: (event: EventBody) => void;
  readonly #tapped = new WeakSet<TransactionLog>();
  /** The last transaction before the start of each epoch, by the zxid of that start. */
  readonly #beforeEpoch = new Map<number, number>();

  constructor(add: (event: EventBody) => void) {
    this.#add = add;
  }

  /** Follows a replica. Call it in every instant, because a replica replaces its log. */
  follow(replica: Replica): void {
    const { log, state } = replica;
    if (log === null) return;
    if (!this.#tapped.has(log)) this.#tap(replica, log);
    // The leader is the first member to reach the start of its epoch.
    const zxid = state.lastProcessedZxid;
    if (counterOf(zxid) === 0 && !this.#beforeEpoch.has(zxid))
      this.#beforeEpoch.set(zxid, this.lastAt(log.lastZxid));
  }

  /** The last transaction of a history that ends at a zxid, maybe an epoch's start; 0 for none. */
  lastAt(zxid: number): number {
    return counterOf(zxid) > 0 ? zxid : (this.#beforeEpoch.get(zxid) ?? 0);
  }

  #tap({ member }: Replica, log: TransactionLog): void {
    this.#tapped.add(log);
    const endRecord = log.endRecord.bind(log);
    log.endRecord = (start, zxid) => {
      if (member === null || member.leaderId === member.context.ensemble.myId) {
        const reader = new JuteReader(log.writer.bytes, start + recordHeadBytes, log.writer.length);
        const previousZxid = this.lastAt(log.lastZxid);
        this.#add({
          kind: 'transaction',
          zxid,
          previousZxid,
          path: null,
          ...readTransaction(reader),
        });
      }
      endRecord(start, zxid);
    };
  }
}
