import { utf8 } from '@meerkat/protocol';
import { continueHash } from '../tree/memory/path-index.ts';

/** A set of subtrees. A lookup takes the same time however many there are. */
export class Subtrees {
  /** The roots by their hashes. `/` is the empty path here. */
  readonly #roots = new Map<number, Uint8Array[]>();
  /** The paths above a root, by their hashes. */
  readonly #ancestors = new Map<number, Uint8Array[]>();
  #lengthMax = 0;

  constructor(paths: readonly string[]) {
    for (const path of paths) {
      const root = utf8(path === '/' ? '' : path);
      this.#lengthMax = Math.max(this.#lengthMax, root.length);
      let hash = 0;
      for (let at = 0; at < root.length; at++) {
        if (root[at] === slash) add(this.#ancestors, hash, root.subarray(0, at));
        hash = continueHash(hash, root, at, at + 1);
      }
      add(this.#roots, hash, root);
    }
  }

  /** Returns the length of the longest root at or above `bytes[start, end)`; -1 without one. */
  rootLength(bytes: Uint8Array, start: number, end: number): number {
    const last = Math.min(end, start + this.#lengthMax);
    let length = -1;
    let hash = 0;
    let hashed = start;
    for (let at = start; at <= last; at++) {
      if (at < end && bytes[at] !== slash) continue;
      hash = continueHash(hash, bytes, hashed, at);
      hashed = at;
      if (has(this.#roots, hash, bytes, start, at)) length = at - start;
    }
    return length;
  }

  /** Whether a root is below `bytes[start, end)`. */
  hasRootBelow(bytes: Uint8Array, start: number, end: number): boolean {
    const last = end - start === 1 && bytes[start] === slash ? start : end;
    if (last - start >= this.#lengthMax) return false;
    return has(this.#ancestors, continueHash(0, bytes, start, last), bytes, start, last);
  }
}

type PathsByHash = Map<number, Uint8Array[]>;

function add(paths: PathsByHash, hash: number, path: Uint8Array): void {
  if (has(paths, hash, path, 0, path.length)) return;
  paths.set(hash & hashMask, [...(paths.get(hash & hashMask) ?? []), path]);
}

function has(
  paths: PathsByHash,
  hash: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  const candidates = paths.get(hash & hashMask);
  if (candidates === undefined) return false;
  for (const path of candidates) {
    if (path.length !== end - start) continue;
    let at = 0;
    while (at < path.length && path[at] === bytes[start + at]) at++;
    if (at === path.length) return true;
  }
  return false;
}

const slash = 0x2f;
/** Keeps the keys small integers, which need no allocation. */
const hashMask = 2 ** 30 - 1;
