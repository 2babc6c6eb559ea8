import { type ComponentChildren, Fragment } from 'preact';
import { unknown } from '../language/format.ts';

/** A column of a {@link Table}. */
export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** `number` is aligned to the right. `wide` has a line of its own on narrow screens. */
  readonly kind?: 'number' | 'wide';
  /** Makes the title a button that sorts by this column, largest first. */
  readonly sort?: { readonly isActive: boolean; readonly apply: () => void } | undefined;
}

interface TableProps<Row> {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  keyOf: (row: Row) => string | number;
  /** Content below a row, over all columns. */
  detailOf?: (row: Row) => ComponentChildren;
}

/** A table whose rows become cards on narrow screens. Arrow keys move between its rows' links. */
export function Table<Row>({ label, columns, rows, keyOf, detailOf }: TableProps<Row>) {
  return (
    <table
      class="table"
      aria-label={label}
      onKeyDown={(event) => moveFocus(event, event.currentTarget)}
    >
      <thead>
        <tr>
          {columns.map(({ title, kind, sort }) => (
            <th
              key={title}
              scope="col"
              class={kind}
              aria-sort={sort?.isActive ? 'descending' : undefined}
            >
              {sort ? (
                <button type="button" onClick={sort.apply}>
                  {title}
                </button>
              ) : (
                title
              )}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => {
          const detail = detailOf?.(row);
          return (
            <Fragment key={keyOf(row)}>
              <tr>
                {columns.map(({ title, kind = '', cell }) => {
                  const content = cell(row);
                  return (
                    <td
                      key={title}
                      class={content === unknown ? `${kind} unknown muted` : kind}
                      data-title={title}
                    >
                      {content}
                    </td>
                  );
                })}
              </tr>
              {detail && (
                <tr class="detail">
                  <td colSpan={columns.length}>{detail}</td>
                </tr>
              )}
            </Fragment>
          );
        })}
      </tbody>
    </table>
  );
}

function moveFocus(event: KeyboardEvent, table: HTMLTableElement): void {
  if (!document.activeElement?.matches('a, button')) return;
  const rows = [...table.querySelectorAll(':scope > tbody > tr:has(a, button)')];
  const at = rows.findIndex((row) => row.contains(document.activeElement));
  const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: rows.length - 1 }[event.key];
  if (next === undefined || event.defaultPrevented) return;
  event.preventDefault();
  rows[next]?.querySelector<HTMLElement>('a, button')?.focus();
}
