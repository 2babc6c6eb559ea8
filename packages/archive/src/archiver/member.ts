import type { Chain, Disk, LogSource } from '@meerkat/engine';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { folderSource, type SourceDisk } from '../source/folder-source.ts';
import type { Source } from '../source/source.ts';
import { startsWith } from '../store/chunks.ts';
import type { LogPosition } from '../store/segment.ts';

/** A Meerkat or Java server, as its archiver sees it. The archiver cannot change its files. */
export interface ArchivedMember {
  /** Its `myid`; 0 for a standalone server. */
  readonly id: string;
  readonly disk: LogSource & Pick<Disk, 'list'> & Partial<Pick<Disk, 'modifiedMs'>>;
  readonly folders: { readonly snapshots: string; readonly logs: string; readonly history: string };
  /** @throws ArchiveError unless the server is standalone or has a leader */
  ask(): Promise<MemberProgress>;
}

/** The answer of a member that serves clients. */
export interface MemberProgress {
  readonly isLeader: boolean;
  /** The last applied transaction, which is committed, or the start of the current epoch. */
  readonly zxid: Zxid;
  /** The epoch in which it serves, if it says. A follower's zxid may be of an earlier one. */
  readonly epoch?: number | undefined;
  /** No snapshot has replaced its logs after this zxid; null if it does not say. */
  readonly unbrokenFrom: number | null;
  /** The chain of its logs. Absent for a Java server. */
  readonly chain?: Chain | undefined;
  /** Absent for a Java server. */
  readonly history?: MemberHistory;
}

/** The history id in the files of a member, and the one that it had before a restore. */
export interface MemberHistory {
  readonly id: string | null;
  readonly formerId: string | null;
}

/** A new line would make the empty tree the latest state of the store. */
export const emptyStartRemedy: string =
  'If the ensemble has started with an empty tree, restore it: see docs/guides/recovery.md#the-ensemble-has-started-empty. ' +
  'If it is meant to be a new ensemble, give it another store.';

/** The restore comes first, since a new timeline would hide the backup behind wrong data. */
const newLineRemedy =
  'If the backup has the right data, restore it: see docs/guides/recovery.md#restore-the-ensemble. ' +
  'Only if this member has the right data, and the backup must continue from that, run ' +
  '`meerkat backup init <zoo.cfg> --new-timeline`, or, if it has not joined the store, ' +
  '`meerkat backup join <zoo.cfg> --store <store> --new-timeline`.';

/** The history of a member contradicts the stored one. */
export class ForkError extends ArchiveError {
  /** @param finding whole sentences, which the remedy follows */
  constructor(finding: string, remedy: string = newLineRemedy) {
    super(`${finding} ${remedy}`);
  }
}

/** @param hasStartedEmpty whether the member's history is known to begin after `zxid` */
export function forkAt(zxid: Zxid, hasStartedEmpty = false): ForkError {
  const finding = `The history has forked: the backup has a transaction ${formatZxid(zxid)} that is not in this member's history`;
  return hasStartedEmpty
    ? new ForkError(`${finding}.`, emptyStartRemedy)
    : new ForkError(
        `${finding}, so the member has lost writes (forceSync=no), or has other files.`,
      );
}

/** Returns the files of a member. Without their times, a snapshot may be of any age. */
export function memberSource({ disk, folders }: ArchivedMember): Source {
  const files: SourceDisk = {
    list: (folder) => disk.list(folder),
    sizeBytes: (path) => disk.sizeBytes(path),
    readRange: (path, position, length) => disk.readRange(path, position, length),
    openForReading: (path, compression) => disk.openForReading(path, compression),
    modifiedMs: (path) => disk.modifiedMs?.(path) ?? Infinity,
  };
  return folderSource(files, folders);
}

/**
 * Compares a transaction with the stored one. Members may differ in whether a digest follows it.
 *
 * @throws ForkError
 */
export function requireSameRecord({ zxid, record }: LogPosition, own: Uint8Array): void {
  if (record === null || startsWith(own, record) || startsWith(record, own)) return;
  throw forkAt(zxid);
}

/** Returns the error for logs that do not reach the last transaction of their member. */
export function shortLogsError({ folders }: ArchivedMember, endZxid: number): ArchiveError {
  return new ArchiveError(
    `The backup is incomplete: ${folders.logs} lacks the transactions after ${formatZxid(endZxid)}. ` +
      'Name the zoo.cfg if the server has a dataLogDir, and check that --server is this member.',
  );
}
