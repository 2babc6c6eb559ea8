import { type LogSource, logsFrom } from '@meerkat/engine';
import { asZxid, formatZxid } from '@meerkat/protocol';
import { type Election, type LogLink, linkBetween } from '../base/gaps.ts';
import { archiveLimits } from '../base/limits.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import { decodeTransaction, type Transaction } from '../base/transaction.ts';
import { checkElection } from '../source/elections.ts';
import { openAhead, recordAt } from '../source/read-records.ts';
import {
  IncompleteSourceError,
  type Source,
  type SourceLog,
  type SourceSnapshot,
} from '../source/source.ts';
import { IndexFolder } from './index/index-folder.ts';
import { IndexedLog } from './index/indexed-log.ts';
import type { PathSelection } from './index/path-selection.ts';
import type { Run } from './index/scan-log.ts';

/** Finds the transactions of paths in the files that a source had when the search was opened. */
export class LogSearch {
  readonly snapshots: readonly SourceSnapshot[];
  readonly #logs: readonly SourceLog[];
  readonly #successors: ReadonlyMap<SourceLog, SourceLog | undefined>;
  readonly #source: Source;
  readonly #indexes: IndexFolder | undefined;
  /** In the order of their last use. */
  readonly #recent = new Map<SourceLog, IndexedLog>();

  /** @param given default: those of the source. Without any, the logs are scanned for each query */
  static async open(source: Source, given?: IndexFolder): Promise<LogSearch> {
    const indexes = given ?? (source.indexes instanceof IndexFolder ? source.indexes : undefined);
    const [snapshots, logs] = [await source.snapshots(), await source.logs()];
    indexes?.keepOnly(logs);
    return new LogSearch(
      { ...source, snapshots: async () => snapshots, logs: async () => logs },
      snapshots,
      logs,
      indexes,
    );
  }

  private constructor(
    source: Source,
    snapshots: readonly SourceSnapshot[],
    logs: readonly SourceLog[],
    indexes: IndexFolder | undefined,
  ) {
    this.snapshots = snapshots;
    this.#logs = logs;
    this.#successors = new Map(logs.map((log, at) => [log, logs[at + 1]]));
    this.#source = source;
    this.#indexes = indexes;
  }

  /**
   * Yields the gaps in a range, and its transactions that change selected paths, with only these
   * changes. Each closeSession that does not list its ephemerals is included, without changes.
   *
   * @throws ArchiveError when a log in the range is damaged
   */
  async *find(query: HistoryQuery): AsyncGenerator<Transaction | Gap> {
    const { paths, afterZxid = 0, throughZxid = Infinity, newestFirst = false } = query;
    if (afterZxid >= throughZxid) return;
    const ordered = <Item>(items: Item[]) => (newestFirst ? items.reverse() : items);
    const logs = logsFrom(this.#logs, asZxid(afterZxid)).filter(
      (log) => log.zxid <= throughZxid || log === this.#logs[0],
    );
    for await (const { log, file } of openAhead(ordered(logs), this.#source.readAhead)) {
      const indexed = this.#indexed(log, file);
      const records = await indexed.find(paths);
      for (const place of ordered([...this.#places(log, indexed)])) {
        if ('firstRecord' in place) {
          const shift = place.firstZxid - place.firstRecord;
          const first = Math.max(place.firstZxid, afterZxid + 1) - shift;
          const last = Math.min(place.lastZxid, throughZxid) - shift;
          const selected = records.filter((record) => record >= first && record <= last);
          for (const record of newestFirst ? selected.reverse() : selected) {
            if (isPauseDue()) await pause();
            const whole = indexed.read(record, record + shift);
            yield { ...whole, changes: whole.changes.filter(({ path }) => paths.has(path)) };
          }
        } else if (place.afterZxid < throughZxid && place.beforeZxid > afterZxid + 1) {
          const { damage, isElection, ...gap } = place;
          if (damage) throw damage;
          const election = { lastZxid: gap.afterZxid, firstZxid: gap.beforeZxid };
          if (!isElection || (await this.#hidesGap(election))) yield gap;
        }
      }
    }
  }

  /** Returns a transaction that `find` has yielded, with all its changes. */
  async read(zxid: number): Promise<Transaction> {
    const log = this.#logs.findLast((each) => each.zxid <= zxid) ?? this.#logs[0];
    const indexed = log && this.#recent.get(log);
    const run = indexed?.layout.runs.find(({ lastZxid }) => lastZxid >= zxid);
    if (indexed && run) return indexed.read(run.firstRecord + zxid - run.firstZxid, zxid);
    const body = await recordAt(this.#logs, zxid);
    if (body !== null) return decodeTransaction(body, 0, body.length);
    throw new IncompleteSourceError(`${this.#source.name} no longer has ${formatZxid(zxid)}.`);
  }

  /**
   * Returns the newest snapshot that is certain to have no change from after `zxid`, or else the
   * oldest one. A server finishes a snapshot before it starts the next one.
   */
  snapshotBefore(zxid: number): SourceSnapshot | undefined {
    const isComplete = ({ coveredZxid }: SourceSnapshot, at: number) =>
      (coveredZxid ?? this.snapshots[at + 1]?.zxid ?? Infinity) <= zxid;
    return this.snapshots.findLast(isComplete) ?? this.snapshots[0];
  }

  /** Returns how far a search can continue backwards from `zxid` without scanning a log. */
  indexedAfter(zxid: number): number {
    const older = this.#logs.filter((log) => log.zxid <= zxid);
    const oldest = older[older.findLastIndex((log) => this.#indexes?.has(log) !== true) + 1];
    return oldest === undefined ? zxid : oldest.zxid - 1;
  }

  /** Whether no transaction is missing between a snapshot and a transaction. */
  async leadsTo(lastZxid: number, firstZxid: number): Promise<boolean> {
    const link = this.#link(lastZxid, firstZxid);
    if (link !== 'election') return link === 'consecutive';
    return !(await this.#hidesGap({ lastZxid, firstZxid }));
  }

  #link(afterZxid: number, beforeZxid: number): LogLink {
    const previousZxid = this.#logs.findLast(({ zxid }) => zxid <= beforeZxid)?.previousZxid;
    return linkBetween(afterZxid, beforeZxid, { snapshots: this.snapshots, previousZxid });
  }

  async #hidesGap(election: Election): Promise<boolean> {
    const result = await checkElection(this.#source, election);
    if (result === 'unverified') this.#source.onUnverified?.(election);
    return result === 'gap';
  }

  /** Yields the runs of a log, and the gaps up to the next log, oldest first. */
  *#places(log: SourceLog, indexed: IndexedLog): Generator<Place> {
    const next = this.#successors.get(log);
    const endZxid = next?.zxid ?? Infinity;
    let afterZxid = log === this.#logs[0] ? 0 : log.zxid - 1;
    for (const { firstRecord, firstZxid, lastZxid } of indexed.layout.runs) {
      if (firstZxid >= endZxid) break;
      if (firstZxid > afterZxid + 1) yield this.#step(afterZxid, firstZxid);
      afterZxid = Math.min(lastZxid, endZxid - 1);
      yield { firstRecord, firstZxid, lastZxid: afterZxid };
    }
    if (afterZxid + 1 >= endZxid) return;
    if (indexed.damage !== null) yield { afterZxid, beforeZxid: endZxid, damage: indexed.damage };
    else if (next) yield this.#step(afterZxid, endZxid);
  }

  #step(afterZxid: number, beforeZxid: number): Place {
    return { afterZxid, beforeZxid, isElection: this.#link(afterZxid, beforeZxid) === 'election' };
  }

  #indexed(log: SourceLog, file: LogSource): IndexedLog {
    const folder = log === this.#logs.at(-1) ? undefined : this.#indexes;
    const indexed = this.#recent.get(log) ?? new IndexedLog(log, file, folder);
    this.#recent.delete(log);
    this.#recent.set(log, indexed);
    for (const old of [...this.#recent.keys()].slice(0, -archiveLimits.indexesInMemoryMax)) {
      this.#recent.delete(old);
    }
    return indexed;
  }
}

/** Paths and a range of zxids. By default, the range is everything, oldest first. */
export interface HistoryQuery {
  readonly paths: PathSelection;
  readonly afterZxid?: number;
  readonly throughZxid?: number;
  readonly newestFirst?: boolean;
}

/** Transactions may be missing between two zxids. At the start of the logs, the first is 0. */
export interface Gap {
  readonly afterZxid: number;
  readonly beforeZxid: number;
}

/** Whether a result of a search is a gap. */
export function isGap(result: object): result is Gap {
  return 'beforeZxid' in result;
}

type Place = Run | (Gap & { damage?: Error; isElection?: boolean });
