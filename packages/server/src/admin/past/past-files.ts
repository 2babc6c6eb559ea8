import { resolve } from 'node:path';
import { folderSource, IndexFolder, LogSearch, type Source } from '@meerkat/archive';
import { type ReplicaConfig, versionDirectory } from '@meerkat/engine';
import { NodeDisk } from '../../ports/node-disk.ts';

/** The directories of a member. */
export type PastFolders = Pick<ReplicaConfig, 'dataDir' | 'dataLogDir'>;

/** The snapshots and logs of this member. Reading them blocks the thread. */
export class PastFiles {
  readonly source: Source;
  /** The first zxid after the last unverified election that the current query has crossed. */
  unverifiedZxid: number | null = null;
  readonly indexes: IndexFolder;
  readonly dataDir: string;

  /** @param onAccess called at each access to a file */
  constructor({ dataDir, dataLogDir }: PastFolders, onAccess?: () => void) {
    const disk = new NodeDisk(onAccess, onAccess);
    const snapshots = resolve(dataDir, versionDirectory);
    this.dataDir = resolve(dataDir);
    this.indexes = new IndexFolder(disk, resolve(dataLogDir), 'write');
    this.source = {
      ...folderSource(disk, { snapshots, logs: resolve(dataLogDir, versionDirectory) }),
      name: "this member's log",
      indexes: this.indexes,
      onUnverified: ({ firstZxid }) => {
        this.unverifiedZxid = firstZxid;
      },
    };
  }

  search(): Promise<LogSearch> {
    return LogSearch.open(this.source);
  }

  /** Whether the logs have transactions from before a reach. */
  async hides({ afterZxid }: Reach): Promise<boolean> {
    const [first] = await this.source.logs();
    return first !== undefined && first.zxid <= afterZxid;
  }
}

/** The transactions that a query may read: they are committed, and the visitor may see them. */
export interface Reach {
  readonly afterZxid: number;
  readonly throughZxid: number;
}
