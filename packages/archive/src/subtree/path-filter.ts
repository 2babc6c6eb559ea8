/** A set of any number of paths in a fixed memory. It may also claim to have other paths. */
export class PathFilter {
  readonly #bits = new Uint8Array(2 ** (indexBits - 3));

  add(path: string): void {
    const index = indexOf(path);
    this.#bits[index >>> 3] = (this.#bits[index >>> 3] as number) | (1 << (index & 7));
  }

  mayHave(path: string): boolean {
    const index = indexOf(path);
    return ((this.#bits[index >>> 3] as number) & (1 << (index & 7))) !== 0;
  }
}

/** 4 MB. With a million paths, 3 % of the others pass. */
const indexBits = 25;

/** FNV-1a, whose last characters reach the upper bits through one more multiplication. */
function indexOf(path: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < path.length; at++) hash = Math.imul(hash ^ path.charCodeAt(at), 0x01000193);
  return Math.imul(hash, 0x9e3779b1) >>> (32 - indexBits);
}
