/**
 * Stores copies of small byte ranges consecutively in large arrays. With one array per copy, each
 * view that the engine creates would cost an allocation outside the heap.
 */
export class ByteArena {
  #block: Uint8Array = new Uint8Array(blockBytes);
  #used = 0;

  /** Copies `bytes[start, end)`. Nothing else uses the copy. */
  copy(bytes: Uint8Array, start = 0, end: number = bytes.length): Uint8Array {
    const length = end - start;
    // The `slice` of a `Buffer` would not copy.
    if (length > copyBytesMax) return new Uint8Array(bytes.subarray(start, end));
    if (this.#used + length > blockBytes) {
      this.#block = new Uint8Array(blockBytes);
      this.#used = 0;
    }
    const at = this.#used;
    this.#used = at + length;
    const copy = this.#block.subarray(at, this.#used);
    if (length > shortBytes) copy.set(bytes.subarray(start, end));
    else for (let i = 0; i < length; i++) copy[i] = bytes[start + i] as number;
    return copy;
  }
}

const blockBytes = 64 * 1024;
/** Longer copies get an array of their own. */
const copyBytesMax = 4096;
/** Up to here a loop is quicker than a call. */
const shortBytes = 64;
