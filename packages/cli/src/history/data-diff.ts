import { gunzipSync } from 'node:zlib';
import {
  archiveLimits,
  diffValues,
  type Revision,
  type Value,
  type ValueDiff,
} from '@meerkat/archive';

/** Compares the data before and after a change. Null without the old data, and for a new ACL. */
export function dataDiff({ change, before }: Revision, isFull = false): ValueDiff | null {
  const from = change.type === 'create' ? null : before;
  if (from === undefined) return null;
  const to = 'data' in change ? change.data : null;
  return diffValues(unpacked(from), unpacked(to), isFull ? Infinity : undefined);
}

/** Returns a line for each difference. */
export function diffTexts(diff: ValueDiff): string[] {
  if (diff.kind === 'equal') return ['the same data'];
  if ('offset' in diff) {
    const rest =
      diff.kind === 'large' ? '--full compares them' : `first difference at ${diff.offset}`;
    return [`${diff.beforeBytes} -> ${diff.afterBytes} bytes, ${rest}`];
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
