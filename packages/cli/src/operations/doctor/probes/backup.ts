import type { ArchiverStatus, FullBackup, Range } from '@meerkat/archive';
import {
  readIdentity,
  readStatus,
  requireIdentity,
  requireJoined,
} from '../../backup/member-files.ts';
import { openLine } from '../../stores/open-repository.ts';

/** The backup of a member. */
export interface BackupState {
  readonly status: ArchiverStatus | null;
  /** The restorable parts of the current line, or the failure to read or write the store. */
  readonly ranges: readonly StoredRange[] | Error;
}

/** A restorable part of a backup. */
export interface StoredRange extends Pick<Range, 'fromZxid' | 'throughZxid'> {
  readonly fullBackups: readonly Pick<FullBackup, 'zxid' | 'drilled' | 'createdMs'>[];
}

/** Returns null when the member has joined no store. */
export async function probeBackup(dataDir: string): Promise<BackupState | null> {
  if (readIdentity(dataDir) === null) return null;
  const ranges = await storedRanges(dataDir).catch((error: Error) => error);
  return { status: readStatus(dataDir), ranges };
}

async function storedRanges(dataDir: string): Promise<Range[]> {
  const identity = requireIdentity(dataDir);
  const { repository, line } = await openLine(identity.store, identity.keyFile);
  // `backup init` has left this empty object, so the write tests only the permission.
  await requireJoined(identity, repository).objects.store.putIfAbsent('probe', []);
  return line.ranges();
}
