import {
  type Change,
  type ChangeDetail,
  type ChangesPage,
  type ChangesQuery,
  isSet,
  type PastData,
} from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import { asListedFold, foldChanges, isGap, isInFolds, type Value } from '@meerkat/archive';
import { formatZxid, OpCode } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Author } from '../inquiries/questions.ts';
import type { LogHead } from './answers.ts';
import type { ChangeAuthors } from './change-authors.ts';
import { type ChangeFilter, type Entry, entriesOf } from './change-filter.ts';
import { ChangeSelection, cursorAt } from './change-selection.ts';
import type { CommittedLog } from './committed-log.ts';
import { cursorWith, splitCursor } from './fold-cursor.ts';
import { foldFields } from './folded.ts';

/**
 * Finds past changes for admitted visitors. A page lists at most `logSearchBytesMax` of the log.
 */
export class ChangeSearch {
  readonly #pastData: PastDataReader;
  readonly #log: CommittedLog;
  readonly #filter: ChangeFilter;
  readonly #authors: ChangeAuthors;

  constructor(
    pastData: PastDataReader,
    log: CommittedLog,
    filter: ChangeFilter,
    authors: ChangeAuthors,
  ) {
    this.#pastData = pastData;
    this.#log = log;
    this.#filter = filter;
    this.#authors = authors;
  }

  /** Returns the newest matching changes. */
  async page(visitor: Visitor, query: ChangesQuery): Promise<ChangesPage> {
    const { limit = defaultLimit } = query;
    const head = await this.#log.settledHead();
    const page: ChangesPage = { changes: [], next: null, zxid: formatZxid(head.zxid) };
    let lengthLeft: number = adminLimits.listedPathBytesMax;
    const [after, earlier] = splitCursor(query.after);
    const folds = [...earlier];
    let waitingRows = 0;
    const found = this.#found(visitor, head, { ...query, ...(after && { after }) }, (next) => {
      page.next ??= next;
      // A superuser can undo a row, and must not get a part of it.
      return waitingRows === 0 || !visitor.ids.some(({ scheme }) => scheme === 'super');
    });
    const onWaiting = (rows: number): void => {
      waitingRows = rows;
    };
    const isListed = (entry: Found): boolean => hasType(entry, query);
    const isSkipped = (entry: Found): boolean => isInFolds(earlier, entry);
    const endsBefore = (entry: Found, rows: number): boolean => {
      if (page.next !== null) return true;
      if ((rows < limit && lengthLeft > 0) || !isListed(entry)) return false;
      page.next = cursorAt(entry.transaction.zxid, entry.index + 1);
      return true;
    };
    const isFolded = isSet(query.fold);
    const rows = isFolded
      ? foldChanges(found, { isListed, isSkipped, endsBefore, onWaiting })
      : found;
    for await (const row of rows) {
      if (isGap(row) || !(isFolded || isListed(row))) continue;
      if (!isFolded && endsBefore(row, page.changes.length)) break;
      const change = { ...changeOf(row, row.author), ...foldFields(row) };
      page.changes.push(change);
      folds.push(...asListedFold(row));
      lengthLeft -= change.path.length + change.users.join().length;
    }
    return { ...page, next: page.next && cursorWith(page.next, parseInt(page.next, 16), folds) };
  }

  /** Yields the visible changes, newest first. `endsAt` gets a cursor at the limit of a search. */
  async *#found(
    visitor: Visitor,
    head: LogHead,
    query: ChangesQuery,
    endsAt: (next: string) => boolean,
  ): AsyncGenerator<Found> {
    const selection = new ChangeSelection(query);
    const silentMembers = new Set<number>();
    let bytesLeft: number = adminLimits.logSearchBytesMax;
    for await (const { block } of this.#log.backwards(head, selection.afterZxid)) {
      if (block === null || !selection.overlaps(block)) continue;
      if (bytesLeft <= 0 && endsAt(cursorAt(block.lastZxid + 1, 0))) return;
      bytesLeft -= block.end - block.start;
      const transactions = await this.#log.read(block, selection.afterZxid, selection.path);
      const entries = await this.#filter.visible(
        visitor,
        head,
        selection.select(transactions),
        selection.path,
      );
      const needsAll = (query.address ?? query.user ?? query.identity) !== undefined;
      const listed = entries
        .filter((entry) => needsAll || hasType(entry, query))
        .map(({ transaction }) => transaction);
      const authors = await this.#authors.find(listed, silentMembers);
      for (const entry of entries) {
        const author = authors.get(entry.transaction);
        if (hasAuthor(author, query)) yield { ...entry, author, before: undefined };
      }
    }
  }

  /**
   * Returns a change with the data before and after it.
   *
   * @throws ApiError NOTFOUND if the log does not have it, or the visitor may not see it
   */
  async detail(visitor: Visitor, zxid: number, index: number): Promise<ChangeDetail> {
    const head = await this.#log.settledHead();
    const transaction = await this.#log.find(head, zxid);
    const entry = transaction && entriesOf([transaction], () => true)[index];
    const [visibility] = await this.#filter.visibilities(visitor, head, entry ? [entry] : [], '/');
    if (entry === undefined || visibility === 'nothing') {
      throw new ApiError(
        'NOTFOUND',
        'The log of this member has no such change that you can read.',
        'Take zxid and index from /api/v1/changes. Old logs are purged.',
      );
    }
    const [author] = (await this.#authors.find([entry.transaction])).values();
    const change = { ...changeOf(entry, author), ...foldFields({ ...entry, before: undefined }) };
    if (visibility !== 'data') return { change, before: noData('hidden'), after: noData('hidden') };
    const before = change.type === 'create' ? noData('absent') : await this.#before(head, entry);
    return { change, before, after: change.type === 'setAcl' ? before : dataAfter(entry) };
  }

  /** The log has only new data, so the old data is that of the previous write, or of a snapshot. */
  async #before(head: LogHead, { transaction, index, change }: Entry): Promise<PastData> {
    const after = cursorAt(transaction.zxid, index);
    const earlier = new ChangeSelection({ path: change.path, exact: 'true', after });
    let bytesLeft: number = adminLimits.logSearchBytesMax;
    for await (const { block } of this.#log.backwards(head, 0)) {
      if (bytesLeft <= 0) break;
      if (block === null || !earlier.overlaps(block)) continue;
      bytesLeft -= block.end - block.start;
      const entries = earlier.select(await this.#log.read(block, 0, change.path));
      const write = entries.find((entry) => entry.change.type !== 'setAcl');
      if (write !== undefined) return dataAfter(write);
    }
    const data = await this.#pastData(change.path, transaction.zxid);
    return data === undefined ? noData('unknown') : { state: 'known', ...encodeData(data) };
  }
}

/** Returns the data of a znode before a transaction, if the snapshots and logs prove it. */
export type PastDataReader = (path: string, zxid: number) => Promise<Value | undefined>;

/** An entry in the form that `foldChanges` takes. */
interface Found extends Entry {
  readonly author: Author | undefined;
  readonly before: undefined;
}

const defaultLimit = 100;

function hasType({ change }: Entry, { only }: ChangesQuery): boolean {
  return only?.split(',').includes(change.type) ?? true;
}

function hasAuthor(author: Author | undefined, { address, user, identity }: ChangesQuery): boolean {
  if (identity !== undefined && author?.users.includes(identity) !== true) return false;
  if (address !== undefined && author?.address !== address) return false;
  return user === undefined || (author?.users.some((each) => each.includes(user)) ?? false);
}

function changeOf({ transaction, index, change }: Entry, author: Author | undefined): Change {
  const { zxid, timeMs, session } = transaction;
  const { type, path, version } = change;
  return {
    zxid: formatZxid(zxid),
    index,
    time: timeMs,
    type,
    path,
    version,
    size: 'data' in change ? (change.data?.length ?? 0) : null,
    session,
    address: author?.address ?? null,
    users: author?.users ?? [],
    cause: causes[transaction.type] ?? 'request',
  };
}

const causes: Readonly<Record<number, Change['cause']>> = {
  [OpCode.closeSession]: 'sessionEnd',
  [OpCode.deleteContainer]: 'cleanup',
};

function dataAfter({ change }: Entry): PastData {
  return 'data' in change ? { state: 'known', ...encodeData(change.data) } : noData('absent');
}

function noData(state: PastData['state']): PastData {
  return { state, ...encodeData(null) };
}
