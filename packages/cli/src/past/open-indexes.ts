import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { BackgroundIndexer, folderSource, IndexFolder } from '@meerkat/archive';
import { NodeDisk } from '@meerkat/server/offline';

/**
 * Returns the indexes of a member's logs. Only the owner of `dataLogDir` writes them: the server
 * could not write its authors into a folder that root has created.
 */
export function openIndexes(dataLogDir: string, disk: NodeDisk = new NodeDisk()): IndexFolder {
  const owner = statSync(dataLogDir, { throwIfNoEntry: false })?.uid;
  const isOwner = owner === (process.getuid?.() ?? owner);
  return new IndexFolder(disk, dataLogDir, isOwner ? 'write' : 'read');
}

/** Returns an indexer for the logs of a member. */
export function openIndexer(folders: { snapshots: string; logs: string }): BackgroundIndexer {
  const source = folderSource(new NodeDisk(), folders);
  return new BackgroundIndexer(source, openIndexes(dirname(folders.logs)));
}
