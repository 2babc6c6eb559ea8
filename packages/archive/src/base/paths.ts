import { utf8 } from '@meerkat/protocol';

/** Whether `path` is `root` or one of its descendants. */
export function isInSubtree(path: string, root: string): boolean {
  return root === '/' || (path.startsWith(root) && (path[root.length] ?? '/') === '/');
}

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

/** Returns the path of the parent. The root is its own parent. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Returns the path of a child. */
export function childOf(parent: string, name: string): string {
  return `${parent === '/' ? '' : parent}/${name}`;
}

/** Returns the number of names in a path: 0 for the root. */
export function depthOf(path: string): number {
  return path === '/' ? 0 : path.split('/').length - 1;
}
