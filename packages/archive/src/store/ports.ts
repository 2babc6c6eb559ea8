/**
 * A folder or a bucket. Keys are ASCII, with `/` between their parts. An object appears whole or
 * not at all, never changes, and is durable when its put has succeeded.
 *
 * All methods throw `StoreError` when the store fails. A failed put may still take effect later.
 */
export interface ObjectStore {
  /** The folder or URL, for messages. */
  readonly address: string;
  /** Stores an object. Returns false if the key exists, possibly from a repetition of this put. */
  putIfAbsent(key: string, content: Chunks): Promise<boolean>;
  /** Returns the content, which the caller has to iterate; null if the key does not exist. */
  get(key: string): Promise<Chunks | null>;
  /** Yields the keys that start with `prefix` and sort after `afterKey`, in order. */
  list(prefix: string, afterKey?: string): AsyncIterable<string>;
  /** Removes an object if it exists. */
  remove(key: string): Promise<void>;
  /**
   * Lets `putIfAbsent` work on a service without conditions: it looks for the key, and then writes.
   * Of two puts of one key at the same moment, both may succeed.
   */
  allowOverwriting?(): void;
}

/** Content of any size, in parts. A part does not change while the content is in use. */
export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** The compression and cryptography of the platform. */
export interface Codec {
  /** The output has the shortest gzip header, of ten bytes. */
  gzip(content: Chunks): Chunks;
  /** Fails when the input is no complete gzip stream. */
  gunzip(content: Chunks): Chunks;
  sha256(): Hash;
  /** Returns random bytes as hexadecimal digits. */
  randomHex(byteCount: number): string;
  /** Null without a key. */
  readonly cipher: Cipher | null;
}

/** A hash that is being computed. */
export interface Hash {
  update(bytes: Uint8Array): unknown;
  digest(encoding: 'hex'): string;
}

/** Authenticated encryption. An object can be decrypted only under the name that it was given. */
export interface Cipher {
  /** Identifies the secret key without revealing it. */
  readonly keyCheck: string;
  encrypt(name: string, content: Chunks): Chunks;
  /** Fails after the last chunk when the content is not authentic. */
  decrypt(name: string, content: Chunks): Chunks;
}
