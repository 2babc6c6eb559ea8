/**
 * Structure in inputs. Most changes to a format with lengths or checksums fail its first check. So
 * some targets take the contents only, with a separator between them, and add the rest themselves.
 */
import assert from 'node:assert/strict';

/** Separates the parts of an input. */
export const separator = '\xfe~~\xfe';

/** Makes one input of several parts. Texts are in Latin-1. */
export function joinParts(parts: readonly (Uint8Array | string)[]): Buffer {
  const texts = parts.map((part) =>
    typeof part === 'string' ? part : Buffer.from(part).toString('latin1'),
  );
  return Buffer.from(texts.join(separator), 'latin1');
}

/** Returns copies of the parts of an input, at least one. */
export function splitParts(input: Buffer): [Buffer, ...Buffer[]] {
  const texts = input.toString('latin1').split(separator);
  return texts.map((text) => Buffer.from(text, 'latin1')) as [Buffer, ...Buffer[]];
}

/** Puts the length in front of a body. */
export function framed(body: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(4 + body.length);
  frame.writeInt32BE(body.length);
  frame.set(body, 4);
  return frame;
}

/** Reads a stream at once and in small pieces, and checks that the results are equal. */
export function readWholeAndInPieces<T>(input: Buffer, read: (pieces: Buffer[]) => T): T {
  const pieceBytes = 1 + (input.length % 7) + (input.length >> 4);
  const pieces: Buffer[] = [];
  for (let at = 0; at < input.length; at += pieceBytes) {
    pieces.push(input.subarray(at, at + pieceBytes));
  }
  const result = read([input]);
  assert.deepEqual(read(pieces), result);
  return result;
}
