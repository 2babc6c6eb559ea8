import { type ChangesQuery, isSet } from '@meerkat/api';
import { parseTime } from '@meerkat/api/time';
import type { Transaction } from '@meerkat/archive';
import type { Block } from '@meerkat/archive/log';
import { formatZxid, isInSubtree } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { hex } from '../znodes/stats.ts';
import { type Entry, entriesOf } from './change-filter.ts';

/** The filters of `GET /changes` that need only the log. */
export class ChangeSelection {
  readonly path: string;
  readonly #isExact: boolean;
  readonly #session: string | null;
  readonly #from: Bound;
  readonly #to: Bound;
  /** The last change of the previous page. */
  readonly #cursor: { readonly zxid: number; readonly index: number };

  /** @throws ApiError BADARGUMENTS if a bound is invalid */
  constructor({ path = '/', exact, session, from, to, after }: ChangesQuery) {
    this.path = path;
    this.#isExact = isSet(exact);
    this.#session = session === undefined ? null : hex(BigInt(session));
    this.#from = { zxid: 1, timeMs: -Infinity, ...parseBound('from', from) };
    this.#to = { zxid: Infinity, timeMs: Infinity, ...parseBound('to', to) };
    const [zxid = Infinity, index = 0] = after?.split('-').map(Number) ?? [];
    this.#cursor = { zxid, index };
  }

  /** The zxid before the oldest one that can match. */
  get afterZxid(): number {
    return this.#from.zxid - 1;
  }

  /** Whether a block can have a match. Times need not ascend: each leader has its own clock. */
  overlaps({ firstZxid, earliestMs, latestMs }: Block): boolean {
    const isInTime = earliestMs <= this.#to.timeMs && latestMs >= this.#from.timeMs;
    return isInTime && firstZxid <= this.#to.zxid && this.#isUnseen(firstZxid, 0);
  }

  /** Returns the matching changes, newest first. */
  select(transactions: readonly Transaction[]): Entry[] {
    const matching = transactions.filter(
      ({ zxid, timeMs, session }) =>
        zxid <= this.#to.zxid &&
        timeMs >= this.#from.timeMs &&
        timeMs <= this.#to.timeMs &&
        (this.#session === null || session === this.#session),
    );
    const matches = (path: string): boolean =>
      this.#isExact ? path === this.path : isInSubtree(path, this.path);
    return entriesOf(matching, matches)
      .filter(({ transaction, index }) => this.#isUnseen(transaction.zxid, index))
      .reverse();
  }

  #isUnseen(zxid: number, index: number): boolean {
    return zxid < this.#cursor.zxid || (zxid === this.#cursor.zxid && index < this.#cursor.index);
  }
}

/** Returns the value of `after` that selects the changes older than this one. */
export function cursorAt(zxid: number, index: number): string {
  return `${formatZxid(zxid)}-${index}`;
}

interface Bound {
  readonly zxid: number;
  readonly timeMs: number;
}

/** Reads a parameter that is a zxid or a time. @throws ApiError BADARGUMENTS */
export function parseBound(name: string, text: string | undefined): Partial<Bound> {
  if (text === undefined) return {};
  if (/^0x[0-9a-f]{1,16}$/i.test(text)) return { zxid: Number(text) };
  if (/^\d{1,16}$/.test(text)) return { timeMs: Number(text) };
  // In this API, a date alone is the start of its day in UTC.
  const timeMs = parseTime(text.replace(/^\d{4}-\d\d-\d\d$/, '$&T00:00Z'), Date.now());
  if (timeMs !== undefined) return { timeMs };
  throw new ApiError(
    'BADARGUMENTS',
    `Cannot search the log: ${name} is ${JSON.stringify(text)}, expected a zxid or an existing time with its zone.`,
    'Examples: 0x100000005, 1767225600000, 2026-01-01T00:00Z, -15m. In a URL, write + as %2B.',
  );
}
