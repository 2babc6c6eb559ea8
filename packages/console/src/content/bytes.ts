import type { ZnodeData } from '@meerkat/api';
import { limits } from '../base/limits.ts';

/** The bytes of a znode's data. */
export function decode({ data, encoding }: ZnodeData): Uint8Array<ArrayBuffer> {
  if (encoding === 'utf8') return new TextEncoder().encode(data ?? '');
  return Uint8Array.from(atob(data ?? ''), (character) => character.charCodeAt(0));
}

/** The bytes as text. A byte order mark is written as an escape, since it breaks many parsers. */
export function visibleText(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true })
    .decode(bytes)
    .replaceAll('\ufeff', '\\ufeff');
}

/** The first bytes, 16 in a line, with offset and printable characters. */
export function hexDump(bytes: Uint8Array, bytesMax: number = limits.hexBytes): string {
  const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');
  const lines: string[] = [];
  for (let offset = 0; offset < Math.min(bytes.length, bytesMax); offset += 16) {
    const line = [...bytes.subarray(offset, offset + 16)];
    const numbers = line.map((byte) => hex(byte, 2)).join(' ');
    const characters = String.fromCharCode(...line).replace(/[^ -~]/g, '.');
    lines.push(`${hex(offset, 6)}  ${numbers.padEnd(47)}  ${characters}`);
  }
  return lines.join('\n');
}

/** Whether the bytes begin with the magic number of gzip. */
export function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/**
 * Unpacks gzip data to text. Returns undefined if it is damaged or larger than
 * `limits.unpackedBytes`.
 */
export async function gunzip(bytes: Uint8Array<ArrayBuffer>): Promise<string | undefined> {
  // Browsers unpack each piece completely, and a piece can grow a thousandfold.
  const pieceBytes = 1024;
  let offset = 0;
  const pieces = new ReadableStream<BufferSource>({
    pull(controller) {
      controller.enqueue(bytes.subarray(offset, offset + pieceBytes));
      offset += pieceBytes;
      if (offset >= bytes.length) controller.close();
    },
  });
  let size = 0;
  const bounded = new TransformStream<Uint8Array, Uint8Array>({
    transform(piece, controller) {
      size += piece.length;
      if (size > limits.unpackedBytes) controller.error(new RangeError());
      else controller.enqueue(piece);
    },
  });
  const unpacked = pieces.pipeThrough(new DecompressionStream('gzip')).pipeThrough(bounded);
  return new Response(unpacked).text().catch(() => undefined);
}
