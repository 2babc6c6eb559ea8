import type { FolderOptions } from '../../folder/folder-options.ts';
import { refresh, runOnFolder } from '../../folder/open-folder.ts';
import { memberResults, userResults } from '../../folder/results.ts';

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
