import { inputBytesMax } from './mutator.ts';

/** The current input of a worker, in shared memory: still readable after a crash or in a hang. */
export class SharedProgress {
  readonly memory: SharedArrayBuffer;
  /** The number of the input, and its length. */
  readonly #head: Int32Array;
  readonly #bytes: Uint8Array;

  constructor(memory = new SharedArrayBuffer(8 + inputBytesMax)) {
    this.memory = memory;
    this.#head = new Int32Array(memory, 0, 2);
    this.#bytes = new Uint8Array(memory, 8);
  }

  /** Number of inputs that have begun. */
  get inputs(): number {
    return Atomics.load(this.#head, 0);
  }

  /** A copy of the last input. */
  get input(): Buffer {
    return Buffer.from(this.#bytes.subarray(0, Atomics.load(this.#head, 1)));
  }

  begin(input: Buffer): void {
    this.#bytes.set(input);
    Atomics.store(this.#head, 1, input.length);
    Atomics.add(this.#head, 0, 1);
  }
}
