import { createHash, hash as hashOnce } from 'node:crypto';
import type { Digests } from '@meerkat/subtree';
import { changedError } from './stopped-error.ts';

/** The digest of plans. */
export function hash(texts: Iterable<string>): string {
  const sum = createHash('sha256');
  for (const text of texts) sum.update(text);
  return sum.digest('base64url');
}

/**
 * The digests of a series. The unordered one adds up the hashes of its texts. Collisions of sums
 * are easier to find than those of their hash, so that has 512 bits.
 */
export const digests: Digests = {
  hash,
  newSum() {
    let sum = 0n;
    return {
      add(text) {
        sum += BigInt(`0x${hashOnce('sha512', text)}`);
      },
      digest: () => hash([sum.toString(16)]),
    };
  },
};

/** @throws ApiError BADVERSION if the request has the digest of another plan */
export function requireDigest(shown: string | undefined, digest: string): void {
  if (shown !== undefined && shown !== digest)
    throw changedError('The plan or its znodes have changed since the preview.');
}
