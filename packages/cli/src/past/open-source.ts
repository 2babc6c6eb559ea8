import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { ArchiveError, folderSource, type Source, setPacer } from '@meerkat/archive';
import { readHistoryId, versionDirectory } from '@meerkat/engine';
import { readConfigurationInForce } from '../machine/configuration-in-force.ts';
import { openIndexes } from './open-indexes.ts';
import { isStore, namedSource, openLine } from './open-repository.ts';
import { diskOf } from './owned-files.ts';

/**
 * Opens the value of `--source`. From then on, reading gives way to the event loop, since the
 * command may have a session.
 *
 * @param keyFile default: `MEERKAT_KEY_FILE`
 * @throws ArchiveError when there is none, or it does not exist
 */
export async function openSource(place: string | undefined, keyFile?: string): Promise<Source> {
  if (!place) {
    throw new ArchiveError(
      'No source is given. Pass --source with a backup store, a zoo.cfg or a data directory, ' +
        'or set MEERKAT_STORE.',
    );
  }
  setPacer({ nowMs: () => performance.now(), pause: () => setImmediate() });
  if (isStore(place)) return namedSource(await openLine(place, keyFile));
  const disk = diskOf(place);
  const folders = dataFolders(place);
  const historyId = async () => readHistoryId(disk, folders.snapshots).id;
  const source = { ...folderSource(disk, folders), historyId };
  const { dataLogDir } = source;
  return dataLogDir ? { ...source, indexes: openIndexes(dataLogDir, disk) } : source;
}

/**
 * Returns the folders with the files of a zoo.cfg, of a data directory, or of its `version-2`.
 *
 * @throws ArchiveError when the place does not exist
 */
export function dataFolders(place: string): { snapshots: string; logs: string } {
  const stats = statSync(place, { throwIfNoEntry: false });
  if (stats === undefined) throw new ArchiveError(`${place} does not exist. Check the path.`);
  if (stats.isDirectory()) {
    const inner = join(place, versionDirectory);
    const folder = resolve(existsSync(inner) ? inner : place);
    return { snapshots: folder, logs: folder };
  }
  const { dataDir, dataLogDir } = readConfigurationInForce(place).config.replica;
  return {
    snapshots: resolve(dataDir, versionDirectory),
    logs: resolve(dataLogDir, versionDirectory),
  };
}
