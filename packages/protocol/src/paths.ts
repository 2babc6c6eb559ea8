import { utf8, utf8SequenceBytes } from './jute/utf8.ts';

/**
 * Reasons for which a path is invalid (`PathUtils.java`). The error code of all is BADARGUMENTS.
 */
export const PathFault = {
  none: 0,
  empty: 1,
  noLeadingSlash: 2,
  trailingSlash: 3,
  nullCharacter: 4,
  emptyName: 5,
  relativeName: 6,
  invalidCharacter: 7,
} as const;

/** One of the faults. */
export type PathFault = (typeof PathFault)[keyof typeof PathFault];

/**
 * Validates a path, `bytes[start, end)`, with the rules that ZooKeeper applies to the decoded
 * string. Malformed UTF-8 is an invalid character, since Java decodes it to U+FFFD.
 *
 * @returns 0 when the path is valid, otherwise a fault and its offset: see `pathFaultOf` and
 * `pathFaultOffsetOf`. Like ZooKeeper, it checks both ends of the path first
 */
export function checkPath(bytes: Uint8Array, start: number, end: number): number {
  if (end === start) return faultAt(PathFault.empty, 0);
  if (bytes[start] !== slash) return faultAt(PathFault.noLeadingSlash, 0);
  if (end - start === 1) return 0;
  if (bytes[end - 1] === slash) return faultAt(PathFault.trailingSlash, end - 1 - start);
  let nameStart = start + 1;
  for (let at = nameStart; at < end;) {
    const byte = bytes[at] as number;
    const kind = kinds[byte] as number;
    if (kind === 0) {
      at++;
    } else if (kind === slashKind) {
      const result = nameFault(bytes, start, nameStart, at);
      if (result !== 0) return result;
      at++;
      nameStart = at;
    } else if (kind === controlKind) {
      return faultAt(byte === 0 ? PathFault.nullCharacter : PathFault.invalidCharacter, at - start);
    } else {
      const length = utf8SequenceBytes(bytes, at, end);
      if (length === 0 || isInvalid(bytes, at, length)) {
        return faultAt(PathFault.invalidCharacter, at - start);
      }
      at += length;
    }
  }
  return nameFault(bytes, start, nameStart, end);
}

/** The fault in a result of `checkPath`. */
export function pathFaultOf(result: number): PathFault {
  return (result % faultKinds) as PathFault;
}

/** The offset of the fault in a result of `checkPath`, in bytes from the start of the path. */
export function pathFaultOffsetOf(result: number): number {
  return Math.floor(result / faultKinds);
}

/**
 * Whether a path is `/`, `/zookeeper`, `/zookeeper/quota` or `/zookeeper/config`, which cannot be
 * deleted (`DataTree.isSpecialPath`).
 */
export function isSpecialPath(bytes: Uint8Array, start: number, end: number): boolean {
  for (const special of specialPaths) {
    if (special.length === end - start && isEqual(special, bytes, start)) return true;
  }
  return false;
}

/** The length of the longest suffix of a sequential znode, `-2147483648`. */
export const sequentialSuffixBytesMax = 11;

/**
 * Writes the number of a sequential znode like Java's `%010d`: ten digits, or a minus sign and nine
 * digits.
 *
 * @param number the parent's counter, a 32-bit integer that becomes negative after 2^31 children
 * @returns the end of the suffix. `target` must have room for `sequentialSuffixBytesMax`
 */
export function writeSequentialSuffix(number: number, target: Uint8Array, at: number): number {
  let rest = Math.abs(number);
  const digits = number < 0 && rest < 1e9 ? 9 : 10;
  const start = number < 0 ? at + 1 : at;
  if (number < 0) target[at] = minus;
  for (let i = start + digits - 1; i >= start; i--) {
    target[i] = zero + (rest % 10);
    rest = Math.floor(rest / 10);
  }
  return start + digits;
}

const slash = 0x2f;
const dot = 0x2e;
const minus = 0x2d;
const zero = 0x30;
const faultKinds = 16;

const specialPaths: readonly Uint8Array[] = [
  '/',
  '/zookeeper',
  '/zookeeper/quota',
  '/zookeeper/config',
].map(utf8);

/** Classifies each byte of a path as one of the kinds below; 0 for ordinary characters. */
const kinds = new Uint8Array(256);
const slashKind = 1;
const controlKind = 2;
const multiByteKind = 3;
kinds.fill(controlKind, 0, 0x20);
kinds[0x7f] = controlKind;
kinds.fill(multiByteKind, 0x80);
kinds[slash] = slashKind;

function isEqual(path: Uint8Array, bytes: Uint8Array, start: number): boolean {
  for (let i = 0; i < path.length; i++) {
    if (path[i] !== bytes[start + i]) return false;
  }
  return true;
}

/** Encodes a result of `checkPath`. */
export function faultAt(fault: PathFault, offset: number): number {
  return offset * faultKinds + fault;
}

function nameFault(bytes: Uint8Array, start: number, nameStart: number, at: number): number {
  const length = at - nameStart;
  if (length === 0) return faultAt(PathFault.emptyName, at - start);
  if (length > 2 || bytes[nameStart] !== dot || bytes[at - 1] !== dot) return 0;
  return faultAt(PathFault.relativeName, at - 1 - start);
}

/** Whether a well-formed sequence of 2 to 4 bytes is a character that is not allowed in paths. */
function isInvalid(bytes: Uint8Array, at: number, length: number): boolean {
  // Characters above U+FFFF are surrogate pairs in Java, which are invalid.
  if (length === 4) return true;
  const lead = bytes[at] as number;
  const second = bytes[at + 1] as number;
  if (length === 2) return lead === 0xc2 && second <= 0x9f;
  const unit = ((lead & 0x0f) << 12) | ((second & 0x3f) << 6) | ((bytes[at + 2] as number) & 0x3f);
  return (unit >= 0xd800 && unit <= 0xf8ff) || unit >= 0xfff0;
}

/** Number of names in the path of a new znode. Not in ZooKeeper. */
export const pathDepthMax = 10_000;
