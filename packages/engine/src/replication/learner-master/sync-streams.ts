/**
 * The streams that bring a learner to the leader's history: a snapshot, logs on disk, transactions
 * in memory. Each stream owns its source until it is closed.
 */

import { assert, formatZxid, JuteError, type JuteWriter, type Zxid } from '@meerkat/protocol';
import { transactionBytesMax } from '../../transactions/transaction-size.ts';
import type { Needs } from '../state/needs.ts';
import type { RecentTransactions } from '../state/recent-transactions.ts';
import { writeProposal } from '../wire/broadcast-packets.ts';
import { PacketType } from '../wire/packet-types.ts';
import { writeBarePacket } from '../wire/quorum-packet.ts';
import { SnapshotSender } from '../wire/snapshot-stream.ts';
import type { SyncStream } from './learner-outbox.ts';
import type { LogRange } from './log-range.ts';

export type StreamContext = Needs<'database' | 'membership' | 'isConfigBehind' | 'writeConfigNode'>;

/** Several streams, one after the other. */
export class StreamSequence implements SyncStream {
  readonly #streams: SyncStream[];

  constructor(streams: SyncStream[]) {
    this.#streams = streams;
  }

  writeNext(outbox: JuteWriter): boolean {
    for (;;) {
      const first = this.#streams[0];
      if (first === undefined) return false;
      if (first.writeNext(outbox)) return true;
      this.#streams.shift();
      first.close();
    }
  }

  close(): void {
    for (const stream of this.#streams) stream.close();
    this.#streams.length = 0;
  }
}

/**
 * The transactions that were in memory when the stream was created: committed ones with their
 * COMMITs, then proposals. Keeps their bytes, so that memory can release them meanwhile.
 */
export class RecentStream implements SyncStream {
  readonly #packets: readonly RecentPacket[];
  readonly #pieceBytes: number;
  #next = 0;

  /**
   * @param from the number of the first transaction
   * @param end the number after the last one
   * @param pieceBytes size of a piece, bytes
   */
  constructor(recent: RecentTransactions, from: number, end: number, pieceBytes: number) {
    assert(from <= end && end <= recent.end, 'a stream ends within the memory', from, end);
    const packets: RecentPacket[] = [];
    for (let number = from; number < end; number++) {
      packets.push({
        block: recent.blockOf(number),
        start: recent.packetStart(number),
        end: recent.packetEnd(number),
        zxid: recent.zxidOf(number),
        isCommitted: number < recent.committedEnd,
      });
    }
    this.#packets = packets;
    this.#pieceBytes = pieceBytes;
  }

  writeNext(outbox: JuteWriter): boolean {
    const before = this.#next;
    const untilBytes = outbox.length + this.#pieceBytes;
    while (outbox.length < untilBytes) {
      const packet = this.#packets[this.#next];
      if (packet === undefined) break;
      outbox.writeBytes(packet.block, packet.start, packet.end);
      if (packet.isCommitted) writeBarePacket(outbox, PacketType.commit, packet.zxid);
      this.#next++;
    }
    return this.#next > before;
  }

  close(): void {}
}

interface RecentPacket {
  readonly block: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly zxid: Zxid;
  readonly isCommitted: boolean;
}

/** A snapshot of the tree. */
export class SnapshotStream implements SyncStream {
  readonly #sender: SnapshotSender;
  readonly #context: StreamContext;
  #isSent = false;

  constructor(context: StreamContext) {
    this.#context = context;
    // A new leader is about to activate it. The learner stores these bytes, and no replay would
    // repair the znode there.
    if (context.isConfigBehind) context.writeConfigNode(context.membership.lastSeen);
    this.#sender = new SnapshotSender(context.database);
  }

  writeNext(outbox: JuteWriter): boolean {
    const piece = this.#sender.next(this.#context.ensemble.limits.streamPieceBytes);
    this.#isSent = piece === null;
    if (piece === null) return false;
    outbox.writeBytes(piece, 0, piece.length);
    return true;
  }

  close(): void {
    this.#sender.close();
    if (this.#isSent) this.#context.notice('stream ended', null, 'a snapshot was sent');
  }
}

/** Transactions of the logs on disk, each with its COMMIT. */
export class LogStream implements SyncStream {
  readonly #range: LogRange;
  readonly #next: Zxid;
  readonly #pieceBytes: number;
  readonly #transactionBytesMax: number;
  #outbox: JuteWriter | null = null;
  #hasMore = true;
  readonly #write = (bytes: Uint8Array, start: number, end: number, zxid: Zxid): void => {
    const outbox = this.#outbox;
    assert(outbox !== null, 'a log stream has an outbox', zxid);
    if (end - start > this.#transactionBytesMax) {
      throw new JuteError(
        `Transaction ${formatZxid(zxid)} has ${end - start} bytes, more than learners accept`,
      );
    }
    writeProposal(outbox, bytes, start, end, zxid);
    writeBarePacket(outbox, PacketType.commit, zxid);
  };

  /** @param next the first transaction in memory, which has to follow directly */
  constructor(range: LogRange, next: Zxid, { ensemble, config }: StreamContext) {
    this.#pieceBytes = ensemble.limits.streamPieceBytes;
    this.#transactionBytesMax = transactionBytesMax(config.limits);
    this.#range = range;
    this.#next = next;
  }

  writeNext(outbox: JuteWriter): boolean {
    if (!this.#hasMore) return false;
    this.#outbox = outbox;
    this.#hasMore = this.#range.next(this.#pieceBytes, this.#write);
    if (!this.#hasMore) this.#range.checkJoins(this.#next);
    return true;
  }

  close(): void {
    this.#range.close();
  }
}
