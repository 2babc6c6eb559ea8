import { checksumsModuleHex } from './generated.ts';

/**
 * Computes checksums with the vector instructions of WebAssembly (`checksums.wat`). The input is
 * copied to the module's memory in windows of 64 KB, which costs little if it is long.
 */
export class SimdChecksums {
  /** Has the result of `foldCrc`. */
  readonly view: DataView;
  readonly #exports: ModuleExports;
  readonly #window: Uint8Array;

  /** @throws Error when WebAssembly or its vector instructions are not available */
  constructor() {
    const digits = checksumsModuleHex.match(/\w\w/g) ?? [];
    const code = Uint8Array.from(digits, (pair) => Number.parseInt(pair, 16));
    this.#exports = new WebAssembly.Instance(new WebAssembly.Module(code)).exports;
    this.#window = new Uint8Array(this.#exports.memory.buffer);
    this.view = new DataView(this.#window.buffer);
  }

  /** Continues the Adler-32 `seed` over `bytes[start, end)`. The result is unsigned. */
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

  /**
   * Shortens `input[start, end)`, which has `foldBytesMin` to `foldBytesMax` bytes, to the first
   * bytes of `view`. They take the CRC-32 register 0 where the input takes `register`.
   *
   * @returns their number
   */
  foldCrc(register: number, input: DataView, start: number, end: number): number {
    const bytes = new Uint8Array(input.buffer, input.byteOffset + start, end - start);
    this.#window.set(bytes, foldOffset);
    return this.#exports.foldCrc(foldOffset + bytes.length, register);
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
export function simdFor(inputBytes: number): SimdChecksums | null {
  if (inputBytes < inputBytesMin) return null;
  if (bytesUntilCompiled <= 0) return shared;
  bytesUntilCompiled -= inputBytes;
  if (bytesUntilCompiled > 0) return null;
  try {
    shared = new SimdChecksums();
  } catch {
    // An old processor, `node --jitless`, or a limit for the address space.
  }
  return shared;
}

/** Below this length, the tables alone are as fast. */
export const foldBytesMin = 768;
export const foldBytesMax = 65_000;
const foldOffset = 304;
const inputBytesMin = 512;
let bytesUntilCompiled = 1024 * 1024;
let shared: SimdChecksums | null = null;

interface ModuleExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  sum(start: number, end: number, seed: number): number;
  sumRecords(end: number): number;
  verifyRecords(end: number): number;
  foldCrc(end: number, register: number): number;
}

declare const WebAssembly: {
  Module: new (code: Uint8Array) => object;
  Instance: new (module: object) => { exports: ModuleExports };
};
