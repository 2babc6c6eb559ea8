import type { Clock, TimerListener, TransactionLog } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { serverLimits } from './base/limits.ts';
import type { Log } from './logging/log.ts';
import type { DataVolumes } from './ports/data-volumes.ts';

/** The parts of a server that a `SpaceKeeper` uses. */
export interface SpaceParts {
  readonly clock: Clock;
  readonly log: Log;
  /** `autopurge.snapRetainCount`. */
  readonly retainCount: number;
  readonly replica: {
    readonly log: Pick<TransactionLog, 'path' | 'fileBytes' | 'lastZxid'> | null;
    readonly isWritingSnapshot: boolean;
    beginSnapshot(): boolean;
  };
  /** The estimated size of the next snapshot. */
  snapshotBytes(): number;
  measure(): DataVolumes;
  /** Starts a purge that keeps this many snapshots. Returns false if one is running. */
  purge(retainCount: number): boolean;
}

/**
 * Takes snapshots and purges ahead of their schedules, so that the files of a small tree take
 * about half of the space that they can have.
 *
 * A purge keeps `retainCount + 1` logs, so a log has to end long before the space is short. An
 * early purge removes only the oldest files, because the archiver, learners and the history read
 * the others. Only a growing log causes any of this: nothing repeats while nothing is written.
 */
export class SpaceKeeper implements TimerListener {
  readonly #parts: SpaceParts;
  #measured = { path: '', fileBytes: 0, freeBytes: 0, timeMs: 0 };
  /** The end of the log at the last early snapshot, which may have failed. */
  #snapshotZxid = -1;
  /** Number of snapshots that the last early purge has kept, if it has freed nothing yet. */
  #kept = Number.POSITIVE_INFINITY;
  /** The oldest snapshot at that purge. */
  #oldestZxid = -1;
  #timer = 0;

  constructor(parts: SpaceParts) {
    this.#parts = parts;
  }

  onTimer(): void {
    const { clock, replica, log } = this.#parts;
    this.#timer = clock.startTimer(serverLimits.spaceCheckMs, this, 0);
    if (replica.log === null) return;
    const { path, fileBytes, lastZxid } = replica.log;
    const timeMs = clock.monotonicMs();
    const last = this.#measured;
    const isOld = timeMs - last.timeMs >= serverLimits.spaceAgeMsMax;
    const grownBytes = path === last.path ? fileBytes - last.fileBytes : Number.POSITIVE_INFINITY;
    if (grownBytes <= (isOld ? 0 : last.freeBytes * serverLimits.spaceGrowthShare)) return;
    this.#measured = { ...last, path, fileBytes, timeMs };
    let volumes: DataVolumes;
    try {
      volumes = this.#parts.measure();
    } catch (error) {
      const fields = { error: errorText(error) };
      return log.warnRateLimited('space', 'autopurge cannot measure the data files', fields);
    }
    const { freeBytes } = volumes.logs;
    this.#measured.freeBytes = freeBytes;
    this.#purgeIfShort(volumes);
    if (!this.#isSnapshotDue(volumes) || !replica.beginSnapshot()) return;
    this.#snapshotZxid = lastZxid;
    log.info('taking a snapshot early, so that old logs can be deleted in time', { freeBytes });
  }

  close(): void {
    this.#parts.clock.cancelTimer(this.#timer);
  }

  #purgeIfShort({ snapshots, logs }: DataVolumes): void {
    const { retainCount } = this.#parts;
    const oldestZxid = snapshots.files[0]?.zxid ?? -1;
    if (oldestZxid !== this.#oldestZxid) this.#kept = Number.POSITIVE_INFINITY;
    const isShort = [snapshots, logs].some(({ usedBytes, freeBytes }) => usedBytes > freeBytes);
    if (!isShort || snapshots.files.length <= retainCount) return;
    // A purge does not count damaged snapshots, so after one without a result the next keeps fewer.
    const count = Math.min(this.#kept, snapshots.files.length);
    const kept = Math.max(retainCount, Math.floor(count * serverLimits.earlyPurgeKeptShare));
    if (!this.#parts.purge(kept)) return;
    this.#kept = kept;
    this.#oldestZxid = oldestZxid;
  }

  #isSnapshotDue({ snapshots, logs }: DataVolumes): boolean {
    const { replica, retainCount } = this.#parts;
    if (replica.isWritingSnapshot) return false;
    const afterZxid = Math.max(this.#snapshotZxid, snapshots.files.at(-1)?.zxid ?? -1);
    const { path, fileBytes } = this.#measured;
    const loggedBytes = logs.files
      .filter(({ zxid }) => zxid > afterZxid)
      .reduce((sum, file) => sum + (file.path === path ? fileBytes : file.bytes), 0);
    // This many files exist just before a purge, half of them snapshots.
    const parts = 2 * (retainCount + 1);
    const snapshotBytes = this.#parts.snapshotBytes();
    // More snapshots of a large tree would only fill the volume sooner.
    const fits =
      snapshotBytes * parts <= snapshots.usedBytes + snapshots.freeBytes &&
      snapshotBytes * 2 <= snapshots.freeBytes;
    const bytesMin = Math.max(snapshotBytes, serverLimits.earlySnapshotLogBytesMin);
    return fits && loggedBytes >= Math.max(bytesMin, logs.freeBytes / parts);
  }
}
