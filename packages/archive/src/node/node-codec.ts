import { createHash, randomBytes } from 'node:crypto';
import { pipeline, type Transform } from 'node:stream';
import { constants, createGunzip, createGzip } from 'node:zlib';
import { backupLimits } from '../base/limits.ts';
import type { Chunks, Cipher, Codec } from '../store/ports.ts';

/** Returns the codec of Node.js. Its fastest level of gzip still packs logs several times. */
export function nodeCodec(cipher: Cipher | null): Codec {
  const chunkSize = backupLimits.chunkBytes;
  return {
    gzip: (content) => through(content, createGzip({ level: constants.Z_BEST_SPEED, chunkSize })),
    gunzip: (content) => through(content, createGunzip({ chunkSize })),
    sha256: () => createHash('sha256'),
    randomHex: (byteCount) => randomBytes(byteCount).toString('hex'),
    cipher,
  };
}

async function* through(content: Chunks, transform: Transform): AsyncGenerator<Uint8Array> {
  // A failure of the content destroys the transform, and its reader gets the error.
  yield* pipeline(content, transform, () => {});
}
