import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../harness/paths.ts';

/** The files that the releases have stored: a folder for each, named after its tag or commit. */
export const storedDataPath: string = join(repositoryRoot, 'tests/process/promises/testdata');

/** The tags or commits of all releases. */
export const releases: readonly string[] = readdirSync(storedDataPath, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);
