import type { JuteReader } from '@meerkat/protocol';

/**
 * Reads a name or a path that is kept with many others. `readString` builds short texts character
 * by character, and they take up to thirty times their length until their first use.
 */
export function readText(reader: JuteReader): string {
  const length = Math.max(0, reader.skipBuffer());
  const { bytes, position } = reader;
  const buffer = Buffer.isBuffer(bytes) ? bytes : bufferOf(bytes);
  return buffer.toString('utf8', position - length, position);
}

/** Returns a view of the same bytes. A reader of it makes `readText` faster. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
