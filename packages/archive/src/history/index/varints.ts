import { decodeUtf8, JuteError, type JuteReader, type JuteWriter, utf8 } from '@meerkat/protocol';

/** Writes a safe integer from 0 on, seven bits in a byte, the lowest first. */
export function writeVarint(writer: JuteWriter, value: number): void {
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) writer.writeByte(128 + (rest % 128));
  writer.writeByte(rest);
}

/** @throws JuteError */
export function readVarint(reader: JuteReader): number {
  let value = 0;
  for (let scale = 1; scale < Number.MAX_SAFE_INTEGER; scale *= 128) {
    const byte = reader.readByte();
    value += (byte & 127) * scale;
    if ((byte & 128) === 0) return value;
  }
  throw new JuteError('A varint is too long');
}

/** Writes the length of a list, and the differences between its ascending numbers. */
export function writeAscending(writer: JuteWriter, values: readonly number[]): void {
  writeVarint(writer, values.length);
  let previous = 0;
  for (const value of values) {
    writeVarint(writer, value - previous);
    previous = value;
  }
}

/** @throws JuteError */
export function readAscending(reader: JuteReader): number[] {
  let value = 0;
  return readList(reader, () => {
    value += readVarint(reader);
    return value;
  });
}

/** Reads a length, and as many items. */
export function readList<Item>(reader: JuteReader, readItem: () => Item): Item[] {
  const items: Item[] = [];
  for (let left = readVarint(reader); left > 0; left--) items.push(readItem());
  return items;
}

/** Writes the number of characters that a path shares with the previous one, and its rest. */
export function writeFrontCoded(writer: JuteWriter, path: string, previous: string): void {
  let shared = 0;
  while (shared < path.length && path[shared] === previous[shared]) shared++;
  const rest = utf8(path.slice(shared));
  writeVarint(writer, shared);
  writeVarint(writer, rest.length);
  writer.writeBytes(rest, 0, rest.length);
}

/** @throws JuteError */
export function readFrontCoded(reader: JuteReader, previous: string): string {
  const shared = previous.slice(0, readVarint(reader));
  const length = readVarint(reader);
  if (length > reader.remaining) throw new JuteError('A path is longer than its block');
  reader.position += length;
  return shared + decodeUtf8(reader.bytes, reader.position - length, reader.position);
}
