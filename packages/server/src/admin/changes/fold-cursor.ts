/**
 * The cursor of a list with folds: the position of the next page, and then the folds that reach
 * into that page. Each is `~<change>~<root in base64url>`; a tagged change has no root.
 */
import type { ListedFold } from '@meerkat/archive';
import { formatChangeId, parseChangeId } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';

/** Appends the folds that a page at a position has to leave out. */
export function cursorWith(position: string, zxid: number, folds: readonly ListedFold[]): string {
  let cursor = position;
  for (const { path, ...change } of folds) {
    if (change.firstZxid > zxid) continue;
    const entry = `~${formatChangeId(change)}~${Buffer.from(path ?? '').toString('base64url')}`;
    if (cursor.length + entry.length <= cursorLengthMax) cursor += entry;
  }
  return cursor;
}

/** Returns the position and the folds of a cursor. @throws ApiError BADARGUMENTS */
export function splitCursor(cursor: string | undefined): [string | undefined, ListedFold[]] {
  const [position, ...words] = cursor?.split('~') ?? [];
  const folds: ListedFold[] = [];
  for (let at = 0; at < words.length; at += 2) {
    const change = parseChangeId(words[at] ?? '');
    if (change === null)
      throw new ApiError('BADARGUMENTS', 'The cursor is invalid.', 'Send "next" as it is.');
    folds.push({
      ...change,
      path: Buffer.from(words[at + 1] ?? '', 'base64url').toString() || null,
    });
  }
  return [position, folds];
}

/** A cursor has to fit into a URL. The next page repeats the rest of a fold that does not fit. */
const cursorLengthMax = 4000;
