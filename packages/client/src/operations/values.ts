import { badArgument } from '../base/arguments.ts';
import { isBytes } from '../base/bytes.ts';

/** Data to store: bytes, text (stored as UTF-8), or null (for ZooKeeper not the same as empty). */
export type Data = Uint8Array | string | null;

/** Converts data to bytes. */
export function toBytes(data: Data): Uint8Array | null {
  return typeof data === 'string' ? encoder.encode(data) : data;
}

/** Converts bytes to text, and null to ''. */
export function toText(data: Uint8Array | null): string {
  return data === null ? '' : decoder.decode(data);
}

/** True if both have the same bytes, or both are null. */
export function isEqual(one: Uint8Array | null, two: Uint8Array | null): boolean {
  if (one === null || two === null) return one === two;
  return one.length === two.length && one.every((byte, index) => byte === two[index]);
}

/** @throws BadArgumentsError when the data is neither bytes, text nor null */
export function validateData(data: Data, action: string, path: string): void {
  if (data === null || isBytes(data) || typeof data === 'string') return;
  const expected = 'a Uint8Array, a string or null';
  throw badArgument(`${action} ${path}`, 'the type of the data', typeof data, expected, path);
}

/** @throws BadArgumentsError when the version is not a 32-bit whole number */
export function validateVersion(version: number, action: string, path: string): void {
  if (Number.isInteger(version) && version >= -0x80000000 && version <= 0x7fffffff) return;
  const expected = 'a whole number of 32 bits, or -1 for any version';
  throw badArgument(`${action} ${path}`, 'version', version, expected, path);
}

/** Matches every version. */
export const anyVersion = -1;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** @throws BadArgumentsError unless `raiseTo` is undefined, or fits a version or counter */
export function validateRaise(raiseTo: number | undefined, action: string, path: string): void {
  if (raiseTo === undefined || (Number.isInteger(raiseTo) && raiseTo >= 0 && raiseTo < 2 ** 31))
    return;
  throw badArgument(
    `${action} ${path}`,
    'raiseTo',
    raiseTo,
    'a whole number from 0 to 2147483647',
    path,
  );
}
