import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ArchiveError, folderSource, type Source } from '@meerkat/archive';
import { versionDirectory } from '@meerkat/engine';
import { readConfigurationInForce } from '../machine/configuration-in-force.ts';
import { isStore, namedSource, openLine } from './open-repository.ts';
import { diskOf } from './owned-files.ts';

/**
 * Opens the value of `--source`.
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
  if (isStore(place)) return namedSource(await openLine(place, keyFile));
  return folderSource(diskOf(place), dataFolders(place));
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
