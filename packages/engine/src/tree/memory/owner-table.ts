import { doubled, pageMask, pageRows, pageShift } from './row-pool.ts';

/**
 * The columns that only ephemeral, container and TTL znodes need, by the number of the znode. A
 * page exists only where a value was not 0.
 */
export class OwnerTable {
  /** The first page starts small and is replaced as it grows. */
  readonly #pages: Int32Array[] = [new Int32Array(32 * rowInts)];

  /** Size of all pages, bytes. */
  get reservedBytes(): number {
    return this.#pages.reduce((bytes, page) => bytes + page.byteLength, 0);
  }

  get(id: number, column: OwnerColumn): number {
    return this.#pages[id >>> pageShift]?.[(id & pageMask) * rowInts + column] ?? 0;
  }

  set(id: number, column: OwnerColumn, value: number): void {
    if (value === this.get(id, column)) return;
    const pages = this.#pages;
    const number = id >>> pageShift;
    const at = (id & pageMask) * rowInts + column;
    while (pages.length <= number) pages.push(noPage);
    let page = pages[number] as Int32Array;
    while (at >= page.length) {
      page = page === noPage ? new Int32Array(pageRows * rowInts) : doubled(page);
      pages[number] = page;
    }
    page[at] = value;
  }
}

/** The halves of the persisted ephemeralOwner, and the neighbours in a list of `OwnedNodes`. */
export const OwnerColumn = { hi: 0, lo: 1, next: 2, previous: 3 } as const;
export type OwnerColumn = (typeof OwnerColumn)[keyof typeof OwnerColumn];

const rowInts = 4;
const noPage = new Int32Array(0);
