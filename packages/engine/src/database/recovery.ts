import { assert, asZxid } from '@meerkat/protocol';
import type { Disk, Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  checkDataDirectories,
  type DataDirectories,
  dataDirectoriesOf,
  isDamage,
  makeDataDirectories,
  type RecoveryReport,
  removeLeftovers,
  StorageError,
} from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { Database } from './database.ts';
import type { NeededFiles } from './needed-files.ts';
import { Start } from './start.ts';
import type { StoredHistory } from './stored-history.ts';

/** Keeps a member from trusting its files, for a reason that they cannot show. */
export interface Veto {
  /** Is read again for each message, so it may change. */
  readonly reason: StorageError;
  /** A leader's snapshot has replaced the files. */
  onEnded(): void;
}

/** The replica whose files are recovered. */
export interface Recovered {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  onDirectoriesOpened(): void;
  onDistrusted(error: StorageError): void;
}

/** Loads the database from the files, or leaves a member without one if it cannot trust them. */
export class Recovery {
  readonly start: Start;
  readonly #disk: Disk;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #database: Database;
  readonly #host: Recovered;
  #veto: Veto | null = null;
  #directories: DataDirectories | null = null;
  #damagedSnapshots: readonly string[] = [];

  constructor(
    ports: Ports,
    config: ReplicaConfig,
    state: ReplicaState,
    database: Database,
    host: Recovered,
  ) {
    this.start = new Start(ports, config, database, host.history);
    this.#disk = ports.disk;
    this.#config = config;
    this.#state = state;
    this.#database = database;
    this.#host = host;
  }

  /** The data directories; null before the first recovery. */
  get directories(): DataDirectories | null {
    return this.#directories;
  }

  /** The paths of the snapshots that the last recovery could not use. */
  get damagedSnapshots(): readonly string[] {
    return this.#damagedSnapshots;
  }

  /** See `Veto`; null when there is none any more. */
  get veto(): StorageError | null {
    return this.#veto?.reason ?? null;
  }

  mustHaveDirectories(): DataDirectories {
    assert(this.#directories !== null, 'the directories are known after recovery');
    return this.#directories;
  }

  /** Trusts the files again, because a leader's snapshot has replaced them. */
  onReplaced(): void {
    this.#veto?.onEnded();
    this.#veto = this.#host.history.doubt = null;
  }

  /**
   * Recovers the database from disk. A member whose data cannot be trusted has no history then
   * (`lastZxid` -1), and its vote does not count until its leader has sent a snapshot.
   *
   * @throws StorageError when the data of a standalone replica cannot be trusted
   * @throws DiskError when it cannot be read
   */
  recover(veto: Veto | null = this.#veto): RecoveryReport {
    this.#veto = veto;
    if (this.#config.ensemble === null) return this.#recover();
    if (veto !== null) return this.distrust(veto.reason);
    try {
      return this.#recover();
    } catch (error) {
      if (!(error instanceof StorageError) || !isDamage(error)) throw error;
      return this.distrust(error);
    }
  }

  /** Continues without a history. */
  distrust(error: StorageError): RecoveryReport {
    const [disk, directories] = [this.#disk, dataDirectoriesOf(this.#config)];
    checkDataDirectories(disk, directories, this.#config.snapshot.datadirAutocreate);
    makeDataDirectories(disk, directories);
    this.#directories = directories;
    this.#host.onDirectoriesOpened();
    this.#host.history.doubt = error;
    this.#host.history.recorder.forget();
    // Otherwise an incomplete snapshot would stay until the next start.
    removeLeftovers(disk, directories);
    this.#database.reset();
    this.#state.lastProcessedZxid = -1;
    this.#host.onDistrusted(error);
    const report: RecoveryReport = {
      directories,
      lastZxid: asZxid(-1),
      fresh: false,
      snapshot: null,
      chain: null,
      skippedSnapshots: [],
      replay: null,
      repairs: [],
      files: [],
    };
    this.#host.needed.onRecovered(report);
    return report;
  }

  #recover(): RecoveryReport {
    const report = this.start.run();
    this.#directories = report.directories;
    this.#host.onDirectoriesOpened();
    this.#host.needed.onRecovered(report);
    this.#damagedSnapshots = report.skippedSnapshots.map(({ file }) => file);
    const snapshotZxid = report.snapshot?.zxid ?? 0;
    const acceptedZxid = this.#host.history.record?.acceptedZxid ?? -1;
    // A learner that got these transactions would not get this tree.
    if (acceptedZxid >= snapshotZxid) this.#database.disownLog();
    this.#state.lastProcessedZxid = report.lastZxid;
    return report;
  }
}
