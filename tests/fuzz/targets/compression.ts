import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { compress } from 'snappyjs';
import { DiskError } from '#packages/engine/src/base/ports.ts';
import { decompressBlock, SnappyError } from '#packages/server/src/ports/snappy/snappy-block.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { InputFile } from '../input-file.ts';
import type { Target } from '../target.ts';

/** A compressed snapshot on a real disk: gzip if it begins like gzip, otherwise Snappy. */
export async function compressedFile(): Promise<Target> {
  const { openReadableFile } = await import('#packages/server/src/ports/readable-files.ts');
  const folder = join(repositoryRoot, 'packages/engine/src/storage/testdata/java-3.8.0');
  const file = new InputFile('snapshot');
  const buffer = Buffer.alloc(64 * 1024);
  return {
    seeds: ['0', '3f'].flatMap((zxid) => [
      readFileSync(join(folder, `gzip/version-2/snapshot.${zxid}.gz`)),
      readFileSync(join(folder, `snappy/version-2/snapshot.${zxid}.snappy`)),
    ]),
    refusals: [DiskError],
    // The reader allows Snappy blocks of 64 MB, and has a buffer for each form of a block.
    allocatedBytesMax: 150 * 1024 * 1024,
    run(input) {
      const isGzip = input[0] === 0x1f;
      const readable = openReadableFile(file.write(input), isGzip ? 'gzip' : 'snappy');
      const pieces: Buffer[] = [];
      try {
        while (pieces.at(-1)?.length !== 0) {
          pieces.push(Buffer.from(buffer.subarray(0, readable.read(buffer, 0, buffer.length))));
        }
      } finally {
        readable.close();
      }
      if (isGzip) assert.deepEqual(Buffer.concat(pieces), gunzipSync(input));
      return true;
    },
  };
}

/** One block of Snappy. */
export function snappyBlock(): Target {
  const plain = Buffer.alloc(1024);
  const again = Buffer.alloc(plain.length);
  const texts = ['a', 'ab'.repeat(50), '/zookeeper/quota /zookeeper/config /zookeeper/quota/a'];
  return {
    seeds: texts.map((text) => Buffer.from(compress(Buffer.from(text)))),
    refusals: [SnappyError],
    run(input) {
      const content = plain.subarray(0, decompressBlock(input, plain.fill(0)));
      // The result does not depend on what the buffer held, and survives another compression.
      for (const source of [input, compress(content)]) {
        assert.doesNotThrow(() => decompressBlock(source, again.fill(1)));
        assert.deepEqual(again.subarray(0, content.length), content);
      }
      return true;
    },
  };
}
