/**
 * The file `restored` beside the epoch files: the epoch of the last restore, as decimal text. It
 * has no effect once the member has entered a later epoch. ZooKeeper ignores it.
 */
import { utf8 } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';

/** Records, durably, that a restore has written the files of `epoch`. */
export function writeRestoreMarker(disk: Disk, directory: string, epoch: number): void {
  disk.replaceSmallFile(`${directory}/${fileName}`, utf8(String(epoch)));
}

/** Whether `epoch` comes from a restore, so that no quorum has ever accepted it. */
export function isRestoredEpoch(disk: Disk, directory: string, epoch: number): boolean {
  const path = `${directory}/${fileName}`;
  const bytes = disk.sizeBytes(path) > 0 ? disk.readSmallFile(path) : null;
  const expected = utf8(String(epoch));
  return bytes?.length === expected.length && bytes.every((byte, at) => byte === expected[at]);
}

const fileName = 'restored';
