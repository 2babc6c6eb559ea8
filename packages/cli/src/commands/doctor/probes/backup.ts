import type { BackupStatus, FullBackup, Range } from '@meerkat/archive';
import {
  type BackupIdentity,
  readBackupFiles,
  requireIdentity,
  requireJoined,
} from '@meerkat/archive/member-files';
import { hostOf, isOneMachine } from '@meerkat/server/members';
import type { LoadedConfiguration } from '@meerkat/server/offline';
import { openLine } from '../../../past/open-repository.ts';

/** The backup of a member. */
export interface BackupState extends Pick<BackupIdentity, 'store' | 'keyFile'> {
  readonly status: BackupStatus | null;
  /** Whether zoo.cfg has `backup.store`. */
  readonly isSupervised?: boolean;
  /** Whether all members are on this machine, as in a trial. */
  readonly isOneMachine?: boolean;
  /** The value of `backup.drillInterval`; null for `never`. */
  readonly drillIntervalMs?: number | null;
  /**
   * The restorable parts of the current line, or the failure to read or write the store; null until
   * the member has joined the store of `backup.store`.
   */
  readonly ranges: readonly StoredRange[] | Error | null;
  /** Whether the store is one of `--only-from`, where a test of a write would leave an object. */
  readonly isWriteUntested?: boolean;
  /** The end of the store, if the archiver has reported a later transaction as stored. */
  readonly lostAfterZxid?: number | undefined;
}

/** A restorable part of a backup. */
export interface StoredRange extends Pick<Range, 'fromZxid' | 'throughZxid'> {
  readonly fullBackups: readonly Pick<FullBackup, 'zxid' | 'drilled' | 'createdMs'>[];
}

/** Returns null when the member has no store. */
export async function probeBackup({
  replica: { dataDir, ensemble },
  backup: config,
}: LoadedConfiguration['config']): Promise<BackupState | null> {
  const { identity, isOwn, status } = await readBackupFiles(dataDir);
  const { store, keyFile } = identity ?? config;
  if (store === null) return null;
  const isSupervised = config.store !== null;
  const hosts = [...(ensemble?.members.members.values() ?? [])].map(hostOf);
  const { drillIntervalMs } = config;
  const state = {
    store,
    keyFile,
    status,
    isSupervised,
    drillIntervalMs,
    isOneMachine: isOneMachine(hosts),
  };
  if (isSupervised && !isOwn) return { ...state, ranges: null };
  // The store only grows after the status.
  return { ...state, ...(await readStore(dataDir, status).catch((ranges: Error) => ({ ranges }))) };
}

async function readStore(
  dataDir: string,
  status: BackupStatus | null,
): Promise<Pick<BackupState, 'ranges' | 'isWriteUntested' | 'lostAfterZxid'>> {
  const identity = requireIdentity(dataDir);
  const { repository, line } = await openLine(identity.store, identity.keyFile);
  const { objects, settings } = requireJoined(identity, repository);
  const isWriteUntested = settings.onlyFrom !== null;
  // `backup init` has left this empty object, so the write tests only the permission.
  if (!isWriteUntested) await objects.store.putIfAbsent('probe', []);
  const found = { ranges: await line.ranges(), isWriteUntested };
  if ((status?.storedLine ?? line.number) !== line.number) return found;
  let endZxid = 0;
  for (const chain of await line.chains()) endZxid = Math.max(endZxid, (await chain.end()).zxid);
  return { ...found, lostAfterZxid: (status?.storedZxid ?? 0) > endZxid ? endZxid : undefined };
}
