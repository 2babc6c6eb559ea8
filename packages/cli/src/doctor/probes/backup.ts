import type { ArchiverStatus, FullBackup, Range } from '@meerkat/archive';
import {
  type BackupIdentity,
  readIdentity,
  readStatus,
  requireIdentity,
  requireJoined,
} from '../../backup/member-files.ts';
import { openLine } from '../../source/open-repository.ts';

/** The backup of a member. */
export interface BackupState extends Pick<BackupIdentity, 'store' | 'keyFile'> {
  readonly status: ArchiverStatus | null;
  /** The restorable parts of the current line, or the failure to read or write the store. */
  readonly ranges: readonly StoredRange[] | Error;
  /** The end of the store, if the archiver has reported a later transaction as stored. */
  readonly lostAfterZxid?: number | undefined;
}

/** A restorable part of a backup. */
export interface StoredRange extends Pick<Range, 'fromZxid' | 'throughZxid'> {
  readonly fullBackups: readonly Pick<FullBackup, 'zxid' | 'drilled' | 'createdMs'>[];
}

/** Returns null when the member has joined no store. */
export async function probeBackup(dataDir: string): Promise<BackupState | null> {
  const identity = readIdentity(dataDir);
  if (identity === null) return null;
  // The store only grows after this status.
  const status = readStatus(dataDir);
  const stored = await readStore(dataDir, status).catch((ranges: Error) => ({ ranges }));
  return { store: identity.store, keyFile: identity.keyFile, status, ...stored };
}

async function readStore(
  dataDir: string,
  status: ArchiverStatus | null,
): Promise<Pick<BackupState, 'ranges' | 'lostAfterZxid'>> {
  const identity = requireIdentity(dataDir);
  const { repository, line } = await openLine(identity.store, identity.keyFile);
  // `backup init` has left this empty object, so the write tests only the permission.
  await requireJoined(identity, repository).objects.store.putIfAbsent('probe', []);
  const ranges = await line.ranges();
  if ((status?.storedLine ?? line.number) !== line.number) return { ranges };
  let endZxid = 0;
  for (const chain of await line.chains()) endZxid = Math.max(endZxid, (await chain.end()).zxid);
  return { ranges, lostAfterZxid: (status?.storedZxid ?? 0) > endZxid ? endZxid : undefined };
}
