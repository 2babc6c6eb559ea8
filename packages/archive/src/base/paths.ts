import { utf8 } from '@meerkat/protocol';

/**
 * Like `isInSubtree`, for the path at `bytes[start, start + length)`, without allocation.
 *
 * @param root a result of `encodeRoot`
 */
export function isEncodedInSubtree(
  bytes: Uint8Array,
  start: number,
  length: number,
  root: Uint8Array,
): boolean {
  if (length < root.length) return false;
  if (length > root.length && bytes[start + root.length] !== 0x2f) return false;
  for (let i = root.length - 1; i >= 0; i--) if (bytes[start + i] !== root[i]) return false;
  return true;
}

/** Encodes a path as in snapshots, where that of the root is empty. */
export function encodeRoot(root: string): Uint8Array {
  return utf8(root === '/' ? '' : root);
}
