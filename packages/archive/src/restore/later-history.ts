import { DiskError, logsFrom, StorageError, timeIn } from '@meerkat/engine';
import { counterOf, JuteError, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import type { Stamp } from '../base/point.ts';
import { decodeTransaction } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import { loadSnapshot } from '../source/load-snapshot.ts';
import { damageAtEnd, type LogRecord, openLogs } from '../source/read-records.ts';
import { SnapshotDecoder } from '../source/snapshot-decoder.ts';
import type { Source, SourceLog } from '../source/source.ts';
import { returnDamage } from '../store/store-errors.ts';
import type { HighestNumbers } from './highest-numbers.ts';
import type { LaterAccess } from './later-access.ts';

/** Reads the history that a restore takes back, from sources that may have gaps and damage. */
export class LaterHistory {
  /** The transaction with the highest zxid. */
  last: Stamp | null = null;
  /** The highest zxid of a transaction or a file. */
  highestZxid = 0;
  /** The first failure to read a file. */
  damage: Error | null = null;
  /** Whether the logs have the transaction `wanted`. */
  hasWanted = false;
  /** Whether logs are missing after `afterZxid` and after `wanted`. */
  hasGap = false;
  readonly #afterZxid: Zxid;
  readonly #numbers: HighestNumbers | null;
  readonly #access: LaterAccess | null;
  readonly #wanted: Stamp | null;
  /** The snapshots of the current source that its logs have not led to. */
  #unreached = new Set<number>();

  /**
   * `numbers` and `access` receive the changes after `afterZxid`. Without both, it reads only the
   * end.
   */
  constructor(
    afterZxid: Zxid,
    numbers: HighestNumbers | null,
    access: LaterAccess | null,
    wanted: Stamp | null = null,
  ) {
    this.#afterZxid = afterZxid;
    this.#numbers = numbers;
    this.#access = access;
    this.#wanted = wanted;
  }

  /** Reads the logs, and the snapshots that stand for missing logs. */
  read(source: Source): Promise<void> {
    return this.#read(source).catch((error: unknown) => {
      const damage = returnDamage(error);
      this.damage ??= damage;
    });
  }

  async #read(source: Source): Promise<void> {
    const snapshots = await source.snapshots();
    this.#unreached = new Set(snapshots.map(({ zxid }) => zxid));
    await this.readLogs(source);
    if (!this.#needsChanges) return;
    for (const [index, file] of snapshots.entries()) {
      if (file.zxid <= this.#afterZxid || (index > 0 && !this.#unreached.has(file.zxid))) continue;
      this.hasGap ||= index > 0 && file.zxid > (this.#wanted?.zxid ?? 0);
      // The checksum is at the end, and the numbers of a damaged file must not count.
      await this.#attempt(async () => {
        await loadSnapshot(file, new SnapshotDecoder({ onZnode() {} }, '/', 0));
        await loadSnapshot(
          file,
          new SnapshotDecoder({ onZnode: (each) => this.#addZnode(each, file) }),
        );
      });
    }
  }

  /** Reads only the logs. */
  async readLogs(source: Source): Promise<void> {
    const all = await source.logs();
    for (const files of [all, await source.snapshots()]) {
      this.highestZxid = Math.max(this.highestZxid, files.at(-1)?.zxid ?? 0);
    }
    const logs = this.#needsChanges ? logsFrom(all, this.#afterZxid) : all.slice(-1);
    for (let next = 0; next < logs.length; next++) {
      next += await this.#readUntilDamage(logs.slice(next), source.readAhead);
    }
  }

  /** Returns the number of logs before the first damaged one. */
  async #readUntilDamage(logs: readonly SourceLog[], readAhead?: number): Promise<number> {
    let count = 0;
    await this.#attempt(async () => {
      for await (const { log, file, reader } of openLogs(logs, readAhead)) {
        while (reader.next()) {
          if (isPauseDue()) await pause();
          this.#add(reader);
        }
        const damage = damageAtEnd(log, file, reader);
        if (damage !== null) throw damage;
        count++;
      }
    });
    return count;
  }

  #add({ bytes, start, end, zxid }: LogRecord): void {
    const timeMs = timeIn(bytes, start);
    if (zxid > (this.last?.zxid ?? 0)) this.last = { zxid, timeMs };
    this.highestZxid = Math.max(this.highestZxid, zxid);
    this.hasWanted ||= zxid === this.#wanted?.zxid && timeMs === this.#wanted.timeMs;
    this.#unreached.delete(zxid);
    if (zxid <= this.#afterZxid || !this.#needsChanges) return;
    for (const change of decodeTransaction(bytes, start, end).changes) {
      this.#numbers?.addChange(change);
      if ('data' in change) this.#access?.addWrite(change.path, change.data, { zxid, timeMs });
      if (change.type === 'setAcl' && change.path === '/')
        this.#access?.addRootAcl(change.acl, { zxid, timeMs });
    }
  }

  #addZnode(znode: PastZnode, snapshot: Stamp): void {
    const { path, data, mzxid, mtime } = znode;
    this.#numbers?.addZnode(znode);
    if (mzxid > this.#afterZxid) this.#access?.addWrite(path, data, { zxid: mzxid, timeMs: mtime });
    // An ACL has no zxid. That in the snapshot of a restore may be older than its name.
    if (path === '/' && counterOf(snapshot.zxid) !== 0)
      this.#access?.addRootAcl(znode.acl, snapshot);
  }

  get #needsChanges(): boolean {
    return this.#numbers !== null || this.#access !== null;
  }

  async #attempt(read: () => Promise<void>): Promise<void> {
    try {
      await read();
    } catch (error) {
      const kinds = [ArchiveError, DiskError, StorageError, JuteError];
      if (!kinds.some((kind) => error instanceof kind)) throw error;
      this.damage ??= error as Error;
    }
  }
}
