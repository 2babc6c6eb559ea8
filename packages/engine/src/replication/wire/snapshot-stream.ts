/**
 * The stream after a SNAP packet: the whole state of the leader, which changes meanwhile. Wire
 * format: do not change (`LearnerHandler.run`, `Learner.syncWithLeader`,
 * `SerializeUtils.serializeSnapshot`).
 *
 * ```
 * stream = sessions, ACLs, nodes, ustring "/" as in a snapshot file, without header and seals
 * ustring "BenWasHere"
 * ```
 */

import { assert, JuteError, JuteWriter, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleLimits, type EnsembleLimits } from '../../base/limits.ts';
import { defaultThresholds } from '../../base/thresholds.ts';
import { SnapshotBody } from '../../storage/snapshot/snapshot-body.ts';
import {
  beginTables,
  type SnapshotCursor,
  type SnapshotSource,
  type SnapshotTarget,
  type WritePart,
} from '../../storage/snapshot/snapshot-format.ts';

/** ustring "BenWasHere". */
const signature: Uint8Array = Uint8Array.of(
  0,
  0,
  0,
  10,
  66,
  101,
  110,
  87,
  97,
  115,
  72,
  101,
  114,
  101,
);

/**
 * Writes the stream in slices. Each part of the state is as old as this object, or newer. The
 * learner therefore needs every transaction after the last one at the time of construction.
 */
export class SnapshotSender {
  readonly #source: SnapshotSource;
  readonly #cursor: SnapshotCursor;
  readonly #writer: JuteWriter = new JuteWriter();
  /** Bytes at the start of the writer that were returned already. */
  #handedOut = 0;
  #stage: 'head' | 'nodes' | 'end' = 'head';
  /** Writes the ACLs that the head has left. */
  #writeAcls: WritePart | null = null;

  constructor(source: SnapshotSource) {
    this.#source = source;
    this.#cursor = source.openCursor();
  }

  /**
   * Returns the next slice, at most `maxBytes` long, in a new array; null after the last one. A
   * slice can end inside a znode.
   */
  next(maxBytes: number): Uint8Array | null {
    assert(maxBytes > 0, 'a slice has a positive size');
    const writer = this.#writer;
    while (this.#stage !== 'end' && writer.length - this.#handedOut < maxBytes) this.#write();
    const left = writer.length - this.#handedOut;
    if (left === 0) return null;
    const count = Math.min(left, maxBytes);
    const slice = writer.bytes.slice(this.#handedOut, this.#handedOut + count);
    this.#handedOut += count;
    if (left - count < maxBytes) {
      // The rest moves to the front, so that the buffer does not grow with the tree.
      writer.bytes.copyWithin(0, this.#handedOut, writer.length);
      writer.length = left - count;
      this.#handedOut = 0;
    }
    return slice;
  }

  /** Releases the source. May be called before the end of the stream. */
  close(): void {
    this.#cursor.close();
    this.#stage = 'end';
    this.#writer.clear();
    this.#handedOut = 0;
  }

  #write(): void {
    const writer = this.#writer;
    if (this.#stage === 'head') {
      this.#writeAcls = beginTables(this.#source, writer);
      this.#stage = 'nodes';
    } else if (this.#writeAcls !== null) {
      if (!this.#writeAcls(writer)) this.#writeAcls = null;
    } else if (!this.#cursor.writeNext(writer)) {
      writer.writeString('/');
      writer.writeBytes(signature, 0, signature.length);
      this.#cursor.close();
      this.#stage = 'end';
    }
  }
}

/** Limits for a snapshot that a leader sends. */
type StreamLimits = Pick<EnsembleLimits, 'snapshotStreamBytesMax' | 'snapshotStreamMsMax'>;

/**
 * Reads the stream into a target, from pieces that can end anywhere. Keeps one incomplete item, or
 * the incomplete table of ACLs.
 */
export class SnapshotReceiver {
  readonly #target: SnapshotTarget;
  readonly #zxid: Zxid;
  readonly #body: SnapshotBody;
  readonly #limits: StreamLimits;
  /** `#partial[0, #partialBytes)` is the start of an incomplete item. */
  #partial: Uint8Array;
  readonly #partialStepBytes: number;
  #partialBytes = 0;
  #signatureBytes = 0;
  #takenBytes = 0;
  #failed = false;

  /**
   * Empties the target.
   *
   * @param zxid the zxid of the SNAP packet: the last transaction that the snapshot contains
   *   completely
   * @param itemBytesMax limit for a string or data; see `storedItemBytesMax`
   * @param limits limits for the size and duration of the snapshot
   */
  constructor(
    target: SnapshotTarget,
    zxid: Zxid,
    itemBytesMax: number,
    limits: StreamLimits = defaultEnsembleLimits,
    partialStepBytes: number = defaultThresholds.snapshotPartialStepBytes,
  ) {
    this.#partialStepBytes = partialStepBytes;
    this.#partial = new Uint8Array(2 * partialStepBytes);
    this.#limits = limits;
    this.#target = target;
    this.#zxid = zxid;
    this.#body = new SnapshotBody(target, itemBytesMax);
    target.reset();
  }

  /** Whether the stream has ended and the target is complete. */
  get isDone(): boolean {
    return this.#signatureBytes === signature.length;
  }

  /** Whether the snapshot exceeds its size or time limit. */
  isBeyondBounds(elapsedMs: number): boolean {
    const { snapshotStreamBytesMax, snapshotStreamMsMax } = this.#limits;
    return this.#takenBytes > snapshotStreamBytesMax || elapsedMs > snapshotStreamMsMax;
  }

  /** Size of the start of an item that is not complete yet, bytes. */
  get partialBytes(): number {
    return this.#partialBytes;
  }

  /** Number of znodes received so far. */
  get nodeCount(): number {
    return this.#body.nodeCount;
  }

  /**
   * Reads `bytes[start, end)`, which may be reused afterwards.
   *
   * @returns the number of bytes read: all, unless the stream ended before
   * @throws JuteError when the bytes are no snapshot. The target is incomplete then and has to be
   *   reset
   */
  push(bytes: Uint8Array, start: number, end: number): number {
    assert(!this.#failed, 'no bytes follow a malformed snapshot');
    this.#failed = true;
    let at = start;
    while (at < end && !this.#body.isDone) {
      at =
        this.#partialBytes > 0 ? this.#complete(bytes, at, end) : this.#takeWhole(bytes, at, end);
    }
    if (this.#body.isDone) at = this.#takeSignature(bytes, at, end);
    this.#failed = false;
    this.#takenBytes += at - start;
    return at - start;
  }

  /** Reads all complete items and keeps the rest. */
  #takeWhole(bytes: Uint8Array, start: number, end: number): number {
    const body = this.#body;
    body.take(bytes, start, end);
    if (!body.isDone) this.#keep(bytes, body.position, end);
    return body.isDone ? body.position : end;
  }

  /** Adds bytes to the incomplete item. */
  #complete(bytes: Uint8Array, start: number, end: number): number {
    const body = this.#body;
    const before = this.#partialBytes;
    const wanted = Math.max(this.#partialStepBytes, body.neededBytes - before);
    const added = Math.min(end - start, wanted);
    this.#keep(bytes, start, start + added);
    body.take(this.#partial, 0, this.#partialBytes);
    if (body.position === 0) return start + added;
    // The item ended within the added bytes: the bytes after it are read from the original array.
    assert(body.position > before, 'an item ends within the new bytes', body.position, before);
    this.#partialBytes = 0;
    return start + body.position - before;
  }

  #keep(bytes: Uint8Array, start: number, end: number): void {
    const length = this.#partialBytes + end - start;
    if (length > this.#partial.length) {
      const grown = new Uint8Array(2 * length);
      grown.set(this.#partial.subarray(0, this.#partialBytes));
      this.#partial = grown;
    }
    this.#partial.set(bytes.subarray(start, end), this.#partialBytes);
    this.#partialBytes = length;
  }

  #takeSignature(bytes: Uint8Array, start: number, end: number): number {
    if (this.isDone) return start;
    let at = start;
    for (; at < end && !this.isDone; at++) {
      if (bytes[at] === signature[this.#signatureBytes]) this.#signatureBytes++;
      else throw new JuteError('The snapshot does not end with "BenWasHere"');
    }
    if (this.isDone) this.#target.finishLoad(this.#zxid, null);
    return at;
  }
}
