import { serverLimits } from '../../base/limits.ts';
import { adminLimits } from './limits.ts';

/**
 * The state and the heartbeat of the main thread, in memory that both threads share. Probes are
 * answered from it, also while the main thread is busy.
 */
export class SharedHealth {
  readonly memory: SharedArrayBuffer;
  readonly #cells: BigInt64Array;
  readonly #text: Buffer;
  /** The text that this thread has written last. */
  #written = '';

  /** @param memory that of the other thread. Default: new memory, in the state `recovering`. */
  constructor(
    memory: SharedArrayBuffer = new SharedArrayBuffer(cellBytes + adminLimits.waitTextBytesMax),
  ) {
    this.memory = memory;
    this.#cells = new BigInt64Array(memory, 0, cellBytes / 8);
    this.#text = Buffer.from(memory, cellBytes);
  }

  get state(): HealthState {
    return healthStates[this.#read(Cell.state)] ?? 'recovering';
  }

  /** Time since the last heartbeat, ms. */
  get silenceMs(): number {
    return processTimeMs() - this.#read(Cell.beatMs);
  }

  /** Bytes of snapshots and logs that the server has read. */
  get readBytes(): number {
    return this.#read(Cell.readBytes);
  }

  /**
   * The duration of an overdue sync of the log, or of an overdue call to the disk that blocks the
   * main thread, ms; 0 if there is neither.
   */
  get syncOverdueMs(): number {
    const sinceMs = this.#read(Cell.diskCallMs);
    const blockedMs = sinceMs === 0 ? 0 : processTimeMs() - sinceMs;
    const overdueMs = blockedMs >= serverLimits.syncOverdueMs ? blockedMs : 0;
    return Math.max(overdueMs, this.#read(Cell.syncOverdueMs));
  }

  set syncOverdueMs(ms: number) {
    Atomics.store(this.#cells, Cell.syncOverdueMs, BigInt(ms));
  }

  /** Records the start or the end of a call to the disk that blocks the main thread. */
  onDiskCall(isBlocked: boolean): void {
    Atomics.store(this.#cells, Cell.diskCallMs, BigInt(isBlocked ? processTimeMs() : 0));
  }

  /** Why the files of the voters keep the member from serving; empty when they do not. */
  get waitText(): string {
    const version = this.#read(Cell.textVersion);
    const text = this.#text.toString('utf8', 0, this.#read(Cell.textBytes));
    return version % 2 === 0 && version === this.#read(Cell.textVersion) ? text : '';
  }

  set waitText(text: string) {
    if (text === this.#written) return;
    this.#written = text;
    // The version is odd while the text changes.
    Atomics.add(this.#cells, Cell.textVersion, 1n);
    Atomics.store(this.#cells, Cell.textBytes, BigInt(this.#text.write(text)));
    Atomics.add(this.#cells, Cell.textVersion, 1n);
  }

  /** Records that the main thread runs, and its state. */
  beat(state: HealthState): void {
    Atomics.store(this.#cells, Cell.beatMs, BigInt(processTimeMs()));
    Atomics.store(this.#cells, Cell.state, BigInt(healthStates.indexOf(state)));
  }

  /** Records progress in reading a snapshot or a log, which also counts as a heartbeat. */
  onRead(bytes: number): void {
    Atomics.add(this.#cells, Cell.readBytes, BigInt(bytes));
    this.beat(this.state);
  }

  #read(cell: number): number {
    return Number(Atomics.load(this.#cells, cell));
  }
}

const healthStates = [
  'recovering',
  'standalone',
  'leader',
  'follower',
  'observer',
  'read-only',
  'looking',
  'synchronising',
  'stopping',
] as const;

/** The state of a server. It has the name of its role only while it serves clients. */
export type HealthState = (typeof healthStates)[number];

const Cell = {
  state: 0,
  beatMs: 1,
  readBytes: 2,
  textVersion: 3,
  textBytes: 4,
  syncOverdueMs: 5,
  diskCallMs: 6,
} as const;
const cellBytes = 8 * Object.keys(Cell).length;

/** A monotonic time that is the same in all threads. */
function processTimeMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}
