import { gunzipSync } from 'node:zlib';
import { readableData } from '@meerkat/api/text';
import {
  archiveLimits,
  diffValues,
  type Revision,
  type Value,
  type ValueDiff,
  valueText,
} from '@meerkat/archive';
import { utf8 } from '@meerkat/protocol';

/** A difference of binary data also has that of its readable parts, if it has any. */
export type DataDiff = ValueDiff & { readonly readable?: ValueDiff };

/** Compares the data before and after a change. Null without the old data, and for a new ACL. */
export function dataDiff({ change, before }: Revision, isFull = false): DataDiff | null {
  const from = change.type === 'create' ? null : before;
  if (from === undefined) return null;
  const to = 'data' in change ? change.data : null;
  const [older, newer] = [unpacked(from), unpacked(to)];
  const diff = diffValues(older, newer, isFull ? Infinity : undefined);
  if (diff.kind !== 'binary') return diff;
  const [olderText, newerText] = [older, newer].map(readableText);
  if (olderText === undefined || newerText === undefined) return diff;
  return { ...diff, readable: diffValues(utf8(olderText), utf8(newerText), Infinity) };
}

function readableText(value: Value): string | undefined {
  return valueText(value) ?? readableData(value ?? new Uint8Array())?.text;
}

/** Returns a line for each difference. */
export function diffTexts(diff: DataDiff): string[] {
  if (diff.kind === 'equal') return ['the same data'];
  if ('offset' in diff) {
    const sizes = `${diff.beforeBytes} -> ${diff.afterBytes} bytes`;
    const { readable } = diff;
    if (readable?.kind === 'equal') return [`${sizes}, binary; the readable part is the same`];
    if (readable !== undefined) return [`${sizes}, binary`, ...diffTexts(readable)];
    const rest =
      diff.kind === 'large' ? '--full compares them' : `first difference at ${diff.offset}`;
    return [`${sizes}, ${rest}`];
  }
  const texts =
    diff.kind === 'json'
      ? diff.keys.map(({ key, before, after }) => `${key}: ${before ?? none} -> ${after ?? none}`)
      : diff.lines.map(({ type, text }) => `${type === 'added' ? '+' : '-'} ${text}`);
  return texts.length > 0 ? texts : ['only the formatting differs'];
}

/** Decompresses a gzip value, as Curator writes them. Any other value stays as it is. */
export function unpacked(value: Value): Value {
  if (value?.[0] !== 0x1f || value[1] !== 0x8b) return value;
  try {
    return gunzipSync(value, { maxOutputLength: archiveLimits.unpackedValueBytesMax });
  } catch {
    return value;
  }
}

const none = '(absent)';
