/**
 * Paths of requests, as ranges of bytes. Makes the few checks that ZooKeeper makes before it looks
 * up a path.
 */

import { JuteError, type JuteReader, pathDepthMax } from '@meerkat/protocol';
import { PathRange } from '../base/path-range.ts';
import { type NodeId, noNode, rootNode, type Tree } from '../tree/tree.ts';

/**
 * Skips a path and returns its position: in `range`, or in an object that the next call reuses.
 * Malformed UTF-8 is accepted: Java replaces it by U+FFFD, which no valid path contains.
 *
 * @throws JuteError when the path is null or incomplete
 */
export function readPath(reader: JuteReader, range: PathRange = shared): PathRange {
  readNullablePath(reader, range);
  if (isNull(range)) throw new JuteError('The path is null');
  return range;
}

/**
 * Like `readPath`, but accepts a null path: writes are decoded completely before any other error.
 */
export function readNullablePath(reader: JuteReader, range: PathRange = shared): PathRange {
  const length = reader.skipBuffer();
  range.end = length === -1 ? -1 : reader.position;
  range.start = range.end - Math.max(0, length);
  return range;
}

const shared = new PathRange();

/** Whether a path is null. */
export function isNull(range: PathRange): boolean {
  return range.end === -1;
}

/**
 * Returns the offset of the last slash; -1 when there is none, or when the path contains a NUL
 * (`validatePathForCreate`).
 */
export function lastSlash(bytes: Uint8Array, start: number, end: number): number {
  let slash = -1;
  for (let at = start; at < end; at++) {
    const byte = bytes[at];
    if (byte === 0x2f) slash = at;
    else if (byte === 0) return -1;
  }
  return slash;
}

/** Whether a path has more than `pathDepthMax` names. Each takes at least two bytes. */
export function isTooDeep(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start <= 2 * pathDepthMax) return false;
  let depth = 0;
  for (let at = start; at < end; at++) if (bytes[at] === 0x2f) depth++;
  return depth > pathDepthMax;
}

/** Returns the znode at a path. An invalid path has none, but the empty path is the root. */
export function findZnode(tree: Tree, bytes: Uint8Array, start: number, end: number): NodeId {
  if (start === end) return rootNode;
  return bytes[start] === 0x2f ? tree.znodes.find(bytes, start, end) : noNode;
}
