import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import {
  type Chunks,
  type Codec,
  collect,
  type Line,
  type ObjectStore,
  type Repository,
} from '@meerkat/archive';
import type { Random } from '@meerkat/engine';

/** A store that answers at once and never fails. */
export class MemoryStore implements ObjectStore {
  readonly address = 'store';
  readonly objects: Map<string, Uint8Array> = new Map();
  /** Called when an object has appeared. */
  onStored: (key: string, bytes: Uint8Array) => void = () => {};

  /** The size of all objects. */
  get sizeBytes(): number {
    return [...this.objects.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** `putIfAbsent` as one step. */
  add(key: string, bytes: Uint8Array): boolean {
    if (this.objects.has(key)) return false;
    this.objects.set(key, bytes);
    this.onStored(key, bytes);
    return true;
  }

  async putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    return this.add(key, await collect(content, Infinity));
  }

  async get(key: string): Promise<Chunks | null> {
    const bytes = this.objects.get(key);
    return bytes === undefined ? null : [bytes];
  }

  async *list(prefix: string, afterKey = ''): AsyncGenerator<string> {
    yield* [...this.objects.keys()]
      .filter((key) => key.startsWith(prefix) && key > afterKey)
      .sort();
  }

  async remove(key: string): Promise<void> {
    this.objects.delete(key);
  }
}

/**
 * Returns a deterministic codec. It uses no threads, and no compression, whose output depends on
 * the version of zlib.
 */
export function simulatedCodec(random: Random): Codec {
  const randomDigit = () => random.below(16).toString(16);
  return {
    async *gzip(content) {
      yield gzipSync(await collect(content, Infinity), { level: 0 });
    },
    async *gunzip(content) {
      yield gunzipSync(await collect(content, Infinity));
    },
    sha256: () => createHash('sha256'),
    randomHex: (byteCount) => Array.from({ length: 2 * byteCount }, randomDigit).join(''),
    cipher: null,
  };
}

/** Begins the first line of a repository, without recorded members. */
export function beginFirstLine(repository: Repository, createdMs = 0): Promise<Line> {
  const origin = { reason: 'init', name: null, ensembleName: null, members: [] } as const;
  return repository.beginLine({ ...origin, createdMs });
}
