import { DataInconsistencyError } from '../../base/errors.ts';
import { type Data, toBytes } from '../../operations/values.ts';

/*
 * The data of a znode of Curator's queues (`ItemSerializer.java`), integers in big-endian order:
 *
 *   00 01 00 01                      version
 *   01  <length, 4 bytes>  <bytes>   an item, repeated
 *   02                               the end
 */

const version = 0x00010001;
const itemMark = 1;
const endMark = 2;

/** Encodes the items of one znode. Null becomes an item without bytes. */
export function encodeItems(items: readonly Data[]): Uint8Array {
  const all = items.map((item) => toBytes(item) ?? new Uint8Array(0));
  const length = all.reduce((sum, { length }) => sum + 5 + length, 5);
  const bytes = new Uint8Array(length);
  const view = new DataView(bytes.buffer);
  view.setInt32(0, version);
  let at = 4;
  for (const item of all) {
    bytes[at] = itemMark;
    view.setInt32(at + 1, item.length);
    bytes.set(item, at + 5);
    at += 5 + item.length;
  }
  bytes[at] = endMark;
  return bytes;
}

/** Decodes the items of a znode. @throws DataInconsistencyError if the bytes have another format */
export function decodeItems(bytes: Uint8Array | null, path: string): Uint8Array[] {
  if (bytes === null || bytes.length < 5)
    throw corruptItems(path, bytes, `${bytes?.length ?? 0} bytes`);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getInt32(0) !== version) throw corruptItems(path, bytes, `version ${view.getInt32(0)}`);
  const items: Uint8Array[] = [];
  for (let at = 4; ;) {
    const mark = bytes[at];
    if (mark === endMark) return items;
    if (mark !== itemMark || at + 5 > bytes.length)
      throw corruptItems(path, bytes, `mark ${mark} at ${at}`);
    const length = view.getInt32(at + 1);
    if (length < 0 || at + 5 + length > bytes.length)
      throw corruptItems(path, bytes, `a length of ${length}`);
    items.push(bytes.slice(at + 5, at + 5 + length));
    at += 5 + length;
  }
}

function corruptItems(
  path: string,
  data: Uint8Array | null,
  value: string,
): DataInconsistencyError {
  const error = new DataInconsistencyError({
    path,
    message: `Cannot read the queue item ${path}: its data has ${value}`,
  });
  // A queue without locks has deleted the item. Not enumerable, so that no log prints it.
  return Object.defineProperty(error, 'data', { value: data });
}
