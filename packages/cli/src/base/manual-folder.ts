import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { launcherFile } from './invocation.ts';

/** The place of the manual in the Debian package. */
const debianFolder = '/usr/share/doc/meerkat';

/** Returns the folder with `docs/`, whose pages messages name; undefined if it is not installed. */
export function manualFolder(): string | undefined {
  const folders: string[] = [];
  for (
    let path = launcherFile;
    path !== undefined && dirname(path) !== path;
    path = dirname(path)
  ) {
    folders.push(dirname(path));
  }
  return [...folders, debianFolder].find((folder) =>
    existsSync(join(folder, 'docs/guides/recovery.md')),
  );
}
