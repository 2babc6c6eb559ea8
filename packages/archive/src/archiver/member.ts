import type { Disk, LogSource } from '@meerkat/engine';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { startsWith } from '../store/chunks.ts';
import type { LogPosition } from '../store/segment.ts';

/** A Meerkat or Java server, as its archiver sees it. The archiver cannot change its files. */
export interface ArchivedMember {
  /** Its `myid`; 0 for a standalone server. */
  readonly id: string;
  readonly disk: LogSource & Pick<Disk, 'list'>;
  readonly folders: { readonly snapshots: string; readonly logs: string; readonly history: string };
  /** @throws ArchiveError unless the server is standalone or has a leader */
  ask(): Promise<MemberProgress>;
}

/** The answer of a member that serves clients. */
export interface MemberProgress {
  readonly isLeader: boolean;
  /** The last applied transaction, which is committed, or the start of the current epoch. */
  readonly zxid: Zxid;
  /** Its logs have no gap after this zxid; null if it does not say. */
  readonly unbrokenFrom: number | null;
}

/** The history of a member contradicts the stored one. */
export class ForkError extends ArchiveError {
  /** @param hasStartedEmpty whether the member's history is known to begin after `zxid` */
  constructor(zxid: Zxid, hasStartedEmpty = false) {
    const cause = hasStartedEmpty
      ? 'The ensemble has started with an empty tree. To get the old one back, see docs/worst-night.md.'
      : 'The member has lost writes (forceSync=no), or has other files.';
    super(
      `The history has forked: the backup ends with a transaction ${formatZxid(zxid)} that is not ` +
        `in this member's history. ${cause} ` +
        'If its state is the right one, continue with `meerkat backup init --new-line`.',
    );
  }
}

/**
 * Compares a transaction with the stored one. Members may differ in whether a digest follows it.
 *
 * @throws ForkError
 */
export function requireSameRecord({ zxid, record }: LogPosition, own: Uint8Array): void {
  if (record === null || startsWith(own, record) || startsWith(record, own)) return;
  throw new ForkError(zxid);
}

/** Returns the error for logs that do not reach the last transaction of their member. */
export function shortLogsError({ folders }: ArchivedMember, endZxid: number): ArchiveError {
  return new ArchiveError(
    `The backup is incomplete: ${folders.logs} lacks the transactions after ${formatZxid(endZxid)}. ` +
      'Name the zoo.cfg if the server has a dataLogDir, and check that --server is this member.',
  );
}
