import { statSync } from 'node:fs';
import { beginPhase } from '@meerkat/archive';
import {
  type AcceptedTree,
  dataDirectoriesOf,
  listLogs,
  listSetAside,
  loadEpochs,
  OfflineDatabase,
  type RecoveryReport,
  type ReplicaConfig,
  readChainFile,
  type SetAsideFiles,
  type StorageError,
} from '@meerkat/engine';
import { NodeClock, NodeRandom } from '@meerkat/server';
import { allowCollections, SecondTree } from '@meerkat/server/offline';
import { FrozenDisk } from './frozen-disk.ts';
import { measureTree, type TreeFigures } from './tree-figures.ts';

/** The state of a member's files. */
export interface DataFiles {
  /** The result that a start of the server would have. */
  readonly recovery: RecoveryReport | Error;
  /** Replayed transactions whose digest is not that of the tree. */
  readonly digestMismatches: number;
  /** The row of the start that would open the files; null if none would. */
  readonly row: string | null;
  /** Why a server would not trust the recovered state; null when it would. */
  readonly doubt: StorageError | null;
  readonly setAside: readonly SetAsideFiles[];
  /** Null when there is none to load. */
  readonly tree: TreeFigures | null;
  /** The `version-2` directories and their files. */
  readonly entries: readonly FileEntry[];
}

/** A file or directory. */
export interface FileEntry {
  readonly path: string;
  readonly mode: number;
  readonly uid: number;
  /** The owner of its `version-2`. */
  readonly folderUid: number;
  /** Whether the server may be writing it at this moment. */
  readonly isBusy: boolean;
}

/**
 * Rehearses the server's start, with its own code. Beside a server that may run, the result is a
 * `MemoryShortError` if the memory has no room for that.
 *
 * @param dataBytes the size of the server's data; 0 if it has not told
 */
export function probeDataFiles(config: ReplicaConfig, mayRun: boolean, dataBytes = 0): DataFiles {
  allowCollections();
  const memory = mayRun ? new SecondTree() : null;
  const advance = beginPhase({ name: 'Reading the data files', unit: 'byte' });
  const disk = new FrozenDisk((bytes) => {
    advance(bytes);
    memory?.check();
  });
  const { snapshots, logs } = dataDirectoriesOf(config);
  const entries: FileEntry[] = [];
  let setAside: readonly SetAsideFiles[] = [];
  try {
    // The chain of a running server must not name logs that are later than the listing.
    readChainFile(disk, logs);
    setAside = listSetAside(disk, config);
    for (const folder of new Set([snapshots, logs])) {
      for (const entry of entriesOf(folder, disk.list(folder), mayRun)) entries.push(entry);
    }
    memory?.check(dataBytes);
    const newest = listLogs(disk, logs).at(-1);
    if (mayRun && newest !== undefined) disk.freezeEnd(newest);
    const database = databaseOn(disk, config);
    const { digestMismatches, row, doubt, ...recovery } = database.recover();
    if (config.ensemble !== null) loadEpochs(disk, snapshots, recovery.lastZxid);
    const tree = recovery.files.length > 0 ? measureTree(database.tree, recovery, disk) : null;
    return { recovery, digestMismatches, row, doubt, setAside, tree, entries };
  } catch (error) {
    return {
      recovery: error as Error,
      digestMismatches: 0,
      row: null,
      doubt: null,
      setAside,
      tree: null,
      entries,
    };
  }
}

/** Rehearses what the server makes of files that it cannot recover, once the loss is accepted. */
export function probeSalvage(config: ReplicaConfig): AcceptedTree {
  return databaseOn(new FrozenDisk(), config).salvage();
}

function databaseOn(disk: FrozenDisk, config: ReplicaConfig): OfflineDatabase {
  return new OfflineDatabase({ disk, clock: new NodeClock(), random: new NodeRandom() }, config);
}

/** A file that has not changed for this long is no longer being written. */
const busyMs = 60_000;

function* entriesOf(
  folder: string,
  names: readonly string[],
  mayRun: boolean,
): Generator<FileEntry> {
  let folderUid: number | undefined;
  for (const path of [folder, ...names.map((name) => `${folder}/${name}`)]) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) continue;
    const { mode, uid, mtimeMs } = stats;
    folderUid ??= uid;
    yield { path, mode, uid, folderUid, isBusy: mayRun && Date.now() - mtimeMs < busyMs };
  }
}
