// Operations on bytes that work without Node's `Buffer`.
import { decodeUtf8 } from '@meerkat/protocol';

/** Decodes UTF-8. Missing data is an empty text. */
export function textOf(bytes: Uint8Array | null | undefined): string {
  return bytes === null || bytes === undefined ? '' : decodeUtf8(bytes, 0, bytes.length);
}

/** The length of a text in UTF-8, bytes. */
export function byteLength(text: string): number {
  return nonAscii.test(text) ? new TextEncoder().encode(text).length : text.length;
}

/** Whether two arrays have the same content. */
export function isSameBytes(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}

/** Copies the parts into one new array. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

const nonAscii = /[\u0080-\uffff]/;
