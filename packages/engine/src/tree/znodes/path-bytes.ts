/** Properties of paths in UTF-8, without decoding them. */
import type { ZnodeChange } from './znode-change.ts';

/** Returns the offset of the last slash; less than `start` when there is none. */
export function lastSlash(bytes: Uint8Array, start: number, end: number): number {
  let at = end - 1;
  while (at >= start && bytes[at] !== slash) at--;
  return at;
}

/** Returns the number of UTF-16 units of UTF-8 text, like Java's `String.length`. */
export function charactersIn(bytes: Uint8Array, start: number, end: number): number {
  let count = end - start;
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    // Continuation bytes do not count; a character of four bytes has two units.
    if (byte > 0x7f && (byte & 0xc0) === 0x80) count--;
    if (byte >= 0xf0) count++;
  }
  return count;
}

/** Like `charactersIn`, and faster, for bytes of a change with data. */
export function charactersOf({ bytes, view }: ZnodeChange, start: number, end: number): number {
  return isAscii(view, start, end) ? end - start : charactersIn(bytes, start, end);
}

function isAscii(view: DataView, start: number, end: number): boolean {
  let bits = 0;
  let at = start;
  for (; at + 4 <= end; at += 4) bits |= view.getInt32(at, true);
  for (; at < end; at++) bits |= view.getUint8(at);
  return (bits & 0x8080_8080) === 0;
}

/** Whether `path`, which must be long enough, starts with `view[start, end)`. */
export function startsWith(path: DataView, view: DataView, start: number, end: number): boolean {
  let bits = 0;
  let at = start;
  for (; at + 4 <= end; at += 4) bits |= view.getInt32(at, true) ^ path.getInt32(at - start, true);
  for (; at < end; at++) bits |= view.getUint8(at) ^ path.getUint8(at - start);
  return bits === 0;
}

const slash = 0x2f;
