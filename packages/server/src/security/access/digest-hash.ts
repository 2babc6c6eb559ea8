import { createHash, getHashes } from 'node:crypto';
import type { DigestHash } from '@meerkat/engine';

/**
 * Finds a hash function by its Java name (`MessageDigest.getInstance`), such as `SHA1`, `SHA-256`,
 * `SHA-512/256`, `SHA3-512` or `MD5`.
 *
 * @returns null when Node does not support it
 */
export function findDigestHash(javaName: string): DigestHash | null {
  const lower = javaName.toLowerCase().replace(/^sha$/, 'sha1').replace('/', '-');
  const name = lower.startsWith('sha3-') ? lower : lower.replace(/^sha-/, 'sha');
  if (!getHashes().includes(name)) return null;
  return (bytes) => createHash(name).update(bytes).digest();
}
