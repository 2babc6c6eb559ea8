import { existsSync, mkdirSync } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import {
  type ArchivedMember,
  ArchiveError,
  Archiver,
  type ArchiverStatus,
  answerCall,
  type BackupStatus,
  backupLimits,
  CheckedStore,
  type Codec,
  DrillJournal,
  type ObjectStore,
  openCalls,
  Repository,
  recordWriter,
  Spool,
  StoreError,
} from '@meerkat/archive';
import {
  type BackupIdentity,
  readStatus,
  requireJoined,
  writeStatus,
} from '@meerkat/archive/member-files';
import { FolderStore, temporaryFile, WatchedFolder } from '@meerkat/archive/node';
import { DiskError } from '@meerkat/engine';
import { DataDirectoryLock, DirectoryLockedError, NodeDisk } from '@meerkat/server';
import { archiverLimits } from '../../base/limits.ts';

/** The settings of a `LocalArchiver`. */
export interface ArchiverSettings {
  readonly dataDir: string;
  readonly identity: BackupIdentity;
  readonly member: ArchivedMember;
  readonly store: ObjectStore;
  readonly codec: Codec;
  readonly intervalMs: number;
  /** Default: in `dataDir`. */
  readonly spool?: string | undefined;
  readonly spoolMb: number;
}

/** The archiver of a member on this machine, with its spool and its `backup.status`. */
export class LocalArchiver {
  readonly settings: ArchiverSettings;
  readonly #archiver: Archiver;
  #drills: Pick<BackupStatus, 'drill' | 'undrilledSinceMs'> = {};
  #rounds = 0;
  #isRecorded = false;
  #isTested = false;

  constructor(settings: ArchiverSettings) {
    const { dataDir, identity, member, codec } = settings;
    const folder = resolve(settings.spool ?? join(dataDir, 'backup-spool'), identity.storeId);
    this.settings = settings;
    this.#archiver = new Archiver({
      member,
      clock: { wallMs: Date.now },
      openRepository: () => this.#open(),
      spool: openSpool(folder, codec, settings.spoolMb * 1e6),
      lastStatus: readStatus(dataDir),
      stage: temporaryFile,
    });
  }

  /** @throws ArchiveError for a wrong key or store, but not for one that is down */
  async checkStore(): Promise<void> {
    await this.#open().catch((error: unknown) => {
      if (!(error instanceof StoreError)) throw error;
    });
  }

  /**
   * Runs a round, and saves its status.
   *
   * @throws ForkError
   */
  async runRound(): Promise<ArchiverStatus> {
    const { dataDir, intervalMs } = this.settings;
    const status = await this.#archiver.runRound();
    const isDue = this.#rounds++ % archiverLimits.roundsPerDrillCheck === 0 || !this.#drills.drill;
    if (isDue && status.problem === null) await this.#readDrills();
    const isOnDataDisk = status.problem === null && (await this.#isOnDataDisk());
    const { completeMs, ...rest } = status;
    // A restart does not make a backup younger or older.
    saveStatus(dataDir, {
      ...rest,
      ...(completeMs !== null && { completeMs }),
      ...this.#drills,
      intervalMs,
      isOnDataDisk,
    });
    return status;
  }

  /**
   * Tells a restore elsewhere that the member still serves. Call it once per `callCheckMs`, beside
   * the rounds, which can take long.
   */
  async answerCalls(): Promise<void> {
    const { store, member, identity } = this.settings;
    try {
      for (const call of await openCalls(store)) {
        await member.ask();
        await answerCall((await this.#open()).objects, call, identity);
      }
    } catch (error) {
      // The rounds report the store and the member.
      if (!(error instanceof ArchiveError || error instanceof DiskError)) throw error;
    }
  }

  /** Only this process may touch the store, which can hang. */
  async #isOnDataDisk(): Promise<boolean> {
    const { store, member } = this.settings;
    if (!(store instanceof WatchedFolder)) return false;
    const device = await store.device();
    const paths = [member.folders.snapshots, member.folders.logs];
    const stats = await Promise.all(paths.map((path) => stat(path).catch(() => null)));
    return stats.some((each) => each?.dev === device);
  }

  async #open(): Promise<Repository> {
    const { identity, store, codec, intervalMs } = this.settings;
    const repository = requireJoined(identity, await Repository.open(store, codec));
    if (!this.#isTested) await repository.refuseOverwriting();
    this.#isTested = true;
    if (!this.#isRecorded)
      this.#isRecorded = await recordWriter(repository.objects, identity, callCheckMs(intervalMs));
    return repository;
  }

  async #readDrills(): Promise<void> {
    try {
      const line = await (await this.#open()).currentLine();
      if (line === null) return;
      const drill = await new DrillJournal(line.objects).lastOf(line.number);
      // The drills of earlier releases leave only their full backups.
      const sinceMs = drill?.endedMs ?? (await line.fullBackups()).at(-1)?.createdMs;
      this.#drills = { drill, undrilledSinceMs: sinceMs ?? null };
    } catch (error) {
      // The next round reports the store.
      if (!(error instanceof ArchiveError)) throw error;
    }
  }
}

/** Returns the time between two runs of `LocalArchiver.answerCalls`. */
export function callCheckMs(intervalMs: number): number {
  return Math.ceil(Math.min(intervalMs, backupLimits.callCheckMsMax));
}

/**
 * Makes this process the only archiver of a member. Two would overwrite each other's status, and
 * their segments in a store of `--only-from`.
 *
 * @throws ArchiveError when another archiver runs
 */
export async function lockArchiver(dataDir: string): Promise<void> {
  const folder = join(dataDir, 'backup-lock');
  try {
    mkdirSync(folder, folderOptions);
    await DataDirectoryLock.acquire(folder);
  } catch (error) {
    // A full or read-only disk is no reason to stop the backup.
    if (!(error instanceof DirectoryLockedError)) return;
    throw new ArchiveError(
      `Another archiver runs for ${dataDir}. A server with backup.store has its own, so stop and ` +
        'disable `meerkat backup run`, the service meerkat-backup.',
    );
  }
}

/** Saves the reason why no round can run. */
export function saveProblem(dataDir: string, problem: string): void {
  saveStatus(dataDir, { state: 'waiting', problem, updatedMs: Date.now(), isOnDataDisk: false });
}

/** Changes fields of the status. A full disk is no reason to stop the backup. */
function saveStatus(dataDir: string, changes: Partial<BackupStatus>): void {
  try {
    writeStatus(dataDir, { ...firstStatus, ...readStatus(dataDir), ...changes });
  } catch (error) {
    process.stderr.write(`Cannot write the status of the backup: ${String(error)}\n`);
  }
}

const firstStatus: BackupStatus = {
  state: 'waiting',
  problem: null,
  updatedMs: 0,
  storedZxid: null,
  completeMs: null,
  spoolBytes: 0,
  isSpoolFull: false,
};

/** Returns the spool in a folder, which it creates if necessary. */
function openSpool(folder: string, codec: Codec, bytesMax: number): Spool {
  const disk = new NodeDisk();
  mkdirSync(folder, folderOptions);
  return new Spool(new CheckedStore(new SpoolFolder(folder), codec), {
    bytesMax,
    usedBytes: () =>
      disk
        .list(folder)
        .reduce((sum, name) => sum + Math.max(0, disk.sizeBytes(join(folder, name))), 0),
    freeBytes: () => (existsSync(folder) ? disk.freeBytes(folder) : 0),
  });
}

const folderOptions = { recursive: true, mode: 0o700 };

/** Every round lists the spool first. A folder that was deleted must not stop the backup. */
class SpoolFolder extends FolderStore {
  override async *list(prefix: string, afterKey?: string): AsyncGenerator<string> {
    await mkdir(this.address, folderOptions).catch(() => {});
    if (existsSync(this.address)) yield* super.list(prefix, afterKey);
  }
}
