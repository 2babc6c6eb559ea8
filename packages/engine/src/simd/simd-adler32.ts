import { adler32ModuleHex } from './generated.ts';

/**
 * Computes Adler-32 with the vector instructions of WebAssembly (`adler32.wat`). The input is
 * copied to the module's memory in windows of 64 KB, which costs little if it is long.
 */
export class SimdAdler32 {
  readonly #exports: ModuleExports;
  readonly #window: Uint8Array;

  /** @throws Error when WebAssembly or its vector instructions are not available */
  constructor() {
    const digits = adler32ModuleHex.match(/\w\w/g) ?? [];
    const code = Uint8Array.from(digits, (pair) => Number.parseInt(pair, 16));
    this.#exports = new WebAssembly.Instance(new WebAssembly.Module(code)).exports;
    this.#window = new Uint8Array(this.#exports.memory.buffer);
  }

  /** Continues the checksum `seed` over `bytes[start, end)`. The result is unsigned. */
  sum(bytes: Uint8Array, start: number, end: number, seed: number): number {
    let checksum = seed;
    for (let at = start; at < end; at += this.#window.length) {
      checksum = this.#exports.sum(0, this.#load(bytes, at, end), checksum);
    }
    return checksum >>> 0;
  }

  /**
   * Fills in the checksums of the first log records in `bytes[start, end)`.
   *
   * @returns the end of the last record that fits into a window; `start` if none does
   */
  sumRecords(bytes: Uint8Array, start: number, end: number): number {
    const length = this.#exports.sumRecords(this.#load(bytes, start, end));
    bytes.set(this.#window.subarray(0, length), start);
    return start + length;
  }

  /**
   * Verifies the checksums of the first log records in `bytes[start, end)`, which may be damaged.
   *
   * @returns the start of the first record that is wrong or does not fit into a window
   */
  verifyRecords(bytes: Uint8Array, start: number, end: number): number {
    return start + this.#exports.verifyRecords(this.#load(bytes, start, end));
  }

  #load(bytes: Uint8Array, start: number, end: number): number {
    const length = Math.min(end - start, this.#window.length);
    this.#window.set(bytes.subarray(start, start + length));
    return length;
  }
}

/**
 * Returns the module for an input of this size; null if the caller has to use JavaScript, which
 * gives the same results. The module is compiled only after a megabyte of long inputs, so that an
 * idle server does not need the compiler's memory.
 */
export function simdFor(inputBytes: number): SimdAdler32 | null {
  if (inputBytes < inputBytesMin) return null;
  if (bytesUntilCompiled <= 0) return shared;
  bytesUntilCompiled -= inputBytes;
  if (bytesUntilCompiled > 0) return null;
  try {
    shared = new SimdAdler32();
  } catch {
    // An old processor, `node --jitless`, or a limit for the address space.
  }
  return shared;
}

const inputBytesMin = 512;
let bytesUntilCompiled = 1024 * 1024;
let shared: SimdAdler32 | null = null;

interface ModuleExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  sum(start: number, end: number, seed: number): number;
  sumRecords(end: number): number;
  verifyRecords(end: number): number;
}

declare const WebAssembly: {
  Module: new (code: Uint8Array) => object;
  Instance: new (module: object) => { exports: ModuleExports };
};
