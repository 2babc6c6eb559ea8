/**
 * The last transactions of a member, in memory: committed ones, then proposals
 * (`ZKDatabase.committedLog`, `Leader.outstandingProposals`,
 * `FollowerZooKeeperServer.pendingTxns`).
 *
 * Each is stored as a PROPOSAL packet that can be sent as it is. Committed ones are kept for
 * learners that reconnect. There is never a gap between two transactions.
 */

import { assert, OpCode, type Zxid } from '@meerkat/protocol';
import { defaultThresholds } from '../../base/thresholds.ts';
import type { ReplayListener } from '../../database/database.ts';
import { follows } from '../../storage/log/log-format.ts';
import { digestIn, type RecordedDigest, typeIn } from '../../transactions/transaction-bytes.ts';
import { frameProposal } from '../wire/broadcast-packets.ts';
import { headBytes } from '../wire/quorum-packet.ts';

export class RecentTransactions implements ReplayListener {
  readonly #countMax: number;
  readonly #bytesMax: number;
  // A ring of columns. Transactions are numbered consecutively.
  #zxids: Float64Array = new Float64Array(capacityFirst);
  #blocks: (Uint8Array | null)[] = new Array<Uint8Array | null>(capacityFirst).fill(null);
  #starts: Int32Array = new Int32Array(capacityFirst);
  #ends: Int32Array = new Int32Array(capacityFirst);
  #mask = capacityFirst - 1;
  #head = 0;
  #committed = 0;
  #tail = 0;
  #bytes = 0;
  #committedBytes = 0;
  readonly #blockBytes: number;
  #block: Uint8Array;
  #view: DataView;
  #blockUsed = 0;
  /**
   * The last removed transaction that has changed the tree, for its digest; null when there is
   * none.
   */
  #changedBlock: Uint8Array | null = null;
  #changedStart = 0;
  #changedEnd = 0;
  /** The last removed transaction that has ended an epoch, and the one after it. */
  readonly #epochChange = { before: 0 as Zxid, after: 0 as Zxid };

  /**
   * @param countMax number of committed transactions to keep: `commitLogCount`
   * @param bytesMax size of the committed transactions to keep, bytes
   */
  constructor(
    countMax: number,
    bytesMax: number,
    blockBytes: number = defaultThresholds.recentBlockBytes,
  ) {
    this.#blockBytes = blockBytes;
    this.#block = new Uint8Array(Math.min(firstBlockBytes, blockBytes));
    this.#view = new DataView(this.#block.buffer);
    this.#countMax = Math.max(1, countMax);
    this.#bytesMax = bytesMax;
  }

  /** The number of the oldest transaction. */
  get first(): number {
    return this.#head;
  }

  /** The number after the last committed transaction, which is that of the oldest proposal. */
  get committedEnd(): number {
    return this.#committed;
  }

  /** The number after the last transaction. */
  get end(): number {
    return this.#tail;
  }

  /** Number of uncommitted proposals. */
  get outstandingCount(): number {
    return this.#tail - this.#committed;
  }

  /** Size of the uncommitted proposals, bytes. */
  get outstandingBytes(): number {
    return this.#bytes - this.#committedBytes;
  }

  /** Whether there is a committed transaction. */
  get hasCommitted(): boolean {
    return this.#committed > this.#head;
  }

  zxidOf(number: number): Zxid {
    assert(number >= this.#head && number < this.#tail, 'the transaction is kept', number);
    return this.#zxids[number & this.#mask] as Zxid;
  }

  /** The number of the transaction with this zxid, or of the first one after it. */
  numberFrom(zxid: Zxid): number {
    let low = this.#head;
    let high = this.#tail;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.#zxids[middle & this.#mask] as number) < zxid) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns `zxid`, or the transaction before it if the history is known to skip it. That is known
   * back to the last change of the epoch before the oldest transaction.
   */
  lastUpTo(zxid: Zxid): Zxid {
    const next = this.numberFrom((zxid + 1) as Zxid);
    if (next > this.#head) return this.zxidOf(next - 1);
    const { before, after } = this.#epochChange;
    return before < zxid && zxid < after ? before : zxid;
  }

  /**
   * The array that contains a transaction. Its content is valid until the next `add`, or as long as
   * the caller keeps the array.
   */
  blockOf(number: number): Uint8Array {
    const block = this.#blocks[number & this.#mask];
    assert(block !== null && block !== undefined, 'a transaction has its bytes', number);
    return block;
  }

  /** Start of the PROPOSAL packet in its block. The transaction starts 16 bytes later. */
  packetStart(number: number): number {
    return this.#starts[number & this.#mask] as number;
  }

  /** End of the PROPOSAL packet in its block. The transaction ends 4 bytes before. */
  packetEnd(number: number): number {
    return this.#ends[number & this.#mask] as number;
  }

  bodyStart(number: number): number {
    return this.packetStart(number) + headBytes;
  }

  bodyEnd(number: number): number {
    return this.packetEnd(number) - 4;
  }

  /** The digest of the tree before transaction `number`, taken from the records of earlier ones. */
  digestBefore(number: number): RecordedDigest {
    const digest = this.#lastDigestIn(this.#head, number);
    if (digest !== 'unknown' || this.#changedBlock === null) return digest;
    return digestIn(this.#changedBlock, this.#changedStart, this.#changedEnd);
  }

  /** The digest of the tree after all proposals; `unknown` if none of them changes it. */
  get proposedDigest(): RecordedDigest {
    return this.#lastDigestIn(this.#committed, this.#tail);
  }

  /** Adds a copy of the proposal `bytes[start, end)`: header, record and digest. */
  add(bytes: Uint8Array, start: number, end: number, zxid: Zxid): void {
    assert(this.isNextZxid(zxid), 'a transaction follows the one before', zxid, this.newestZxid);
    const length = headBytes + (end - start) + 4;
    if (this.#blockUsed + length > this.#block.length) {
      this.#block = new Uint8Array(Math.max(this.#blockBytes, length));
      this.#view = new DataView(this.#block.buffer);
      this.#blockUsed = 0;
    }
    const at = this.#blockUsed;
    this.#block.set(bytes.subarray(start, end), at + headBytes);
    frameProposal(this.#view, at, zxid, end - start);
    this.#blockUsed = at + length;
    if (this.#tail - this.#head > this.#mask) this.#grow();
    const slot = this.#tail & this.#mask;
    this.#zxids[slot] = zxid;
    this.#blocks[slot] = this.#block;
    this.#starts[slot] = at;
    this.#ends[slot] = at + length;
    this.#bytes += length;
    this.#tail++;
  }

  /** The last zxid; -1 when there is none. */
  get newestZxid(): Zxid {
    return this.#tail === this.#head ? (-1 as Zxid) : this.zxidOf(this.#tail - 1);
  }

  /** Whether `zxid` directly follows the last transaction. */
  isNextZxid(zxid: Zxid): boolean {
    return this.#tail === this.#head || follows(this.newestZxid, zxid);
  }

  /** Commits the oldest proposal, and removes committed transactions beyond the limits. */
  commitNext(): void {
    assert(this.#committed < this.#tail, 'a committed transaction was proposed', this.#committed);
    this.#committedBytes += this.#lengthOf(this.#committed++);
    assert(this.#committedBytes <= this.#bytes, 'the committed bytes are a part of all');
    while (
      this.#committed - this.#head > this.#countMax ||
      (this.#bytes > this.#bytesMax && this.#committed - this.#head > 1)
    ) {
      const length = this.#lengthOf(this.#head);
      this.#bytes -= length;
      this.#committedBytes -= length;
      this.#keepChange(this.#head);
      this.#keepEpochChange(this.#head);
      this.#blocks[this.#head & this.#mask] = null;
      this.#head++;
    }
  }

  /** Removes the proposals after `zxid`. */
  cutAfter(zxid: Zxid): void {
    while (this.newestZxid > zxid) {
      assert(this.#committed < this.#tail, 'only a proposal is taken back', this.#tail);
      this.#bytes -= this.#lengthOf(--this.#tail);
      this.#blocks[this.#tail & this.#mask] = null;
    }
  }

  /** Removes everything, because another history begins. */
  clear(): void {
    this.#blocks.fill(null);
    this.#head = 0;
    this.#committed = 0;
    this.#tail = 0;
    this.#bytes = 0;
    this.#committedBytes = 0;
    this.#changedBlock = null;
    this.#epochChange.after = 0 as Zxid;
  }

  /** See `ReplayListener`. */
  onHistoryCleared(): void {
    this.clear();
  }

  /** See `ReplayListener`: transactions on disk count as committed. */
  onReplayed(bytes: Uint8Array, start: number, end: number, zxid: Zxid): void {
    if (!this.isNextZxid(zxid)) this.clear();
    this.add(bytes, start, end, zxid);
    this.commitNext();
  }

  #lastDigestIn(from: number, end: number): RecordedDigest {
    for (let i = end - 1; i >= from; i--) {
      const digest = digestIn(this.blockOf(i), this.bodyStart(i), this.bodyEnd(i));
      if (digest !== 'unknown') return digest;
    }
    return 'unknown';
  }

  #keepChange(number: number): void {
    const block = this.blockOf(number);
    const start = this.bodyStart(number);
    if (typeIn(block, start) === OpCode.error) return;
    this.#changedBlock = block;
    this.#changedStart = start;
    this.#changedEnd = this.bodyEnd(number);
  }

  #keepEpochChange(number: number): void {
    const before = this.zxidOf(number);
    const after = this.zxidOf(number + 1);
    if (after === before + 1) return;
    this.#epochChange.before = before;
    this.#epochChange.after = after;
  }

  #lengthOf(number: number): number {
    return this.packetEnd(number) - this.packetStart(number);
  }

  #grow(): void {
    assert(this.#tail - this.#head === this.#mask + 1, 'the ring grows when it is full');
    const capacity = (this.#mask + 1) * 2;
    const zxids = new Float64Array(capacity);
    const blocks = new Array<Uint8Array | null>(capacity).fill(null);
    const starts = new Int32Array(capacity);
    const ends = new Int32Array(capacity);
    for (let i = this.#head; i < this.#tail; i++) {
      const from = i & this.#mask;
      const to = i & (capacity - 1);
      zxids[to] = this.#zxids[from] as number;
      blocks[to] = this.#blocks[from] as Uint8Array | null;
      starts[to] = this.#starts[from] as number;
      ends[to] = this.#ends[from] as number;
    }
    this.#zxids = zxids;
    this.#blocks = blocks;
    this.#starts = starts;
    this.#ends = ends;
    this.#mask = capacity - 1;
  }
}

const capacityFirst = 16;
const firstBlockBytes = 16 * 1024;
