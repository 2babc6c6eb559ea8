import { toHex } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import { isText, lenientUtf8, protobufJson } from './protobuf.ts';

/** The part of binary data that a person can read. The bytes cannot be restored from it. */
export interface ReadableData {
  /** `protobuf` is JSON, `strings` has a line for each piece of text, `hex` is one number. */
  readonly form: 'protobuf' | 'strings' | 'hex';
  readonly text: string;
}

/** Makes binary data readable without its schema; null if it is too large or has little text. */
export function readableData(data: Uint8Array): ReadableData | null {
  if (data.length > apiLimits.readableBytesMax) return null;
  const bytes = withoutHbaseHeader(data);
  const decoded = lenientUtf8.decode(bytes);
  const isMarked = decoded.startsWith(hbaseProtobufMark);
  if (!isMarked && isText(decoded)) return { form: 'strings', text: decoded };
  const json = protobufJson(isMarked ? bytes.subarray(hbaseProtobufMark.length) : bytes);
  if (json !== null) return { form: 'protobuf', text: json };
  if (bytes.length <= numberBytesMax) return { form: 'hex', text: `0x${toHex(bytes)}` };
  const text = decoded.match(/[^\p{C}\uFFFD]{4,}/gu)?.join('\n') ?? '';
  // In random bytes, about one in twenty is part of such a piece.
  return text.length >= bytes.length / 4 ? { form: 'strings', text } : null;
}

/** HBase begins a value with 0xff and the id of its writer, after the length of that id. */
function withoutHbaseHeader(data: Uint8Array): Uint8Array {
  const idOffset = 5;
  if (data[0] !== 0xff || data.length < idOffset) return data;
  const idBytes = new DataView(data.buffer, data.byteOffset).getUint32(1);
  return idBytes > 0 && idOffset + idBytes < data.length ? data.subarray(idOffset + idBytes) : data;
}

const hbaseProtobufMark = 'PBUF';
/** The size of a Java `long`, as in Curator's counters. */
const numberBytesMax = 8;
