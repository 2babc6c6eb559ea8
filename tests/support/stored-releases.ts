/** The files that the releases have stored: an archive for each, with a folder for each format. */

import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createSync, extractSync } from 'tar';
import { filesIn, repositoryRoot, temporaryDirectory } from './paths.ts';

const archives = join(repositoryRoot, 'tests/process/promises/testdata');
const extension = '.tar.gz';

/** The versions of the releases that have an archive, the oldest first. */
export const storedReleases: readonly string[] = readdirSync(archives)
  .filter((name) => name.endsWith(extension))
  .map((name) => basename(name, extension))
  .sort(new Intl.Collator('en', { numeric: true }).compare);

/** Returns the path of the archive of a release. */
export function archivePathOf(release: string): string {
  return join(archives, release + extension);
}

/** Writes the files of a folder to the archive of a release, without their owners and times. */
export function packRelease(folder: string, release: string): void {
  const options = { cwd: folder, gzip: { level: 9 }, portable: true, noMtime: true };
  createSync({ ...options, file: archivePathOf(release) }, filesIn(folder).sort());
}

/** Extracts the archive of a release to a temporary directory, and returns its path. */
export function unpackRelease(release: string): string {
  const cwd = temporaryDirectory('release');
  extractSync({ file: archivePathOf(release), cwd, strict: true });
  return cwd;
}
