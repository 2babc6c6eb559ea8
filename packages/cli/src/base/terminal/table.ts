import { printable, widthOf } from './printable.ts';
import { type Style, styleOf, type Tone } from './style.ts';

/** The text of a cell, optionally with a tone. Null is an unknown value, shown as `-`. */
export type Cell = string | null | readonly [text: string, tone: Tone];

/** A column of a table. */
export interface Column<Row> {
  readonly title: string;
  /** Whether it is aligned to the right. */
  readonly isNumber?: boolean;
  /** Whether it can be left out in a narrow terminal. The last one is left out first. */
  readonly isOptional?: boolean;
  cell(row: Row): Cell;
}

/** The properties of the place at which text is shown. */
export interface Display {
  readonly style: Style;
  /** The width of the terminal; undefined for a pipe or a file. */
  readonly columns?: number | undefined;
}

/**
 * Returns a line with the titles and one for each row; none without rows. Cells are made printable.
 * They are never cut, because ids and paths are copied from them.
 */
export function tableLines<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  { style, columns: widthMax = Number.POSITIVE_INFINITY }: Display,
): string[] {
  if (rows.length === 0) return [];
  const shown = columns.map((column) => {
    const cells = [[column.title, 'dim'] as const, ...rows.map((row) => column.cell(row))].map(
      (cell) => measure(cell ?? ['-', 'dim'], style),
    );
    return { ...column, cells, width: cells.reduce((max, { width }) => Math.max(max, width), 0) };
  });
  while (shown.reduce((sum, { width }) => sum + width + gap.length, -gap.length) > widthMax) {
    const optional = shown.findLastIndex(({ isOptional }) => isOptional === true);
    if (optional === -1) break;
    shown.splice(optional, 1);
  }
  const padded = shown.map(({ cells, width, isNumber }) =>
    cells.map((cell) => {
      const padding = ' '.repeat(width - cell.width);
      return isNumber === true ? padding + cell.text : cell.text + padding;
    }),
  );
  return Array.from({ length: rows.length + 1 }, (_, line) =>
    padded
      .map((cells) => cells[line])
      .join(gap)
      .trimEnd(),
  );
}

/** Returns the properties of an output. A terminal without a size reports 0 columns. */
export function displayOf(stream: NodeJS.WriteStream): Display {
  return {
    style: styleOf(stream),
    get columns() {
      return stream.columns || undefined;
    },
  };
}

function measure(cell: NonNullable<Cell>, style: Style): { text: string; width: number } {
  const text = printable(typeof cell === 'string' ? cell : cell[0]);
  return { text: typeof cell === 'string' ? text : style(cell[1], text), width: widthOf(text) };
}

const gap = '  ';
