/**
 * Whether `expression` is `address` or `address/bits`, IPv4 or IPv6
 * (`IPAuthenticationProvider.isValid`, ZOOKEEPER-4240).
 */
export function isValidAddressExpression(expression: string): boolean {
  return parseExpression(expression) !== null;
}

/** Whether a client at `address` matches `expression`. A malformed expression matches no client. */
export function addressMatches(address: string, expression: string): boolean {
  return addressMatcher(expression)(parseAddress(address) ?? []);
}

/** Like `addressMatches`, for many results of `parseAddress`. */
export function addressMatcher(expression: string): (address: readonly number[]) => boolean {
  const wanted = parseExpression(expression);
  return (own) => own.length === wanted?.bytes.length && samePrefix(own, wanted.bytes, wanted.bits);
}

/** Room for an IPv6 address, its zone and the bits. Stored entries are parsed for each client. */
const expressionCharactersMax = 128;

function parseExpression(expression: string): { bytes: readonly number[]; bits: number } | null {
  if (expression.length > expressionCharactersMax) return null;
  const [address = '', bitsText, rest] = expression.split('/');
  const bytes = parseAddress(address);
  if (bytes === null || rest !== undefined) return null;
  if (bitsText === undefined) return { bytes, bits: bytes.length * 8 };
  const bits = Number(bitsText);
  return /^\+?\d+$/.test(bitsText) && bits <= bytes.length * 8 ? { bytes, bits } : null;
}

function samePrefix(a: readonly number[], b: readonly number[], bits: number): boolean {
  for (let i = 0; i < a.length && i * 8 < bits; i++) {
    const mask = bits - i * 8 >= 8 ? 0xff : (0xff << (8 - (bits - i * 8))) & 0xff;
    if ((((a[i] as number) ^ (b[i] as number)) & mask) !== 0) return false;
  }
  return true;
}

/** Returns the bytes of an address; null if it is malformed. */
export function parseAddress(text: string): readonly number[] | null {
  return text.includes(':') ? parseIpv6(text) : parseIpv4(text);
}

function parseIpv4(text: string): readonly number[] | null {
  const parts = text.split('.');
  if (parts.length !== 4) return null;
  const bytes = parts.map((part) => (/^\d{1,3}$/.test(part) ? Number(part) : 256));
  return bytes.every((byte) => byte <= 255) ? bytes : null;
}

function parseIpv6(text: string): readonly number[] | null {
  const withoutZone = text.split('%')[0] ?? text;
  const halves = withoutZone.split('::');
  if (halves.length > 2) return null;
  const head = parseGroups(halves[0] ?? '');
  const tail = halves.length === 2 ? parseGroups(halves[1] ?? '') : [];
  if (head === null || tail === null) return null;
  const missing = 16 - head.length - tail.length;
  if (halves.length === 2 ? missing < 2 : missing !== 0) return null;
  const bytes = [...head, ...new Array<number>(missing).fill(0), ...tail];
  // An IPv4 client of a dual-stack socket has an IPv4-mapped address.
  const mapped =
    bytes.slice(0, 10).every((byte) => byte === 0) && bytes[10] === 255 && bytes[11] === 255;
  return mapped ? bytes.slice(12) : bytes;
}

function parseGroups(text: string): number[] | null {
  if (text === '') return [];
  const bytes: number[] = [];
  const groups = text.split(':');
  for (const [i, group] of groups.entries()) {
    if (group.includes('.')) {
      const ipv4 = i === groups.length - 1 ? parseIpv4(group) : null;
      if (ipv4 === null) return null;
      bytes.push(...ipv4);
    } else if (/^[0-9a-fA-F]{1,4}$/.test(group)) {
      const value = Number.parseInt(group, 16);
      bytes.push(value >> 8, value & 0xff);
    } else {
      return null;
    }
  }
  return bytes;
}
