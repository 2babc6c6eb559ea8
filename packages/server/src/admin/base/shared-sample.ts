import { adminLimits } from './limits.ts';
import type { Sample } from './sample.ts';

/**
 * The newest sample, in memory that both threads share. The main thread overwrites it and never
 * waits. A version that is odd during a write lets the reader detect an incomplete copy.
 */
export class SharedSample {
  readonly memory: SharedArrayBuffer;
  readonly #cells: Int32Array;
  readonly #body: Buffer;
  #readVersion = 0;

  /** @param memory that of the other thread. Default: new memory without a sample. */
  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(adminLimits.sampleBytesMax)) {
    this.memory = memory;
    this.#cells = new Int32Array(memory, 0, Object.keys(Cell).length);
    this.#body = Buffer.from(memory, this.#cells.byteLength);
  }

  /** Replaces the sample. Returns false, and keeps the former one, if it does not fit. */
  write(sample: Sample): boolean {
    const text = JSON.stringify(sample);
    if (Buffer.byteLength(text) > this.#body.length) return false;
    Atomics.add(this.#cells, Cell.version, 1);
    Atomics.store(this.#cells, Cell.length, this.#body.write(text));
    Atomics.add(this.#cells, Cell.version, 1);
    return true;
  }

  /** Returns the sample; null if it was returned before, or is being written. */
  readNew(): Sample | null {
    const version = Atomics.load(this.#cells, Cell.version);
    if (version === this.#readVersion || version % 2 !== 0) return null;
    const copy = Buffer.from(this.#body.subarray(0, Atomics.load(this.#cells, Cell.length)));
    // Unlike a load, an addition cannot be reordered before the copy.
    if (Atomics.add(this.#cells, Cell.version, 0) !== version) return null;
    this.#readVersion = version;
    return JSON.parse(copy.toString()) as Sample;
  }
}

const Cell = { version: 0, length: 1 } as const;
