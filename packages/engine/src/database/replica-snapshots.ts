import { assert } from '@meerkat/protocol';
import type { Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import type { DataDirectories, SnapshotSource } from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { Database } from './database.ts';
import { SnapshotSchedule, type SnapshotScheduleOptions } from './snapshot-schedule.ts';

/** The replica whose snapshots are written. */
export interface SnapshotHost extends Pick<SnapshotScheduleOptions, 'log' | 'listener'> {
  /** Whether the log is open, and gets every transaction of the tree. */
  isLogging(): boolean;
  /** See `ReplicaStorageListener`. */
  isConfigBehind(): boolean;
}

/** Writes the snapshots of a replica, one at a time, and only of a tree that is fit for one. */
export class ReplicaSnapshots {
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #database: Database;
  readonly #host: SnapshotHost;
  /** Null before `prepare`. */
  #schedule: SnapshotSchedule | null = null;

  constructor(
    ports: Ports,
    config: ReplicaConfig,
    state: ReplicaState,
    database: Database,
    host: SnapshotHost,
  ) {
    this.#ports = ports;
    this.#config = config;
    this.#state = state;
    this.#database = database;
    this.#host = host;
  }

  get isWriting(): boolean {
    return this.#schedule?.isBusy === true;
  }

  /**
   * A snapshot is complete only together with the log of the time in which it was written. For a
   * fuzzy tree it is unknown up to which transaction the log is needed.
   */
  get canBegin(): boolean {
    const isExact = !this.#database.isFuzzy && !this.#host.isConfigBehind();
    return this.#host.isLogging() && isExact && this.#state.lastProcessedZxid >= 0;
  }

  /** Makes snapshots possible, after a recovery. Further calls change nothing. */
  prepare(directories: DataDirectories): void {
    const { disk, clock, random } = this.#ports;
    const { log, listener } = this.#host;
    this.#schedule ??= new SnapshotSchedule({
      disk,
      clock,
      random,
      config: this.#config,
      log,
      database: this.#database,
      directory: directories.snapshots,
      listener,
    });
  }

  /** See `SnapshotSchedule`. */
  onCommitted(count: number, bytes: number): void {
    if (this.canBegin) this.#schedule?.onCommitted(count, bytes);
  }

  /** Starts a snapshot. Returns false when one is being written. */
  begin(): boolean {
    return this.canBegin && (this.#schedule?.begin() ?? false);
  }

  /** Starts a snapshot while the log is closed, by default of the database. */
  beginWithoutLog(source: SnapshotSource = this.#database): void {
    const hasBegun = this.#schedule?.beginWithoutLog(source) === true;
    assert(hasBegun, 'no other snapshot is being written');
  }

  /** Cancels the current snapshot. No other one starts before `done`. */
  close(done: () => void): void {
    if (this.#schedule === null) done();
    else this.#schedule.close(done);
  }

  /** See `SnapshotWriter`. */
  abandon(): void {
    this.#schedule?.abandon();
  }
}
