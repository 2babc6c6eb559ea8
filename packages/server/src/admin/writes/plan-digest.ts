import { createHash } from 'node:crypto';
import { changedError } from './stopped-error.ts';

/** The digest of plans. */
export function hash(texts: Iterable<string>): string {
  const sum = createHash('sha256');
  for (const text of texts) sum.update(text);
  return sum.digest('base64url');
}

/** @throws ApiError BADVERSION if the request has the digest of another plan */
export function requireDigest(shown: string | undefined, digest: string): void {
  if (shown !== undefined && shown !== digest)
    throw changedError('The plan or its znodes have changed since the preview.');
}
