import type { FolderOptions } from '../init/folder-options.ts';
import { refresh, runOnFolder } from '../init/open-folder.ts';
import { memberResults, userResults } from '../init/results.ts';

/** Runs `meerkat folder update`. */
export function runUpdate(options: FolderOptions): Promise<void> {
  return runOnFolder(options, async (folder, change) => {
    await refresh(folder, change, true);
    if (!change.isDryRun || !change.hasChange) change.print(`${folder.path} is up to date.`);
    const manifest = await folder.readManifest();
    return {
      members: memberResults(folder, manifest.members),
      users: userResults(folder, manifest),
    };
  });
}
