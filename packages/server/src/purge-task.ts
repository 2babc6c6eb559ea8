import {
  type Clock,
  type DataDirectories,
  type Disk,
  type DiskError,
  Purge,
  type Replica,
  type SnapshotConfig,
  type TimerListener,
} from '@meerkat/engine';
import { purgeHistory } from './history/purge-history.ts';
import type { Log } from './logging/log.ts';
import { dataVolumes } from './ports/data-volumes.ts';
import { SpaceKeeper } from './space-keeper.ts';

/**
 * Deletes old snapshots and logs, with their authors and indexes, at the start and then every
 * `autopurge.purgeInterval` (`DatadirCleanupManager.java`), and earlier when space gets short.
 */
export class PurgeTask implements TimerListener {
  readonly #clock: Clock;
  readonly #config: SnapshotConfig;
  readonly #directories: DataDirectories;
  readonly #replica: Replica;
  readonly #purge: Purge;
  readonly #space: SpaceKeeper;
  #timer = 0;

  constructor(
    ports: { readonly clock: Clock; readonly disk: Disk; readonly replica: Replica },
    config: SnapshotConfig,
    directories: DataDirectories,
    log: Log,
  ) {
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
    if (!isReplacing) this.#start(this.#config.retainCount);
    const delayMs = isReplacing ? retryMs : this.#config.purgeIntervalMs;
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
  }

  close(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#space.close();
  }

  #start(retainCount: number): boolean {
    const { snapshots, logs } = this.#directories;
    return this.#purge.start(snapshots, logs, retainCount, this.#replica.damagedSnapshots);
  }
}

const retryMs = 1000;
/** Size of a znode in a snapshot without its path and data: two lengths, the ACL and the stat. */
const znodeRecordBytes = 76;
