/** The empty file `cloned` in `dataDir`, which marks the result of `restore --clone`. */
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveError, type StoppedMember } from '@meerkat/archive';

/** Keeps the archiver and the later restores of a member from writing to the original's store. */
export function markClone({ config: { dataDir }, ports }: StoppedMember): void {
  const identity = join(dataDir, 'backup.id');
  if (existsSync(identity)) renameSync(identity, `${identity}.before-clone`);
  ports.disk.replaceSmallFile(join(dataDir, markerName), new Uint8Array());
}

/** @throws ArchiveError when the member is a clone */
export function refuseClone({ config: { dataDir } }: StoppedMember): void {
  const path = join(dataDir, markerName);
  if (!existsSync(path)) return;
  throw new ArchiveError(
    'Cannot restore: this member is a clone, and the backup would continue from it. ' +
      `Pass --clone, or remove ${path} if the store now belongs to this ensemble.`,
  );
}

const markerName = 'cloned';
