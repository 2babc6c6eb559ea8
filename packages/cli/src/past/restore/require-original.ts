/** Keeps the timeline that a restore begins from ending the backup of other servers. */
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  ArchiveError,
  callArchivers,
  listWriters,
  type Repository,
  type Writer,
} from '@meerkat/archive';
import { readBackupFiles } from '@meerkat/archive/member-files';
import type { ReplicaConfig } from '@meerkat/engine';
import { isSameDirectory } from '@meerkat/server/offline';

/**
 * Checks the names of a member against the store. A standalone server is known by its host name and
 * `dataDir`; `planRestore` compares the `server.N` lines of an ensemble.
 *
 * @throws ArchiveError if the store has recorded other servers, or none
 */
export async function requireOriginal(
  { dataDir, ensemble }: ReplicaConfig,
  repository: Repository,
): Promise<void> {
  const { identity, isOwn } = await readBackupFiles(dataDir);
  if (isOwn && identity?.storeId === repository.settings.id) return;
  const writers = await listWriters(repository.objects);
  if (writers.length === 0) {
    throw new ArchiveError(
      'Cannot restore: the backup may be of a server that still runs, and would continue from ' +
        'this one. Its archivers are of an earlier release, and cannot be asked. ' +
        'Pass --clone to meerkat restore for a copy beside the original, or --new-members if the original is gone.',
    );
  }
  const isHere = writers.some(
    (writer) => writer?.host === hostname() && isSameDirectory(writer.path, dataDir),
  );
  if (isHere || ensemble !== null) return;
  const places = writers.map((writer) =>
    writer === null ? 'a place whose record is damaged' : `${writer.host}:${writer.path}`,
  );
  throw new ArchiveError(
    `Cannot restore: the backup is of another server (${[...new Set(places)].join(', ')}), and ` +
      `would continue from this one (${hostname()}:${resolve(dataDir)}). Pass --clone for a copy ` +
      'beside the original, or --new-members if this server replaces it.',
  );
}

/** Returns a server that backs up to a store and serves. Writes there, and takes some seconds. */
export async function findServing({ objects }: Repository): Promise<Writer | null> {
  return callArchivers(objects, await listWriters(objects), delay);
}

/**
 * Tells a copy with all names of its original from it.
 *
 * @throws ArchiveError if a server that backs up to the store still serves
 */
export async function requireStopped(repository: Repository): Promise<void> {
  const running = await findServing(repository);
  if (running === null) return;
  throw new ArchiveError(
    `Cannot restore: the backup is of a server that still runs (${running.host}:${running.path}), ` +
      'and would continue from this one. Pass --clone for a copy beside the original. To replace ' +
      'the original, stop all its members first.',
  );
}
