import {
  type Disk,
  type DiskDone,
  finishAdoption,
  isRestoredEpoch,
  listLogs,
  listSnapshots,
  Membership,
  noRecord,
  OfflineDatabase,
  type Ports,
  type ReplicaConfig,
  readHistoryRecord,
  removeChain,
  snapshotFileName,
  versionDirectory,
  writeAcceptedEpoch,
  writeCurrentEpoch,
  writeHistoryRecord,
  writeRestoreMarker,
} from '@meerkat/engine';
import { epochOf, makeZxid } from '@meerkat/protocol';
import { beginPhase } from '../base/phases.ts';
import { folderSource } from '../source/folder-source.ts';
import type { Source } from '../source/source.ts';
import type { Chunks } from '../store/ports.ts';

/** The machine of a member. */
export interface MemberPorts extends Pick<Ports, 'disk' | 'clock' | 'random'> {
  /** Makes zoo.cfg refer to the dynamic configuration file with this version, durably. */
  useDynamicFile(version: number): void;
}

/**
 * The files of a member that is not running, and their replacement by a restored snapshot.
 *
 * One rename decides between the old and the new history, because the snapshot has a later zxid
 * than all other files. The directories stay: without them, a server would start with an empty
 * tree. `currentEpoch` is written last. While it and `acceptedEpoch` are behind the snapshot,
 * neither Meerkat nor ZooKeeper starts as a member of an ensemble.
 */
export class StoppedMember {
  readonly config: ReplicaConfig;
  readonly ports: MemberPorts;
  readonly #disk: Disk;
  readonly #directory: string;

  constructor(ports: MemberPorts, config: ReplicaConfig) {
    this.config = config;
    this.ports = ports;
    this.#disk = ports.disk;
    this.#directory = `${config.dataDir}/${versionDirectory}`;
  }

  /** Returns an empty database with the settings of this member. */
  newDatabase(): OfflineDatabase {
    return new OfflineDatabase(this.ports, this.config);
  }

  /** Returns the present files, and then those that restores have moved aside, newest first. */
  histories(): Source[] {
    const { dataDir, dataLogDir } = this.config;
    const former = this.#disk
      .list(dataDir)
      .filter((name) => name.startsWith(formerPrefix))
      .filter((name) => listSnapshots(this.#disk, `${dataDir}/${name}`).length > 0)
      .sort((a, b) => b.length - a.length || (a < b ? 1 : -1));
    return [versionDirectory, ...former].map((name) =>
      folderSource(this.#disk, { snapshots: `${dataDir}/${name}`, logs: `${dataLogDir}/${name}` }),
    );
  }

  /** Returns the latest epoch in the epoch files; 0 if they are missing or damaged. */
  acceptedEpoch(): number {
    return Math.max(...epochFiles.map((name) => this.#readEpoch(name)));
  }

  /** Returns the path of the snapshot with which a restore begins an epoch. */
  snapshotPath(epoch: number): string {
    return `${this.#directory}/${snapshotFileName(makeZxid(epoch, 0), 'none')}`;
  }

  /** Returns the directories to which the restore into an epoch moves the old files. */
  formerDirectories(epoch: number): string[] {
    const { dataDir, dataLogDir } = this.config;
    return [...new Set([dataDir, dataLogDir])].map((parent) => `${parent}/${formerPrefix}${epoch}`);
  }

  /**
   * Writes the snapshot beside the old files, where no server reads it.
   *
   * @param sizeBytes an estimate, for the progress
   */
  async stage(snapshot: Chunks, sizeBytes?: number): Promise<void> {
    const advance = beginPhase({ name: 'Writing the snapshot', unit: 'byte', total: sizeBytes });
    const file = this.#disk.create(this.#stagedPath, { compression: 'none', replace: true });
    try {
      let position = 0;
      for await (const chunk of snapshot) {
        await completion((done) => file.write(chunk, 0, chunk.length, position, false, done));
        position += chunk.length;
        advance(chunk.length);
      }
      await completion((done) => file.sync(done));
    } catch (error) {
      this.#disk.remove(this.#stagedPath);
      throw error;
    } finally {
      await completion((done) => file.close(done));
    }
  }

  /**
   * Makes the staged snapshot the history of this member.
   *
   * @param sourceId the id of the history that is replaced, for a member that has lost its own
   */
  async install(epoch: number, sourceId: string | null = null): Promise<void> {
    const disk = this.#disk;
    const { dataDir, dataLogDir } = this.config;
    for (const parent of [dataDir, dataLogDir]) disk.makeDirectory(`${parent}/${versionDirectory}`);
    // The next start would complete it, and delete the restored snapshot.
    finishAdoption(disk, dataDir, dataLogDir);
    writeRestoreMarker(disk, this.#directory, epoch);
    await completion((done) => disk.renameLater(this.#stagedPath, this.snapshotPath(epoch), done));
    await this.finish(epoch, sourceId);
  }

  /** Returns the epoch of an installation that has taken effect and is not finished; or null. */
  interruptedEpoch(): number | null {
    const epoch = epochOf(
      listSnapshots(this.#disk, this.#directory).at(-1)?.zxid ?? makeZxid(0, 0),
    );
    const isBehind = this.#readEpoch('currentEpoch') < epoch;
    return isBehind && isRestoredEpoch(this.#disk, this.#directory, epoch) ? epoch : null;
  }

  /** Moves the old files aside and enters the epoch. It can be repeated. */
  async finish(epoch: number, sourceId: string | null = null): Promise<void> {
    const disk = this.#disk;
    removeChain(disk, this.config);
    for (const parent of new Set([this.config.dataLogDir, this.config.dataDir])) {
      await this.#moveAside(parent, epoch);
    }
    this.#beginHistory(epoch, sourceId);
    this.#writeMembers(makeZxid(epoch, 0));
    writeAcceptedEpoch(disk, this.#directory, epoch);
    writeCurrentEpoch(disk, this.#directory, epoch);
  }

  get #stagedPath(): string {
    return `${this.config.dataDir}/unfinished-restore`;
  }

  async #moveAside(parent: string, epoch: number): Promise<void> {
    const disk = this.#disk;
    const [from, to] = [`${parent}/${versionDirectory}`, `${parent}/${formerPrefix}${epoch}`];
    const names = [...listLogs(disk, from), ...listSnapshots(disk, from)]
      .filter(({ zxid }) => epochOf(zxid) < epoch)
      .map(({ name }) => name)
      // This list may name a voter that was restored earlier and started too soon.
      .concat(disk.list(from).filter((name) => name === 'foreignVoters'));
    if (names.length > 0) disk.makeDirectory(to);
    for (const name of names) {
      await completion((done) => disk.renameLater(`${from}/${name}`, `${to}/${name}`, done));
    }
  }

  /** The restored members agree on a new id. Members with the old one then follow their quorum. */
  #beginHistory(epoch: number, sourceId: string | null): void {
    const snapshots = this.#directory;
    const logs = `${this.config.dataLogDir}/${versionDirectory}`;
    const old = readHistoryRecord(this.#disk, snapshots);
    const formerId = old?.id ?? old?.formerId ?? sourceId;
    writeHistoryRecord(this.#disk, { snapshots, logs }, { ...noRecord, formerId, epoch });
  }

  /** Members take the configuration with the highest version, also from a stale member. */
  #writeMembers(version: number): void {
    const { ensemble } = this.config;
    if (ensemble === null || ensemble.dynamicFile === null) return;
    const membership = new Membership(ensemble, this.#disk, true);
    membership.discardProposed();
    membership.activate({ ...ensemble.members, version });
    this.ports.useDynamicFile(version);
  }

  #readEpoch(name: string): number {
    const bytes = this.#disk.readSmallFile(`${this.#directory}/${name}`);
    const text = new TextDecoder().decode(bytes ?? undefined).trim();
    return /^\d{1,7}$/.test(text) ? Number(text) : 0;
  }
}

const formerPrefix = `${versionDirectory}.before-epoch-`;
const epochFiles = ['currentEpoch', 'acceptedEpoch'];

function completion(start: (done: DiskDone) => void): Promise<void> {
  return new Promise((resolve, reject) => start((error) => (error ? reject(error) : resolve())));
}
