import {
  type Clock,
  type DataDirectories,
  type Disk,
  DiskError,
  listSnapshots,
  Purge,
  type Replica,
  type SnapshotConfig,
  type TimerListener,
} from '@meerkat/engine';
import { purgeHistory } from './history/purge-history.ts';
import type { Log } from './logging/log.ts';
import { dataVolumes } from './ports/data-volumes.ts';
import { SpaceKeeper } from './space-keeper.ts';

/** The parts of a server that a `PurgeTask` uses. */
export interface PurgeParts {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly replica: Replica;
  /** See `MemberBackup.storedZxid`. Default: there is no backup. */
  storedZxid?(): number | null;
}

/**
 * Deletes old snapshots and logs, with their authors and indexes, at the start and then every
 * `autopurge.purgeInterval` (`DatadirCleanupManager.java`), and earlier when space gets short.
 * Only a lack of space removes logs that the backup still needs.
 */
export class PurgeTask implements TimerListener {
  readonly #parts: PurgeParts;
  readonly #clock: Clock;
  readonly #config: SnapshotConfig;
  readonly #directories: DataDirectories;
  readonly #replica: Replica;
  readonly #purge: Purge;
  readonly #space: SpaceKeeper;
  #timer = 0;

  constructor(ports: PurgeParts, config: SnapshotConfig, directories: DataDirectories, log: Log) {
    this.#parts = ports;
    this.#clock = ports.clock;
    this.#replica = ports.replica;
    this.#config = config;
    this.#directories = directories;
    this.#purge = new Purge(ports.disk, {
      onPurged(count: number): void {
        if (count > 0) log.info('old snapshots and logs deleted', { files: count });
        purgeHistory(directories.logs).catch(({ message }: Error) => {
          log.warn('old authors and indexes could not be deleted', { error: message });
        });
      },
      onPurgeFailed(path: string, error: DiskError): void {
        log.warn('an old file could not be deleted', { path, error: error.message });
      },
    });
    const { clock, disk, replica } = ports;
    this.#space = new SpaceKeeper({
      clock,
      log,
      replica,
      retainCount: config.retainCount,
      snapshotBytes: () => {
        const { approximateDataBytes, znodes } = replica.state.tree;
        return approximateDataBytes + znodes.count * znodeRecordBytes;
      },
      measure: () => dataVolumes(disk, directories),
      purge: (count) => this.#start(count),
    });
  }

  /** Does nothing when `autopurge.purgeInterval` is 0. */
  start(): void {
    if (this.#config.purgeIntervalMs <= 0) return;
    this.onTimer();
    this.#space.onTimer();
  }

  onTimer(): void {
    // While the log is closed, the files are a mixture of two histories.
    const isReplacing = this.#replica.log === null;
    if (!isReplacing) this.#start(Math.max(this.#config.retainCount, this.#countForBackup()));
    const delayMs = isReplacing ? retryMs : this.#config.purgeIntervalMs;
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
  }

  close(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#space.close();
  }

  /** The number of snapshots that a purge has to keep, so that the logs after the backup stay. */
  #countForBackup(): number {
    const storedZxid = this.#parts.storedZxid?.() ?? null;
    if (storedZxid === null) return 0;
    try {
      const snapshots = listSnapshots(this.#parts.disk, this.#directories.snapshots);
      return snapshots.filter(({ zxid }) => zxid > storedZxid).length + 1;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // The purge reports a directory that cannot be read.
      return Number.POSITIVE_INFINITY;
    }
  }

  #start(retainCount: number): boolean {
    const { snapshots, logs } = this.#directories;
    return this.#purge.start(snapshots, logs, retainCount, this.#replica.damagedSnapshots);
  }
}

const retryMs = 1000;
/** Size of a znode in a snapshot without its path and data: two lengths, the ACL and the stat. */
const znodeRecordBytes = 76;
