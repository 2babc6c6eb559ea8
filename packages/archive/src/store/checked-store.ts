import { decodeUtf8, utf8 } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { backupLimits } from '../base/limits.ts';
import { beginPhase } from '../base/phases.ts';
import { collect, concatenate, observed, startsWith } from './chunks.ts';
import { hasShape, type Shape } from './documents.ts';
import type { Chunks, Codec, ObjectStore } from './ports.ts';
import { DamagedObjectError } from './store-errors.ts';

/**
 * Packs and encrypts objects, and notices any changed byte when they are read. Objects whose keys
 * end with `.gz` are packed. The SHA-256 of a document is one of its fields, that of a small packed
 * object is the comment in its gzip header, and that of a stream is kept by the caller.
 *
 * Reads throw `DamagedObjectError`, and all methods `StoreError`.
 */
export class CheckedStore {
  readonly store: ObjectStore;
  readonly codec: Codec;

  constructor(store: ObjectStore, codec: Codec) {
    this.store = store;
    this.codec = codec;
  }

  /** Stores a JSON object. Returns whether the key now has this value. */
  async putDocument(key: string, value: object): Promise<boolean> {
    const text = this.#documentText(value);
    return (await this.put(key, utf8(text))) || (await this.#text(key)) === text;
  }

  /** Returns a JSON object. */
  async document<T>(key: string, shape: Shape<T>): Promise<T> {
    const text = await this.#text(key);
    try {
      const { checksum: _, ...value } = JSON.parse(text) as { checksum?: unknown };
      if (this.#documentText(value) !== text) throw new Error(wrongChecksum);
      if (!hasShape(value, shape)) throw new Error('its fields are not those of this version');
      return value;
    } catch (cause) {
      throw this.damage(key, cause instanceof SyntaxError ? 'it is not JSON' : cause);
    }
  }

  /** Stores a small object. Returns false if the key exists. */
  async put(key: string, bytes: Uint8Array): Promise<boolean> {
    if (!isPacked(key)) return this.store.putIfAbsent(key, this.#encrypted(key, [bytes]));
    const packed = await collect(this.codec.gzip([bytes]), backupLimits.objectBytesMax);
    const body = packed.subarray(gzipHeader.length);
    return this.store.putIfAbsent(key, this.#encrypted(key, [this.#header(body), body]));
  }

  /** Returns a small object. */
  async get(key: string): Promise<Uint8Array> {
    return this.#unpack(key, await this.#fetch(key));
  }

  /** Yields small objects in order, with their keys. Fetches several at a time. */
  async *getAll(keys: readonly string[]): AsyncGenerator<[string, Uint8Array]> {
    const ahead: Promise<Uint8Array>[] = [];
    const advance = beginPhase({ name: 'Reading the store', unit: 'object', total: keys.length });
    for (const [index, key] of keys.entries()) {
      const current = ahead.shift() ?? this.#fetch(key);
      for (const later of keys.slice(index + 1 + ahead.length, index + backupLimits.fetchesMax)) {
        const fetched = this.#fetch(later);
        // A failure is reported in its turn, if the caller reads that far.
        fetched.catch(() => {});
        ahead.push(fetched);
      }
      yield [key, await this.#unpack(key, await current)];
      advance(1);
    }
  }

  /** Stores an object of any size under a key that no other writer uses. */
  async putStream(key: string, content: Chunks): Promise<{ sizeBytes: number; sha256: string }> {
    const hash = this.codec.sha256();
    let sizeBytes = 0;
    const stored = this.#encrypted(key, isPacked(key) ? this.codec.gzip(content) : content);
    const measure = (chunk: Uint8Array): void => {
      hash.update(chunk);
      sizeBytes += chunk.length;
    };
    await this.store.putIfAbsent(key, observed(stored, measure));
    return { sizeBytes, sha256: hash.digest('hex') };
  }

  /** Yields an object of `putStream`. Damage may be reported only after the last chunk. */
  async *stream(
    key: string,
    sha256: string,
    onFetched?: (bytes: number) => void,
  ): AsyncGenerator<Uint8Array> {
    const hash = this.codec.sha256();
    const stored = observed(await this.#open(key), (chunk) => {
      hash.update(chunk);
      onFetched?.(chunk.length);
    });
    const packed = this.#decrypted(key, stored);
    try {
      yield* isPacked(key) ? this.codec.gunzip(packed) : packed;
    } catch (cause) {
      throw this.damage(key, cause);
    }
    if (hash.digest('hex') !== sha256) throw this.damage(key, wrongChecksum);
  }

  /** Returns the error for an object that cannot be decoded. Failures of the store are kept. */
  damage(key: string, cause: unknown): ArchiveError {
    if (cause instanceof ArchiveError) return cause;
    return new DamagedObjectError(this.store.address, key, cause);
  }

  /** Returns the SHA-256 of bytes, in hexadecimal. */
  sha256(bytes: Uint8Array): string {
    const hash = this.codec.sha256();
    hash.update(bytes);
    return hash.digest('hex');
  }

  async #fetch(key: string): Promise<Uint8Array> {
    return this.#collect(key, this.#decrypted(key, await this.#open(key)));
  }

  async #unpack(key: string, bytes: Uint8Array): Promise<Uint8Array> {
    if (!isPacked(key)) return bytes;
    const header = this.#header(bytes.subarray(commentedHeaderBytes));
    if (!startsWith(bytes, header)) throw this.damage(key, wrongChecksum);
    return this.#collect(key, this.codec.gunzip([bytes]));
  }

  async #open(key: string): Promise<Chunks> {
    const content = await this.store.get(key);
    if (content === null) throw this.damage(key, 'it is missing');
    return content;
  }

  #collect(key: string, content: Chunks): Promise<Uint8Array> {
    const { documentBytesMax, objectBytesMax } = backupLimits;
    return collect(content, key.endsWith('.json') ? documentBytesMax : objectBytesMax).catch(
      (cause: unknown) => {
        throw this.damage(key, cause);
      },
    );
  }

  async #text(key: string): Promise<string> {
    const bytes = await this.get(key);
    return decodeUtf8(bytes, 0, bytes.length);
  }

  #documentText(value: object): string {
    const checksum = this.sha256(utf8(JSON.stringify(value)));
    return `${JSON.stringify({ ...value, checksum }, null, 2)}\n`;
  }

  #header(body: Uint8Array): Uint8Array {
    return concatenate([gzipHeader, utf8(`${this.sha256(body)}\0`)]);
  }

  #encrypted(key: string, content: Chunks): Chunks {
    return this.codec.cipher?.encrypt(key, content) ?? content;
  }

  #decrypted(key: string, content: Chunks): Chunks {
    return this.codec.cipher?.decrypt(key, content) ?? content;
  }
}

/** RFC 1952: deflate, a comment follows, no time, unknown operating system. */
const gzipHeader = Uint8Array.of(0x1f, 0x8b, 8, 0x10, 0, 0, 0, 0, 0, 0xff);
const commentedHeaderBytes = gzipHeader.length + 64 + 1;

const wrongChecksum = 'its checksum is wrong';

function isPacked(key: string): boolean {
  return key.endsWith('.gz');
}
