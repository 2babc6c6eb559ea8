import {
  ErrorCode,
  JuteError,
  JuteReader,
  type JuteWriter,
  OpCode,
  writeMultiHeader,
} from '@meerkat/protocol';
import { keeperLimits } from '../../base/limits.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { AnswerParts } from './answer-parts.ts';
import { keeperExists, keeperGetData } from './keeper-discovery.ts';
import { type ListHost, listChildren, listRecursive } from './keeper-lists.ts';
import { KeeperReadIndex } from './keeper-read-index.ts';

/**
 * One of Keeper's multiReads or lists, which is decoded and answered in slices. Unlike ZooKeeper's
 * multiRead, Keeper's has more kinds of reads and sets their watches, and a failed read keeps its
 * code and has no body.
 *
 * ClickHouse relies on the answer showing one state of the tree. It shows the state at the first
 * call of `run`: before a znode changes, `runAffected` completes the reads that depend on it, out
 * of their order. So each read runs once, and sets its watch before the change that fires it.
 */
export class KeeperRead implements ListHost {
  readonly state: ReplicaState;
  readonly connection: ClientConnection;
  listedZnodes = 0;
  /** The body of the reply; empty after an error. */
  answer: AnswerParts = new AnswerParts();
  error: ErrorCode = ErrorCode.ok;
  /** The reason for the error, for the log; null if it is the ordinary result of a list. */
  problem: string | null = null;
  /** Whether the answer or the error is final. */
  isComplete = false;
  /** Cost of all its work so far, in the units of `operations.ts`, without that of watches. */
  units = 0;
  readonly #isMulti: boolean;
  readonly #index: KeeperReadIndex;
  /** Number of reads that have begun in their order. */
  #begun = 0;
  /** The rest of the last of these, if that is an unfinished list. */
  #rest: Iterator<void> | null = null;
  /** The results of the reads that have run early, by their numbers. */
  #early: Map<number, AnswerParts> | null = null;
  #earlyBytes = 0;

  /** @param record the request without its header; it must not change afterwards */
  constructor(state: ReplicaState, connection: ClientConnection, type: OpCode, record: Uint8Array) {
    this.state = state;
    this.connection = connection;
    this.#isMulti = type === OpCode.multiRead;
    this.#index = new KeeperReadIndex(type, new JuteReader(record), state.tree.hashSeed);
  }

  /** Memory for the request and its answer, bytes. */
  get bytes(): number {
    return this.#index.bytes + this.answer.length + this.#earlyBytes + this.listedZnodes * idBytes;
  }

  /**
   * Decodes a part of the request, for about `unitsMax`. No read runs before all are decoded, so
   * that a malformed request sets no watch.
   *
   * @returns whether it is ready to run
   */
  decode(unitsMax: number): boolean {
    const index = this.#index;
    try {
      for (const end = this.units + unitsMax; !index.isComplete && !this.isComplete;) {
        if (this.units >= end) return false;
        this.units += index.decodeNext() / unitBytes;
      }
    } catch (cause) {
      if (!(cause instanceof JuteError)) throw cause;
      this.#fail(ErrorCode.marshallingError, cause.message);
    }
    return true;
  }

  /** Continues with the reads in their order, for about `unitsMax`. */
  run(unitsMax: number): void {
    for (const end = this.units + unitsMax; !this.isComplete;) {
      if (this.#rest === null && this.#begun === this.#index.count) return this.#complete();
      if (this.units >= end) return;
      if (this.#rest === null) this.#beginNext();
      else if (this.#step(this.#rest, this.answer)) this.#rest = null;
    }
  }

  /** Completes the reads with one of `keys`. The request fails if that costs over `unitsMax`. */
  runAffected(keys: readonly number[], unitsMax: number): void {
    const end = this.units + unitsMax;
    const take = (read: number): void => {
      if (read >= this.#begun) this.#runEarly(read, end);
      else if (read === this.#begun - 1) {
        this.#finish(this.#rest, this.answer, end);
        this.#rest = null;
      }
    };
    for (const key of keys) if (!this.isComplete) this.#index.takeAll(key, take);
  }

  /**
   * Fails the request at a limit, with BADARGUMENTS. MARSHALLINGERROR would make ClickHouse end its
   * session.
   */
  refuse(problem: string): void {
    this.#fail(ErrorCode.badArguments, problem);
  }

  #fail(error: ErrorCode, problem: string | null): void {
    if (this.error !== ErrorCode.ok) return;
    this.error = error;
    this.problem = problem;
    this.isComplete = true;
    this.answer = new AnswerParts();
    this.#rest = this.#early = null;
    this.#earlyBytes = 0;
  }

  #complete(): void {
    if (this.#isMulti) writeMultiHeader(this.answer.writer, { type: -1, done: true, err: -1 });
    this.isComplete = true;
  }

  #beginNext(): void {
    const read = this.#begun++;
    const early = this.#early?.get(read);
    if (early === undefined) {
      this.#rest = this.#begin(read, this.answer);
      return;
    }
    this.#early?.delete(read);
    this.#earlyBytes -= early.length + earlyResultBytes;
    this.answer.append(early);
    this.#account(this.answer, early.writer.length, 1);
  }

  #runEarly(read: number, unitsEnd: number): void {
    if (!this.#mayContinue(unitsEnd)) return;
    const result = new AnswerParts();
    this.#finish(this.#begin(read, result), result, unitsEnd);
    if (this.isComplete) return;
    this.#early ??= new Map();
    this.#early.set(read, result);
    this.#earlyBytes += result.length + earlyResultBytes;
  }

  #finish(steps: Iterator<void> | null, result: AnswerParts, unitsEnd: number): void {
    if (steps === null) return;
    while (this.#mayContinue(unitsEnd)) if (this.#step(steps, result)) return;
  }

  #mayContinue(unitsEnd: number): boolean {
    if (this.units >= unitsEnd) this.refuse('too much of it changes while it is answered');
    return !this.isComplete;
  }

  /** Answers a read of one znode, or returns the steps of a list. */
  #begin(read: number, result: AnswerParts): Iterator<void> | null {
    const type = this.#index.typeOf(read);
    const reply = result.writer;
    if (type !== OpCode.exists && type !== OpCode.getData) return this.#list(read, type, reply);
    const start = reply.length;
    writeMultiHeader(reply, { type, done: false, err: ErrorCode.ok });
    const errorAt = reply.length - 4;
    const operation = type === OpCode.exists ? keeperExists : keeperGetData;
    const error = operation(this.state, this.connection, this.#index.readerAt(read), reply);
    reply.view.setInt32(errorAt, error);
    this.#account(result, reply.length - start, 1);
    return null;
  }

  *#list(read: number, type: OpCode, reply: JuteWriter): Iterator<void> {
    this.units += 2;
    const reader = this.#index.readerAt(read);
    const body = yield* type === OpCode.listRecursive
      ? listRecursive(this, reader, reply)
      : listChildren(this, type, reader, reply);
    const err = typeof body === 'number' ? body : ErrorCode.ok;
    const label = type === OpCode.filteredList ? OpCode.getChildren2 : type;
    if (this.#isMulti) writeMultiHeader(reply, { type: label, done: false, err });
    else if (err !== ErrorCode.ok) this.#fail(err, null);
    if (typeof body !== 'number') yield* body;
  }

  /** Returns whether the list has ended. */
  #step(steps: Iterator<void>, result: AnswerParts): boolean {
    const start = result.writer.length;
    const { done = false } = steps.next();
    this.#account(result, result.writer.length - start, childUnits);
    return done;
  }

  /** Counts a step that has written `bytes`, and checks the limits. */
  #account(result: AnswerParts, bytes: number, units: number): void {
    const { limits } = this.state;
    const { keeperReadBytesMax } = limits;
    this.units += units + bytes / unitBytes;
    result.cut(limits.keeperSliceUnits * unitBytes);
    if (this.listedZnodes > keeperLimits.listedZnodesMax) {
      this.refuse(`it lists more than ${keeperLimits.listedZnodesMax} znodes`);
    } else if (this.bytes > keeperReadBytesMax) {
      this.refuse(`it needs more than ${keeperReadBytesMax} bytes with its answer`);
    }
  }
}

/** Number of bytes that cost one unit, as for single reads. */
const unitBytes = 256;
/** Cost of visiting a child. */
const childUnits = 1 / 8;
/** Estimated memory for the objects of an early result, and for a znode of a recursive list. */
const earlyResultBytes = 512;
const idBytes = 8;
