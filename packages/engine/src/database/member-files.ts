/**
 * Keeps the files of a member from starting a standalone server by mistake, as with a zoo.cfg that
 * has lost `server.N` lines. That server would grant the locks that its ensemble grants too.
 */
import type { Disk } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  dataDirectoriesOf,
  type HistoryRecord,
  isRestoredEpoch,
  listSnapshots,
  lossCommand,
  noOwner,
  noRecord,
  StorageError,
} from '../storage/index.ts';
import { laterEpoch, recordIn } from './history-proof.ts';

/** Returns null for a member, and for files that have had no other voters or have left them. */
export function memberFilesError(disk: Disk, config: ReplicaConfig): StorageError | null {
  const directories = dataDirectoriesOf(config);
  const { snapshots } = directories;
  if (config.ensemble !== null || listSnapshots(disk, snapshots).length === 0) return null;
  const record = recordIn(disk, directories) ?? noRecord;
  const later = laterEpoch(disk, directories, record);
  // No member has served from files that are still in the epoch of their restore.
  if (isRestoredEpoch(disk, snapshots, later ?? record.epoch)) return null;
  const { lists, aloneZxid } = record;
  const wasOnlyVoter = lists.length > 0 && lists.every(({ voters }) => voters.length <= 1);
  // The record says nothing about the epochs in which ZooKeeper has used the files.
  if (later === null && (!isOfMember(record) || aloneZxid >= 0 || wasOnlyVoter)) return null;
  return new StorageError(
    'filesOfMember',
    { file: snapshots },
    'These are the files of a member of an ensemble, but zoo.cfg has fewer than two server.N lines',
    'Put the lines back. Only if the other members are gone for good, or this is a copy for a ' +
      `test, run ${lossCommand('accept', config)}: beside its ensemble, a standalone server grants ` +
      'the same locks again.',
  );
}

/** Whether a member has served from the files last. */
export function isOfMember({ joined, owner, epoch }: HistoryRecord): boolean {
  return joined.length > 0 || (owner === null ? epoch > 0 : owner !== noOwner);
}
