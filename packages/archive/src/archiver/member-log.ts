import { LogFileReader, type LogSource, listLogs, listSnapshots } from '@meerkat/engine';
import { asZxid, counterOf, epochOf, JuteWriter, makeZxid, type Zxid } from '@meerkat/protocol';
import { type Election, type LinkEvidence, linkBetween } from '../base/gaps.ts';
import { backupLimits } from '../base/limits.ts';
import { hidesRecords } from '../base/log-end.ts';
import { checkElection } from '../source/elections.ts';
import { lastRecordThrough } from '../source/read-records.ts';
import type { Source } from '../source/source.ts';
import { type LogPosition, type Segment, SegmentBuilder } from '../store/segment.ts';
import {
  type ArchivedMember,
  ForkError,
  forkAt,
  type MemberProgress,
  memberSource,
  requireSameRecord,
} from './member.ts';

/**
 * Reads committed transactions from the logs of a running member.
 *
 * A transaction before the member's zxid is committed if both are in the same epoch. In an earlier
 * epoch it may be a discarded proposal, because a member that receives a snapshot from its leader
 * keeps its old logs. It is committed if the logs lead from it to the member's epoch without a gap.
 *
 * Methods throw `ForkError`, and `DiskError` when a file is purged while they read.
 */
export class MemberLog {
  readonly #member: ArchivedMember;
  readonly #files: LogSource;
  readonly #source: Source;
  #unverifiedZxid = 0;
  #compared: LogPosition['record'] = null;
  #writer: JuteWriter | undefined;
  /** A record that was read before, to spare a search from the start of its file. */
  #bookmark: Bookmark | null = null;

  constructor(member: ArchivedMember) {
    this.#member = member;
    this.#files = withSmallReads(member.disk);
    this.#source = memberSource(member);
  }

  /** The first zxid after the last election that neither digests nor the member have confirmed. */
  get unverifiedZxid(): number {
    return this.#unverifiedZxid;
  }

  /** Whether the last comparison has found the transaction of this position in the logs. */
  hasConfirmed({ record }: LogPosition): boolean {
    return record !== null && record === this.#compared;
  }

  /** Whether the logs lead from a zxid to the member's, so that its files are not outdated. */
  isCurrent(zxid: Zxid, progress: MemberProgress): boolean {
    return (
      zxid <= progress.zxid && this.walk({ zxid, record: null }, progress, () => true) !== 'gap'
    );
  }

  /**
   * Yields the committed transactions after a position, and returns why there are no more. The
   * `bytes` of a segment are valid until the next one is read.
   */
  async *segments(after: LogPosition, progress: MemberProgress): AsyncGenerator<Segment, LogEnd> {
    if (progress.zxid < after.zxid) {
      // A snapshot can be named after the start of its epoch, which is no transaction.
      return after.zxid === makeZxid(progress.epoch ?? 0, 0) ? 'complete' : 'behind';
    }
    if (epochOf(after.zxid) < epochOf(progress.zxid) && (await this.#hasGap(after, progress))) {
      return 'gap';
    }
    this.#writer ??= new JuteWriter(backupLimits.segmentBytesMax + backupLimits.chunkBytes);
    for (let position = after; ;) {
      const builder = new SegmentBuilder(position.zxid, this.#writer);
      const end = this.walk(position, progress, (reader) => {
        builder.add(reader);
        return builder.sizeBytes < backupLimits.segmentBytesMax;
      });
      const segment = builder.finish();
      if (segment !== null) yield segment;
      if (end !== null) return end;
      position = segment?.end ?? position;
    }
  }

  /**
   * Visits the consecutive records after a position, up to the member's zxid.
   *
   * @param visit returns whether to continue
   * @returns null if `visit` has ended the walk
   */
  walk(
    after: LogPosition,
    progress: MemberProgress,
    visit: (record: LogFileReader) => boolean,
  ): LogEnd | null {
    let last = after.record === null ? after.zxid : null;
    const ended: OpenLog[] = [];
    for (const { path, reader } of this.#readers(after.zxid)) {
      while (reader.next()) {
        const { zxid } = reader;
        // Servers sometimes log a transaction twice.
        if (last !== null && zxid <= last) continue;
        if (zxid === after.zxid) {
          requireSameRecord(after, reader.bytes.subarray(reader.start, reader.end));
          this.#compared = after.record;
          this.#mark(path, reader);
        } else if (zxid > after.zxid) {
          if (last === progress.zxid) return 'complete';
          if (last === null || !this.#isNext(last, zxid, progress, ended)) return 'gap';
          if (last < after.zxid) throw forkAt(after.zxid);
          if (zxid > progress.zxid) return 'complete';
          const isStopped = !visit(reader);
          if (isStopped || zxid === progress.zxid) this.#mark(path, reader);
          if (isStopped) return null;
        }
        last = zxid;
        if (ended.length > 0) ended.length = 0;
      }
      ended.push({ path, reader });
    }
    if (last === progress.zxid || after.zxid === progress.zxid) return 'complete';
    if (last === null) return 'gap';
    // The transactions that are not logged yet begin with this one, or with the one after `last`.
    const firstZxid = makeZxid(epochOf(progress.zxid), 1);
    const evidence = this.#evidence(progress);
    const isBridged = evidence.snapshots.some(
      ({ zxid }) => zxid > Math.max(last, firstZxid - 1) && zxid <= progress.zxid,
    );
    if (isBridged || linkBetween(last, firstZxid, evidence) === 'gap') return 'gap';
    if (counterOf(progress.zxid) !== 0 || last < after.zxid) return 'unwritten';
    return ended.some((log) => this.#hidesRecords(log)) ? 'gap' : 'complete';
  }

  /** Looks for a gap on the way to the member's epoch, also for one that an election hides. */
  async #hasGap(after: LogPosition, progress: MemberProgress): Promise<boolean> {
    const elections: Election[] = [];
    let lastZxid = after.zxid;
    try {
      const end = this.walk(after, progress, ({ zxid }) => {
        if (zxid !== lastZxid + 1) elections.push({ lastZxid, firstZxid: zxid });
        lastZxid = zxid;
        return epochOf(zxid) < epochOf(progress.zxid);
      });
      if (end === 'gap') return true;
    } catch (error) {
      if (error instanceof ForkError && (await this.#isInHiddenGap(after, progress))) return true;
      throw error;
    }
    for (const election of elections) {
      const result = await checkElection(this.#source, election);
      if (result === 'gap') return true;
      if (result === 'proved' || (progress.unbrokenFrom ?? Infinity) <= election.lastZxid) continue;
      this.#unverifiedZxid = Math.max(this.#unverifiedZxid, election.firstZxid);
    }
    return false;
  }

  /** Whether the logs lack a position because they have lost the end of its epoch. */
  async #isInHiddenGap(position: LogPosition, progress: MemberProgress): Promise<boolean> {
    const last = await lastRecordThrough(await this.#source.logs(), position.zxid, () => true);
    if (last === null || last.zxid === position.zxid) return false;
    let firstZxid = 0;
    this.walk({ zxid: asZxid(last.zxid), record: null }, progress, ({ zxid }) => {
      firstZxid = zxid;
      return false;
    });
    if (firstZxid === 0) return false;
    return (await checkElection(this.#source, { lastZxid: last.zxid, firstZxid })) === 'gap';
  }

  /** @param ended the logs that have ended since `last` */
  #isNext(last: Zxid, next: Zxid, progress: MemberProgress, ended: readonly OpenLog[]): boolean {
    if (next === last + 1) return true;
    const isDamaged = (log: OpenLog) =>
      (log.reader.ending !== 'clean' && log.reader.ending !== 'empty') || this.#hidesRecords(log);
    return linkBetween(last, next, this.#evidence(progress)) !== 'gap' && !ended.some(isDamaged);
  }

  #hidesRecords({ path, reader }: OpenLog): boolean {
    return hidesRecords(this.#member.disk, path, reader);
  }

  #evidence({ unbrokenFrom, chain }: MemberProgress): LinkEvidence {
    const { disk, folders } = this.#member;
    return { snapshots: listSnapshots(disk, folders.snapshots), unbrokenFrom, chain };
  }

  *#readers(fromZxid: Zxid): Generator<OpenLog> {
    const { disk, folders } = this.#member;
    const logs = listLogs(disk, folders.logs);
    const first = logs.findLastIndex(({ zxid }) => zxid <= fromZxid);
    for (const { path } of logs.slice(Math.max(0, first))) {
      const reader = new LogFileReader(this.#files, path, this.#validBookmark(path, fromZxid));
      try {
        yield { path, reader };
      } finally {
        reader.close();
      }
    }
  }

  #mark(path: string, { zxid, offset, record }: LogFileReader): void {
    this.#bookmark = { path, zxid, offset, record };
  }

  /** The member may have cut and rewritten the file. */
  #validBookmark(path: string, fromZxid: Zxid): Bookmark | null {
    const bookmark = this.#bookmark;
    if (bookmark === null || bookmark.path !== path || bookmark.zxid > fromZxid) return null;
    const reader = new LogFileReader(this.#files, path, bookmark);
    try {
      return reader.next() && reader.zxid === bookmark.zxid ? bookmark : null;
    } finally {
      reader.close();
    }
  }
}

/**
 * Why the logs have no further committed transactions:
 *
 * | end | meaning |
 * |---|---|
 * | `complete` | the member's zxid is reached |
 * | `unwritten` | the member has applied transactions that it has not logged yet |
 * | `behind` | the member has not reached the position |
 * | `gap` | the logs do not have the position, or do not continue it |
 */
export type LogEnd = 'complete' | 'unwritten' | 'behind' | 'gap';

interface OpenLog {
  readonly path: string;
  readonly reader: LogFileReader;
}

interface Bookmark {
  readonly path: string;
  readonly zxid: Zxid;
  readonly offset: number;
  readonly record: number;
}

/** A reader asks for a megabyte at a time, but a round often needs only a few records. */
function withSmallReads(disk: LogSource): LogSource {
  return {
    sizeBytes: (path) => disk.sizeBytes(path),
    openForReading: (path, compression) => disk.openForReading(path, compression),
    readRange: (path, position, length) =>
      disk.readRange(path, position, Math.min(length, backupLimits.chunkBytes)),
  };
}
