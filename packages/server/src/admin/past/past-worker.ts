/** The program of the thread that answers `PastQueries`. It gets one request at a time. */
import { resolve } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import {
  ArchiveError,
  dataBefore,
  folderSource,
  IndexFolder,
  LogSearch,
  resolvePoint,
  type Source,
  SubtreeTooLargeError,
  subtreeAt,
} from '@meerkat/archive';
import { DiskError, type ReplicaConfig, versionDirectory } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { NodeDisk } from '../../ports/node-disk.ts';
import { adminLimits } from '../base/limits.ts';
import type { Answers } from '../base/query-types.ts';
import type { PastLevel, PastQueries } from './queries.ts';

/** The data that the thread starts with. */
export type PastFolders = Pick<ReplicaConfig, 'dataDir' | 'dataLogDir'>;

/** A message to the thread. */
export interface PastRequest {
  readonly name: keyof PastQueries;
  readonly args: unknown[];
}

/** Its answer. Any other error ends the thread. */
export type PastReply =
  | { readonly value: unknown }
  | { readonly failure: 'missing' | 'tooLarge' | 'disk' };

const { dataDir, dataLogDir } = workerData as PastFolders;
const disk = new NodeDisk();
const files = folderSource(disk, {
  snapshots: resolve(dataDir, versionDirectory),
  logs: resolve(dataLogDir, versionDirectory),
});
/** The first zxid after the last unverified election that the current request has crossed. */
let unverifiedZxid: number | null = null;
const source: Source = {
  ...files,
  onUnverified({ firstZxid }) {
    unverifiedZxid = firstZxid;
  },
};
const indexes = new IndexFolder(disk, resolve(dataLogDir), 'read');

const answers: Answers<PastQueries> = {
  pastPoint: async (point) => ({ ...(await resolvePoint(source, point)), unverifiedZxid }),
  pastLevel,
  async pastData(path, zxid) {
    const found = await dataBefore(await LogSearch.open(source, indexes), [path], zxid);
    return unverifiedZxid === null ? found.get(path) : undefined;
  },
};

parentPort?.on('message', (request: PastRequest) => {
  void answer(request).then((reply) => parentPort?.postMessage(reply));
});

async function answer({ name, args }: PastRequest): Promise<PastReply> {
  unverifiedZxid = null;
  try {
    return { value: await (answers[name] as (...args: unknown[]) => unknown)(...args) };
  } catch (error) {
    if (error instanceof SubtreeTooLargeError) return { failure: 'tooLarge' };
    if (error instanceof ArchiveError) return { failure: 'missing' };
    if (error instanceof DiskError) return { failure: 'disk' };
    throw error;
  }
}

async function pastLevel(path: string, zxid: number): Promise<PastLevel | null> {
  const options = { depth: 1, bytesMax: adminLimits.pastLevelBytesMax };
  const [znode, ...children] = (await subtreeAt(source, path, asZxid(zxid), options)).list();
  if (znode?.path !== path) return null;
  const nameStart = path === '/' ? 1 : path.length + 1;
  return {
    znode,
    unverifiedZxid,
    names: children.map((child) => `${child.path.slice(nameStart)}/`).join(''),
    ephemerals: Uint8Array.from(children, ({ kind }) => Number(kind === 'ephemeral')),
    // The server makes the children of /zookeeper without counting them.
    parents: Uint8Array.from(children, (child) =>
      Number(child.createCounter !== 0 || child.path === '/zookeeper'),
    ),
  };
}
