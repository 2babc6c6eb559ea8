import { assert, ErrorCode, type JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { Queue } from '../../base/queue.ts';
import type { ReplySink } from '../../connections/reply-sink.ts';
import type { TransactionApplier } from '../../transactions/transaction-applier.ts';
import { int32At, typeIn } from '../../transactions/transaction-bytes.ts';
import { PendingTransactions } from './pending-transactions.ts';
import type { WriteRequest, WriteRoute } from './write-route.ts';

/**
 * The write route of a member that holds its connections through an election (`ElectionHold`). It
 * sends nothing, and answers the writes that turn up in the history.
 *
 * The lost leader has handled this member's writes in their order, and a history has no gaps. So
 * the writes in the history are the oldest pending ones, even if their xids repeat.
 */
export class HeldRoute implements WriteRoute {
  readonly pending: PendingTransactions = new PendingTransactions();
  readonly pendingBytes = 0;
  readonly largeBytes = 0;
  readonly ownsSessions = false;
  readonly isReadOnly = false;
  readonly preparesSyncs = true;
  readonly #applier: TransactionApplier;
  readonly #replies: ReplySink;
  /** The pending requests without the syncs. */
  readonly #writes = new Queue<WriteRequest>();
  readonly #syncPaths = new Queue<string | null>();
  readonly #body = new JuteWriter();

  constructor(applier: TransactionApplier, replies: ReplySink) {
    this.#applier = applier;
    this.#replies = replies;
  }

  /** See `WriteRoute`. */
  prepare(request: WriteRequest, reader: JuteReader): number {
    const { connection, xid, type, receivedMs } = request;
    assert(connection !== null, 'without a leader, only clients write');
    if (type === OpCode.sync) this.#syncPaths.push(reader.readNullableString());
    else this.#writes.push({ ...request });
    connection.pendingWrites++;
    connection.newestPendingSequence = this.pending.push(connection, xid, type, receivedMs, 0);
    return connection.newestPendingSequence;
  }

  /** See `WriteRoute`. */
  revalidate(): void {
    assert(false, 'a member without a leader accepts no session');
  }

  /** See `WriteRoute`. */
  confirmReads(): void {
    assert(false, 'a member without a leader begins no round');
  }

  /** Applies the next transaction of the history, `bytes[start, end)`. */
  apply(bytes: Uint8Array, start: number, end: number): void {
    if (!this.#isOldestWrite(bytes, start)) {
      // A held session has no other transactions, unless it has ended or moved.
      this.#replies.onSessionEnding(int32At(bytes, start), int32At(bytes, start + 4));
      this.#applier.apply(bytes, start, end, null);
      return;
    }
    this.#writes.shift();
    // The leader proposed this write after it had these syncs, so it still led at that time.
    while (this.pending.type === OpCode.sync) {
      this.#body.clear().writeString(this.#syncPaths.shift() ?? null);
      this.#answerOldest(ErrorCode.ok);
    }
    this.#answerOldest(this.#applier.apply(bytes, start, end, this.#body.clear()));
  }

  #isOldestWrite(bytes: Uint8Array, start: number): boolean {
    const write = this.#writes.first;
    if (write === undefined || write.xid !== int32At(bytes, start + 8)) return false;
    // The xid of an expiry or of an operator's close can also be that of a client's write.
    if (typeIn(bytes, start) === OpCode.closeSession && write.type !== OpCode.closeSession) {
      return false;
    }
    const { sessionHi, sessionLo } = write;
    return sessionHi === int32At(bytes, start) && sessionLo === int32At(bytes, start + 4);
  }

  #answerOldest(error: ErrorCode): void {
    const { connection, xid, type, receivedMs } = this.pending;
    assert(connection !== null, 'a held write has a connection');
    connection.pendingWrites--;
    this.#replies.onWriteApplied(connection, xid, type as OpCode, error, this.#body, receivedMs);
    this.pending.shift();
  }
}
