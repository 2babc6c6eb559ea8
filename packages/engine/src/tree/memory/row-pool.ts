import { assert } from '@meerkat/protocol';

/**
 * Numbered rows of 32-bit integers. Rows are in pages, so growing copies nothing. Row 0 is never
 * allocated and has only zeros.
 *
 * The first integer of a row in use must not be negative: a free row has the complement of the next
 * free row's number there.
 */
export class RowPool {
  /** Pages of `pageRows` rows. The first page starts small and is replaced as it grows. */
  readonly pages: Int32Array[];
  readonly #rowInts: number;
  #freeHead = 0;
  #nextRow = 1;
  #capacity = firstRows;
  #count = 0;

  constructor(rowInts: number) {
    this.#rowInts = rowInts;
    this.pages = [new Int32Array(firstRows * rowInts)];
  }

  /** Number of rows in use. */
  get count(): number {
    return this.#count;
  }

  /** Size of all pages, bytes. */
  get reservedBytes(): number {
    return this.#capacity * this.#rowInts * 4;
  }

  /** Returns a row of zeros: a released one if there is any, otherwise the next number. */
  allocate(): number {
    this.#count++;
    if (this.#freeHead !== 0) return this.#reuse();
    if (this.#nextRow === this.#capacity) this.#grow();
    return this.#nextRow++;
  }

  release(row: number): void {
    assert(this.isLive(row), 'a released row is in use', row);
    this.#pageOf(row)[this.#startOf(row)] = ~this.#freeHead;
    this.#freeHead = row;
    this.#count--;
  }

  /** Whether a row is in use. Accepts any number. */
  isLive(row: number): boolean {
    return row > 0 && row < this.#nextRow && (this.#pageOf(row)[this.#startOf(row)] as number) >= 0;
  }

  /** All rows in use have a number below this one. */
  get rowEnd(): number {
    return this.#nextRow;
  }

  get(row: number, column: number): number {
    return this.#pageOf(row)[this.#startOf(row) + column] as number;
  }

  set(row: number, column: number, value: number): void {
    this.#pageOf(row)[this.#startOf(row) + column] = value;
  }

  #pageOf(row: number): Int32Array {
    return this.pages[row >>> pageShift] as Int32Array;
  }

  #startOf(row: number): number {
    return (row & pageMask) * this.#rowInts;
  }

  #reuse(): number {
    const row = this.#freeHead;
    const page = this.#pageOf(row);
    const start = this.#startOf(row);
    this.#freeHead = ~(page[start] as number);
    for (let at = start; at < start + this.#rowInts; at++) page[at] = 0;
    return row;
  }

  #grow(): void {
    assert(this.#capacity < rowsMax, 'the tree is full', this.#capacity);
    if (this.#capacity < pageRows) {
      this.pages[0] = doubled(this.#pageOf(0));
      this.#capacity *= 2;
    } else {
      this.pages.push(new Int32Array(pageRows * this.#rowInts));
      this.#capacity += pageRows;
    }
  }
}

/** `row >>> pageShift` is the page of a row. */
export const pageShift = 13;

/** Number of rows in a complete page. */
export const pageRows: number = 1 << pageShift;

/** `row & pageMask` is the position of a row in its page. */
export const pageMask: number = pageRows - 1;

/** Returns a copy of an array with twice its length. */
export function doubled(array: Int32Array): Int32Array {
  const larger = new Int32Array(array.length * 2);
  larger.set(array);
  return larger;
}

const firstRows = 32;
const rowsMax = 1 << 30;
