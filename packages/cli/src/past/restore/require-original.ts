import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { ArchiveError, listWriters, type Repository } from '@meerkat/archive';
import { readBackupFiles } from '@meerkat/archive/member-files';
import { isSameDirectory } from '@meerkat/server/offline';

/**
 * Checks that a standalone server is the one whose backup a store has. A restore begins a timeline,
 * which ends the backup of any other server. An ensemble is known by its `server.N` lines instead.
 *
 * @throws ArchiveError if the store has recorded only other hosts or data directories
 */
export async function requireOriginal(dataDir: string, repository: Repository): Promise<void> {
  const { identity, isOwn } = await readBackupFiles(dataDir);
  if (isOwn && identity?.storeId === repository.settings.id) return;
  const writers = await listWriters(repository.objects);
  const isHere = writers.some(
    (writer) => writer?.host === hostname() && isSameDirectory(writer.path, dataDir),
  );
  if (isHere || writers.length === 0) return;
  const places = writers.map((writer) =>
    writer === null ? 'a place whose record is damaged' : `${writer.host}:${writer.path}`,
  );
  throw new ArchiveError(
    `Cannot restore: the backup is of another server (${places.join(', ')}), and would continue ` +
      `from this one (${hostname()}:${resolve(dataDir)}). Pass --clone for a copy beside the ` +
      'original, or --new-members if this server replaces it.',
  );
}
