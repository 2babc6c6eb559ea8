import type { ClientRequest } from '@meerkat/engine';
import { decodeUtf8, OpCode } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';

/** The paths that a request counts for. */
interface CountedPaths {
  /** `/a` for the znodes `/a` and `/a/b`; `/a` and `/a/b` for each znode below `/a/b`. */
  readonly subtrees: readonly string[];
  /** The path of the request, if the znode is below the first level. */
  readonly znode?: string;
}

/** Returns the paths that a request counts for. A multi counts for its first operation. */
export function countedPathsOf({ type, reader, start }: ClientRequest): CountedPaths {
  const { bytes, view, end } = reader;
  const isMulti = type === OpCode.multi || type === OpCode.multiRead;
  const pathStart = start + headerBytes + (isMulti ? multiHeaderBytes : 0) + 4;
  if (pathStart >= end || bytes[pathStart] !== slash || pathless.has(type)) return { subtrees: [] };
  const pathEnd = pathStart + view.getInt32(pathStart - 4);
  if (pathEnd <= pathStart || pathEnd > end) return { subtrees: [] };
  const subtrees: string[] = [];
  const searchEnd = Math.min(pathEnd, pathStart + adminLimits.subtreeBytesMax);
  for (let at = pathStart + 1; at < searchEnd && subtrees.length < 2; at++) {
    if (bytes[at] === slash) subtrees.push(decodeUtf8(bytes, pathStart, at));
  }
  if (searchEnd < pathEnd) return { subtrees };
  const znode = decodeUtf8(bytes, pathStart, pathEnd);
  return subtrees.length === 0 ? { subtrees: [znode] } : { subtrees, znode };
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
