/**
 * A list of records, as one list for each field. V8 serializes lists of strings and numbers several
 * times as fast as objects, and one array of bytes much faster than many.
 */

/** The columns of some records. A field that is undefined is lost. */
export interface Packed<Row extends object> {
  readonly length: number;
  readonly columns: Readonly<Record<string, Column>>;
  /** Is never set, and only carries the type. */
  readonly row?: Row;
}

/** The values of one field. */
interface Column {
  /** The positions of the records that have the field; empty if all records have it. */
  readonly positions: number[];
  readonly values: unknown[];
  /** In place of `values`, if all are records. */
  readonly records?: Packed<object>;
  /** If all are bytes or null: their concatenation. `values` then has their lengths. */
  readonly bytes?: Uint8Array;
}

/** Returns the columns of records whose fields `structuredClone` can copy. */
export function packed<Row extends object>(rows: readonly Row[]): Packed<Row> {
  const lists = new Map<string, Column>();
  for (let position = 0; position < rows.length; position++) {
    const row = rows[position] as Row;
    for (const name in row) {
      const value = row[name];
      if (value === undefined) continue;
      const column = lists.get(name) ?? addColumn(lists, name);
      column.positions.push(position);
      column.values.push(value);
    }
  }
  const columns = Array.from(lists, ([name, column]) => [name, compacted(column, rows.length)]);
  return { length: rows.length, columns: Object.fromEntries(columns) as Packed<Row>['columns'] };
}

/** Returns the records of `packed`. Their bytes are views of one array. */
export function unpacked<Row extends object>({ length, columns }: Packed<Row>): Row[] {
  const rows: Record<string, unknown>[] = [];
  for (let position = 0; position < length; position++) rows.push({});
  for (const [name, column] of Object.entries(columns)) {
    const values = valuesOf(column);
    for (let at = 0; at < values.length; at++)
      (rows[column.positions[at] ?? at] as Record<string, unknown>)[name] = values[at];
  }
  return rows as Row[];
}

function addColumn(columns: Map<string, Column>, name: string): Column {
  const column = { positions: [], values: [] };
  columns.set(name, column);
  return column;
}

function compacted(column: Column, rowCount: number): Column {
  const { values } = column;
  const positions = values.length === rowCount ? [] : column.positions;
  if (values.every(isRecord)) return { positions, values: [], records: packed(values) };
  if (!values.every((value) => value === null || value instanceof Uint8Array))
    return { positions, values };
  const bytes = new Uint8Array(values.reduce((sum, value) => sum + (value?.length ?? 0), 0));
  let end = 0;
  for (const value of values) {
    if (value !== null) bytes.set(value, end);
    end += value?.length ?? 0;
  }
  return { positions, values: values.map((value) => value?.length ?? null), bytes };
}

function valuesOf({ values, records, bytes }: Column): readonly unknown[] {
  if (records !== undefined) return unpacked(records);
  if (bytes === undefined) return values;
  let start = bytes.byteOffset;
  return (values as (number | null)[]).map((length) => {
    if (length === null) return null;
    start += length;
    return new Uint8Array(bytes.buffer, start - length, length);
  });
}

function isRecord(value: unknown): value is object {
  return typeof value === 'object' && value?.constructor === Object;
}
