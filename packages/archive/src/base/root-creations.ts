import {
  type DataFile,
  type LogSource,
  readSnapshot,
  type SnapshotTarget,
  storedLimits,
} from '@meerkat/engine';
import { JuteReader, readStatPersisted } from '@meerkat/protocol';
import { readAclList, readPath } from './transaction.ts';

/** The children that were ever created below the root. Their number never falls in one history. */
export interface RootCreations {
  readonly count: number;
  /** The `czxid` of those that still exist. */
  readonly zxids: readonly number[];
  /** The last creation or deletion of a child. */
  readonly lastChangeZxid: number;
}

/** Reads the creations that a snapshot shows; null if it is damaged or incomplete. */
export function readRootCreations(disk: LogSource, file: DataFile): RootCreations | null {
  const reader = new JuteReader();
  const zxids: number[] = [];
  let root = { cversion: 0, pzxid: 0 };
  const target: SnapshotTarget = {
    reset() {},
    loadSession() {},
    beginAcls() {},
    loadAcl(acls) {
      acls.readLongAsDouble();
      readAclList(acls);
    },
    loadNode(bytes, start, end) {
      const path = readPath(reader.reset(bytes, start, end));
      if (path.lastIndexOf('/') > 0) return;
      reader.readBuffer();
      reader.readLongAsDouble();
      const stat = readStatPersisted(reader);
      if (path.length <= 1) root = stat;
      // A fuzzy snapshot may have children that its root does not count yet.
      else if (stat.czxid > 0 && stat.czxid <= root.pzxid) zxids.push(stat.czxid);
    },
    finishLoad() {},
  };
  const loaded = readSnapshot(disk, file, target, storedLimits.itemBytesMax);
  return 'reason' in loaded ? null : { count: root.cversion, zxids, lastChangeZxid: root.pzxid };
}
