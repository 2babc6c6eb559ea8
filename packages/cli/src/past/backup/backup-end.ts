import { readBackupFiles } from '@meerkat/archive/member-files';
import type { Zxid } from '@meerkat/protocol';
import type { ServerConfig } from '@meerkat/server';
import { asUser, type User } from '../../machine/service-user.ts';
import { hasRepository, openRepository } from '../open-repository.ts';
import { storeAt } from '../owned-files.ts';

/** The store of a server, and the latest state that it can restore. */
export interface BackupEnd {
  readonly store: string;
  readonly keyFile: string | null;
  /** The failure if the store cannot be read. */
  readonly end: { readonly zxid: Zxid; readonly historyId: string | null } | Error;
}

/**
 * Returns null if the server has no store, or that has no backup yet.
 *
 * @param owner that of the server's files
 */
export async function readBackupEnd(
  config: ServerConfig,
  owner: User | null,
): Promise<BackupEnd | null> {
  const { identity } = await asUser(owner, () => readBackupFiles(config.replica.dataDir));
  const { store, keyFile } = identity ?? config.backup;
  if (store === null) return null;
  try {
    // A store that the server has joined exists, so without a repository it is not mounted.
    if (identity === null && !(await hasRepository(await storeAt(store)))) return null;
    const line = await (await openRepository(store, keyFile)).currentLine();
    const zxid = (await line?.ranges())?.at(-1)?.throughZxid;
    if (line === null || zxid === undefined) return null;
    return { store, keyFile, end: { zxid, historyId: await line.historyId() } };
  } catch (error) {
    return { store, keyFile, end: error as Error };
  }
}
