import { toHex } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';

/**
 * Returns a message of Protocol Buffers as JSON, with the numbers of its fields as keys; null
 * unless all bytes belong to fields. The encoding does not tell a string from an inner message, so
 * a line of text counts as a string. Fields of fixed size and other bytes are in hexadecimal.
 */
export function protobufJson(bytes: Uint8Array, depth = 0): string | null {
  const fields = new Map<bigint, string[]>();
  const reader = new FieldReader(bytes);
  while (!reader.isAtEnd) {
    const tag = reader.varint() ?? 0n;
    const number = tag >> 3n;
    if (number < 1 || number > apiLimits.protobufFieldNumberMax) return null;
    const value = valueJson(reader, Number(tag & 7n), depth);
    if (value === null) return null;
    const values = fields.get(number) ?? [];
    values.push(value);
    fields.set(number, values);
  }
  const members = [...fields].map(
    ([number, values]) => `"${number}":${values.length === 1 ? values[0] : `[${values.join()}]`}`,
  );
  return `{${members.join()}}`;
}

function valueJson(reader: FieldReader, wireType: number, depth: number): string | null {
  if (wireType === wireTypes.varint) return reader.varint()?.toString() ?? null;
  if (wireType === wireTypes.delimited) {
    const bytes = reader.bytes(Number(reader.varint() ?? -1));
    return bytes && delimitedJson(bytes, depth);
  }
  if (wireType !== wireTypes.fixed32 && wireType !== wireTypes.fixed64) return null;
  const bytes = reader.bytes(wireType === wireTypes.fixed32 ? 4 : 8);
  return bytes && `"0x${toHex(Uint8Array.from(bytes).reverse())}"`;
}

/** Turns malformed bytes into U+FFFD, by which `isText` knows them. */
export const lenientUtf8: TextDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

function delimitedJson(bytes: Uint8Array, depth: number): string {
  const text = lenientUtf8.decode(bytes);
  if (!/[\p{Cc}\uFFFD]/u.test(text)) return JSON.stringify(text);
  const message = depth < apiLimits.protobufDepthMax ? protobufJson(bytes, depth + 1) : null;
  return message ?? JSON.stringify(isText(text) ? text : `0x${toHex(bytes)}`);
}

/** Whether decoded bytes were UTF-8 without other control characters than those of lines. */
export function isText(decoded: string): boolean {
  return !/[^\P{Cc}\t\n\r]|\uFFFD/u.test(decoded);
}

const wireTypes = { varint: 0, fixed64: 1, delimited: 2, fixed32: 5 };

/** Each method returns null if the bytes end too early. */
class FieldReader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#bytes.length;
  }

  varint(): bigint | null {
    let value = 0n;
    for (let shift = 0n; shift < 64n && !this.isAtEnd; shift += 7n) {
      const byte = this.#bytes[this.#offset++] ?? 0;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asIntN(64, value);
    }
    return null;
  }

  bytes(length: number): Uint8Array | null {
    if (length < 0 || length > this.#bytes.length - this.#offset) return null;
    this.#offset += length;
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }
}
