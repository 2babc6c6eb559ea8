/**
 * The files `currentEpoch` and `acceptedEpoch` in `<dataDir>/version-2`: decimal text, replaced
 * atomically (`QuorumPeer.java`, `AtomicFileWritingIdiom.java`). A standalone server has none.
 */
import { decodeUtf8, epochOf, formatZxid, utf8, type Zxid } from '@meerkat/protocol';
import type { Disk, SmallFile } from '../../base/ports.ts';
import { lossCommand } from './loss-markers.ts';
import { StorageError } from './storage-error.ts';

/** The two epochs of a member. */
export interface Epochs {
  /** The last epoch whose complete history the member has. */
  readonly currentEpoch: number;
  /** The last epoch that the member has accepted from a prospective leader. */
  readonly acceptedEpoch: number;
}

const currentEpochFile = 'currentEpoch';
const acceptedEpochFile = 'acceptedEpoch';

/**
 * Reads the epochs at the start and checks them against the last transaction, like
 * `QuorumPeer.loadDataBase`. A missing file is created from the transaction's epoch. A
 * `currentEpoch` that is behind it is corrected if that epoch was accepted, or if a
 * `currentEpoch.tmp` shows that it was about to be replaced.
 *
 * A learner makes its history durable before it writes `currentEpoch`, so a crash in between leaves
 * a log that is ahead of the file. Java needs the temporary file to start then. Here the accepted
 * epoch is enough: histories are written in order, so a member with a transaction of an epoch has
 * everything that the epoch began with.
 *
 * @param directory the `version-2` directory of `dataDir`
 * @throws StorageError `epochsDisagree`
 */
export function loadEpochs(disk: Disk, directory: string, lastZxid: Zxid): Epochs {
  const zxidEpoch = Math.max(0, epochOf(lastZxid));
  let currentEpoch = readEpoch(disk, `${directory}/${currentEpochFile}`);
  if (currentEpoch === null) {
    currentEpoch = zxidEpoch;
    writeCurrentEpoch(disk, directory, currentEpoch);
  }
  if (zxidEpoch > currentEpoch) {
    const temporary = readEpoch(disk, `${directory}/${currentEpochFile}.tmp`) ?? -1;
    const promised = readEpoch(disk, `${directory}/${acceptedEpochFile}`) ?? -1;
    if (temporary < zxidEpoch && promised < zxidEpoch) {
      throw disagree(
        `${directory}/${currentEpochFile}`,
        `The current epoch is ${currentEpoch}, but the last transaction ${formatZxid(lastZxid)} ` +
          'belongs to a later one',
      );
    }
    currentEpoch = Math.max(temporary, zxidEpoch);
    writeCurrentEpoch(disk, directory, currentEpoch);
  }
  let acceptedEpoch = readEpoch(disk, `${directory}/${acceptedEpochFile}`);
  if (acceptedEpoch === null) {
    acceptedEpoch = Math.max(zxidEpoch, currentEpoch);
    writeAcceptedEpoch(disk, directory, acceptedEpoch);
  }
  if (acceptedEpoch < currentEpoch) {
    throw disagree(
      `${directory}/${acceptedEpochFile}`,
      `The accepted epoch ${acceptedEpoch} is earlier than the current epoch ${currentEpoch}`,
    );
  }
  return { currentEpoch, acceptedEpoch };
}

/**
 * Returns `currentEpoch` as it is on disk; 0 when there is none.
 * @throws StorageError `epochsDisagree`
 */
export function readCurrentEpoch(disk: Disk, directory: string): number {
  return readEpoch(disk, `${directory}/${currentEpochFile}`) ?? 0;
}

/** Returns `currentEpoch` if it is after that of `historyId`, which only another program leaves. */
export function laterEpoch(disk: Disk, directory: string, recordedEpoch: number): number | null {
  try {
    const epoch = readCurrentEpoch(disk, directory);
    return epoch > recordedEpoch ? epoch : null;
  } catch (error) {
    // A member reports this when it loads its epochs, and a standalone server needs none.
    if (!(error instanceof StorageError)) throw error;
    return null;
  }
}

/** Replaces `currentEpoch`, durably. The complete history of the epoch must be durable before. */
export function writeCurrentEpoch(disk: Disk, directory: string, epoch: number): void {
  disk.replaceSmallFile(`${directory}/${currentEpochFile}`, utf8(String(epoch)));
}

/** Replaces `acceptedEpoch`, durably. */
export function writeAcceptedEpoch(disk: Disk, directory: string, epoch: number): void {
  disk.replaceSmallFile(`${directory}/${acceptedEpochFile}`, utf8(String(epoch)));
}

/** Returns the file of an epoch, for a write in the background. */
export function epochFile(directory: string, name: keyof Epochs, epoch: number): SmallFile {
  return { path: `${directory}/${name}`, bytes: utf8(String(epoch)) };
}

function readEpoch(disk: Disk, path: string): number | null {
  const bytes = disk.readSmallFile(path);
  if (bytes === null) return null;
  const text = decodeUtf8(bytes, 0, bytes.length).trim();
  const epoch = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(epoch))
    throw disagree(path, `The epoch is "${text}", expected a number`);
  return epoch;
}

function disagree(file: string, what: string): StorageError {
  return new StorageError(
    'epochsDisagree',
    { file },
    what,
    'If meerkat restore was interrupted, run it again. If the other voters are a quorum, run ' +
      `${lossCommand('discard', null)}. Otherwise remove the files ${currentEpochFile} and ` +
      `${acceptedEpochFile}: the next start takes the epoch of the last transaction.`,
  );
}
