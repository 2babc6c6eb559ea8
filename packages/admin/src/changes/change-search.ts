import type { Change, ChangeDetail, ChangesPage, ChangesQuery, PastData } from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import { formatZxid, OpCode } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { CommittedLog } from '../log/committed-log.ts';
import type { LogHead } from '../queries/change-queries.ts';
import { type ChangeFilter, type Entry, entriesOf } from './change-filter.ts';
import { ChangeSelection, cursorAt } from './change-selection.ts';

/** Finds past changes for admitted visitors. A request reads at most `logSearchBytesMax`. */
export class ChangeSearch {
  readonly #log: CommittedLog;
  readonly #filter: ChangeFilter;
  readonly #clients: SessionAddresses;

  constructor(log: CommittedLog, filter: ChangeFilter, clients: SessionAddresses) {
    this.#log = log;
    this.#filter = filter;
    this.#clients = clients;
  }

  /** Returns the newest matching changes. */
  async page(visitor: Visitor, query: ChangesQuery): Promise<ChangesPage> {
    const { limit = defaultLimit, address } = query;
    const selection = new ChangeSelection(query);
    const head = await this.#log.settledHead();
    const page: ChangesPage = { changes: [], next: null, zxid: formatZxid(head.zxid) };
    const addresses: Addresses = new Map();
    let lengthLeft: number = adminLimits.listedPathBytesMax;
    let bytesLeft: number = adminLimits.logSearchBytesMax;
    for await (const { block } of this.#log.backwards(head, selection.afterZxid)) {
      if (block === null || !selection.overlaps(block)) continue;
      if (bytesLeft <= 0) return { ...page, next: cursorAt(block.lastZxid + 1, 0) };
      bytesLeft -= block.end - block.start;
      const transactions = await this.#log.read(block, selection.afterZxid, selection.path);
      const entries = await this.#filter.visible(visitor, head, selection.select(transactions));
      await this.#addAddresses(entries, addresses);
      for (const entry of entries) {
        const change = changeOf(entry, addresses);
        if (address !== undefined && change.address !== address) continue;
        if (page.changes.length === limit || lengthLeft <= 0) {
          return { ...page, next: cursorAt(entry.transaction.zxid, entry.index + 1) };
        }
        page.changes.push(change);
        lengthLeft -= change.path.length;
      }
    }
    return page;
  }

  /**
   * Returns a change with the data before and after it.
   *
   * @throws ApiError NOTFOUND if the log does not have it, or the visitor may not see it
   */
  async detail(visitor: Visitor, zxid: number, index: number): Promise<ChangeDetail> {
    const head = await this.#log.settledHead();
    const entry = await this.#find(head, zxid, index);
    const [visibility] = await this.#filter.visibilities(visitor, head, entry ? [entry] : []);
    if (entry === undefined || visibility === 'nothing') {
      throw new ApiError(
        'NOTFOUND',
        'The log of this member has no such change that you can read.',
        'Take zxid and index from /api/v1/changes. Old logs are purged.',
      );
    }
    const change = changeOf(entry, await this.#addAddresses([entry], new Map()));
    if (visibility !== 'data') return { change, before: noData('hidden'), after: noData('hidden') };
    const before = change.type === 'create' ? noData('absent') : await this.#before(head, entry);
    return { change, before, after: change.type === 'setAcl' ? before : dataAfter(entry) };
  }

  async #find(head: LogHead, zxid: number, index: number): Promise<Entry | undefined> {
    for await (const { block } of this.#log.backwards(head, zxid - 1)) {
      if (block === null || block.firstZxid > zxid || block.lastZxid < zxid) continue;
      const transactions = await this.#log.read({ ...block, lastZxid: zxid }, zxid - 1);
      return entriesOf(transactions, () => true)[index];
    }
    return undefined;
  }

  /** The log has only new data, so the old data is that of the previous write. */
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
    return noData('unknown');
  }

  async #addAddresses(entries: readonly Entry[], addresses: Addresses): Promise<Addresses> {
    const sessions = new Set(entries.map(({ transaction }) => transaction.session));
    const unknown = [...sessions].filter((session) => !addresses.has(session));
    if (unknown.length === 0) return addresses;
    const clients = await this.#clients.find(unknown);
    for (const session of unknown) addresses.set(session, clients.get(session)?.address ?? null);
    return addresses;
  }
}

/** Knows the addresses of sessions, which the transaction log does not have. */
export interface SessionAddresses {
  find(ids: readonly string[]): Promise<ReadonlyMap<string, { readonly address: string | null }>>;
}

type Addresses = Map<string, string | null>;

const defaultLimit = 100;

function changeOf({ transaction, index, change }: Entry, addresses: Addresses): Change {
  const { zxid, timeMs, session } = transaction;
  const { type, path, version, data } = change;
  return {
    zxid: formatZxid(zxid),
    index,
    time: timeMs,
    type,
    path,
    version,
    size: data === undefined ? null : (data?.length ?? 0),
    session,
    address: addresses.get(session) ?? null,
    cause: causes[transaction.type] ?? 'request',
  };
}

const causes: Readonly<Record<number, Change['cause']>> = {
  [OpCode.closeSession]: 'sessionEnd',
  [OpCode.deleteContainer]: 'cleanup',
};

function dataAfter({ change: { data } }: Entry): PastData {
  return data === undefined ? noData('absent') : { state: 'known', ...encodeData(data) };
}

function noData(state: PastData['state']): PastData {
  return { state, ...encodeData(null) };
}
