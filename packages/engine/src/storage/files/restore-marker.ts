/**
 * The file `restored` beside the epoch files: the epoch of the last restore, as decimal text. It
 * has no effect once the member has entered a later epoch. ZooKeeper ignores it. Format 1 has no
 * marker, because earlier releases accept nothing but the number.
 */

import { utf8 } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import { readSideFile } from './side-files.ts';

/** Records, durably, that a restore has written the files of `epoch`. */
export function writeRestoreMarker(disk: Disk, directory: string, epoch: number): void {
  disk.replaceSmallFile(`${directory}/${fileName}`, utf8(String(epoch)));
}

/**
 * Whether `epoch` comes from a restore, so that no quorum has ever accepted it.
 *
 * @throws StorageError `formatUnknown`
 */
export function isRestoredEpoch(disk: Disk, directory: string, epoch: number): boolean {
  const path = `${directory}/${fileName}`;
  return disk.sizeBytes(path) > 0 && readSideFile(disk, path) === String(epoch);
}

const fileName = 'restored';
