import type { Outline } from './outline.ts';

/**
 * Applies a key to the row `cursor`, and returns the new row of the cursor, or undefined if the key
 * has no meaning. Home and End stop at the ends of each child list on their way.
 */
export function applyKey(
  outline: Outline,
  key: string,
  cursor: number,
  rowsPerView: number,
): number | undefined {
  const { path = '', parent = '/', stat } = outline.rowAt(cursor);
  const last = outline.rowCount() - 1;
  const rowsBelow = outline.rowCount(path) - 1;
  const parentIndex = outline.indexOf(parent) ?? 0;
  const step = { ArrowDown: 1, ArrowUp: -1, PageDown: rowsPerView, PageUp: -rowsPerView }[key];
  if (step !== undefined) return Math.max(0, Math.min(last, cursor + step));
  switch (key) {
    case 'Home':
      return parentIndex;
    case 'End': {
      const ends = [cursor + rowsBelow, parentIndex + outline.rowCount(parent) - 1];
      return ends.find((end) => end > cursor) ?? last;
    }
    case 'ArrowRight':
      if (path !== '' && stat?.numChildren !== 0) outline.expand(path);
      return rowsBelow > 0 ? cursor + 1 : cursor;
    case 'ArrowLeft':
      if (rowsBelow === 0) return parentIndex;
      outline.collapse(path);
      return cursor;
    default:
      return undefined;
  }
}
