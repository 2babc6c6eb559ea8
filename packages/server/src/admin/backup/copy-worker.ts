/**
 * The program of a thread that loads a snapshot and writes a copy that is complete without a log.
 * It sends the new file as its only message, or throws.
 */
import { basename, join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import {
  type DataFile,
  DiskError,
  listSnapshots,
  OfflineDatabase,
  type ReplicaConfig,
  SnapshotWriter,
  versionDirectory,
} from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { NodeClock } from '../../ports/node-clock.ts';
import { NodeDisk } from '../../ports/node-disk.ts';
import { NodeRandom } from '../../ports/node-random.ts';

/** The task of the thread. */
export interface CopyJob {
  readonly config: ReplicaConfig;
  readonly source: CopySource;
  /** The directory of the copy. */
  readonly directory: string;
}

/** A snapshot of this server, which its log completes; or one to restore, without its sessions. */
export type CopySource =
  | { readonly kind: 'own'; readonly file: DataFile; readonly throughZxid: number }
  | { readonly kind: 'upload'; readonly path: string };

const { config, source, directory } = workerData as CopyJob;
const disk = new NodeDisk();
const clock = new NodeClock();
const database = new OfflineDatabase({ disk, clock, random: new NodeRandom() }, config);

if (source.kind === 'own') {
  const { bytes } = database.load(source.file);
  // The copy must not take the space of the log.
  if (disk.freeBytes(directory) < 2 * bytes) throw new DiskError('ENOSPC', directory, 'write');
  database.replay(join(config.dataLogDir, versionDirectory), asZxid(source.throughZxid));
} else {
  const file = { path: source.path, name: basename(source.path), zxid: asZxid(0) };
  database.startOver(database.load(file));
}

new SnapshotWriter(
  disk,
  clock,
  {
    directory,
    compression: 'none',
    withLastZxid: source.kind === 'own' || config.snapshot.serializeLastProcessedZxid,
    sliceMs: config.limits.sliceMs,
    sliceBytes: config.limits.snapshotSliceBytes,
    beforeNaming: (done) => done(null),
  },
  {
    onSnapshotWritten: () => parentPort?.postMessage(listSnapshots(disk, directory)[0]),
    onSnapshotFailed(_zxid, error) {
      throw error;
    },
  },
).start(database.source);
