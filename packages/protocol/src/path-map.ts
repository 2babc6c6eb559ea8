/**
 * A map and a set whose keys may be as long as paths. V8 hashes a string of over 16,383 characters
 * by its length alone, so a `Map` compares each such key with all others of that length.
 */

/** Like a `Map` by strings. An access takes time in proportion to the length of its key. */
export class PathMap<Value> implements ReadonlyMap<string, Value> {
  readonly #values = new Map<string | Piece, Value>();
  /** The long keys, as a tree of pieces that are short enough for a hash. */
  readonly #pieces: Piece = { key: '' };

  constructor(entries: Iterable<readonly [string, Value]> = []) {
    for (const [key, value] of entries) this.set(key, value);
  }

  get size(): number {
    return this.#values.size;
  }

  get(key: string): Value | undefined {
    return this.#values.size === 0 ? undefined : this.#values.get(this.#find(key));
  }

  has(key: string): boolean {
    // An empty map needs no hash of the key.
    return this.#values.size > 0 && this.#values.has(this.#find(key));
  }

  set(key: string, value: Value): this {
    this.#values.set(key.length <= hashedLengthMax ? key : this.#addPieces(key), value);
    return this;
  }

  delete(key: string): boolean {
    if (!this.#values.delete(this.#find(key))) return false;
    if (key.length > hashedLengthMax) this.#prune(this.#pieces, key, 0);
    return true;
  }

  clear(): void {
    this.#values.clear();
    this.#pieces.next?.clear();
  }

  *keys(): MapIterator<string> {
    for (const key of this.#values.keys()) yield typeof key === 'string' ? key : key.key;
  }

  values(): MapIterator<Value> {
    return this.#values.values();
  }

  *entries(): MapIterator<[string, Value]> {
    for (const [key, value] of this.#values) yield [typeof key === 'string' ? key : key.key, value];
  }

  [Symbol.iterator](): MapIterator<[string, Value]> {
    return this.entries();
  }

  forEach(visit: (value: Value, key: string, map: this) => void): void {
    for (const [key, value] of this) visit(value, key, this);
  }

  /** Returns what stands for a key in `#values`. The root of the pieces stands for no key. */
  #find(key: string): string | Piece {
    if (key.length <= hashedLengthMax) return key;
    let piece: Piece | undefined = this.#pieces;
    for (let at = 0; piece !== undefined && at < key.length; at += hashedLengthMax)
      piece = piece.next?.get(textAt(key, at));
    return piece ?? this.#pieces;
  }

  #addPieces(key: string): Piece {
    let piece = this.#pieces;
    for (let at = 0; at < key.length; at += hashedLengthMax) {
      piece.next ??= new Map();
      const text = textAt(key, at);
      const next = piece.next.get(text) ?? { key: key.slice(0, at + hashedLengthMax) };
      piece.next.set(text, next);
      piece = next;
    }
    return piece;
  }

  /** Removes the pieces of a deleted key that no other key needs. */
  #prune(parent: Piece, key: string, at: number): void {
    const text = textAt(key, at);
    const piece = parent.next?.get(text);
    if (piece === undefined) return;
    this.#prune(piece, key, at + hashedLengthMax);
    if (!piece.next?.size && !this.#values.has(piece)) parent.next?.delete(text);
  }
}

/** Like a `Set` of strings. An access takes time in proportion to the length of its key. */
export class PathSet implements Iterable<string> {
  readonly #map = new PathMap<true>();

  constructor(keys: Iterable<string> = []) {
    for (const key of keys) this.add(key);
  }

  get size(): number {
    return this.#map.size;
  }

  has(key: string): boolean {
    return this.#map.has(key);
  }

  add(key: string): this {
    this.#map.set(key, true);
    return this;
  }

  delete(key: string): boolean {
    return this.#map.delete(key);
  }

  clear(): void {
    this.#map.clear();
  }

  [Symbol.iterator](): MapIterator<string> {
    return this.#map.keys();
  }
}

/** A `PathSet` that its user does not change. A `Set` of strings is one too. */
export type ReadonlyPathSet = Pick<PathSet, 'size' | 'has'> & Iterable<string>;

interface Piece {
  /** The key that ends with this piece. */
  readonly key: string;
  next?: Map<string, Piece>;
}

function textAt(key: string, at: number): string {
  return key.slice(at, at + hashedLengthMax);
}

/** `String::kMaxHashCalcLength` of V8. */
const hashedLengthMax = 16_383;
