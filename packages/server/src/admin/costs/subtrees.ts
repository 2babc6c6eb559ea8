import type { ClientRequest } from '@meerkat/engine';
import { decodeUtf8, OpCode } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';

/**
 * Returns the paths that a request counts for: its subtrees of the first two levels, and its own
 * znode. A multi counts for its first operation.
 */
export function subtreesOf({ type, reader, start }: ClientRequest): string[] {
  const { bytes, view, end } = reader;
  const isMulti = type === OpCode.multi || type === OpCode.multiRead;
  const pathStart = start + headerBytes + (isMulti ? multiHeaderBytes : 0) + 4;
  if (pathStart >= end || bytes[pathStart] !== slash || pathless.has(type)) return [];
  const pathEnd = pathStart + view.getInt32(pathStart - 4);
  if (pathEnd <= pathStart || pathEnd > end) return [];
  const subtrees: string[] = [];
  const searchEnd = Math.min(pathEnd, pathStart + adminLimits.subtreeBytesMax);
  for (let at = pathStart + 1; at < searchEnd && subtrees.length < 2; at++) {
    if (bytes[at] === slash) subtrees.push(decodeUtf8(bytes, pathStart, at));
  }
  return searchEnd === pathEnd ? [...subtrees, decodeUtf8(bytes, pathStart, pathEnd)] : subtrees;
}

const headerBytes = 8;
const multiHeaderBytes = 9;
const slash = 0x2f;
/** Their records begin with other fields, which may be secrets. */
const pathless: ReadonlySet<number> = new Set([
  OpCode.auth,
  OpCode.sasl,
  OpCode.reconfig,
  OpCode.setWatches,
  OpCode.setWatches2,
]);
