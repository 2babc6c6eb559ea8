import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root of the repository. This file runs as tests/dist/harness/paths.js. */
export const repositoryRoot: string = fileURLToPath(new URL('../../../', import.meta.url));

/** The folder with the Java, Python and C programs of the tests. */
export const programsDirectory: string = join(repositoryRoot, 'tests/programs');

/**
 * The folder of other test runners, which has its own dependencies: `npm ci --prefix
 * tests/runners`.
 */
export const runnersPath: string = join(repositoryRoot, 'tests/runners');

/** The runtimes, compilers and linters that the npm packages are tested with. */
export const consumersPath: string = join(repositoryRoot, 'tools/release/downloads/consumers');

/** Debian's source package of ZooKeeper, as `.ci/run` unpacks it. */
export const zooKeeperSourcePath: string = join(repositoryRoot, '.build/debian/zookeeper');

/** The script that starts Meerkat: `meerkat.js server zoo.cfg`. */
export const meerkatPath: string = join(repositoryRoot, 'packages/cli/bin/meerkat.js');

const temporaryDirectories = new Set<string>();
process.once('exit', removeTemporaryDirectories);

/** Creates a temporary directory that is deleted at exit, unless KEEP_TEMP is set. */
export function temporaryDirectory(prefix: string): string {
  const directory = mkdtempSync(join(tmpdir(), `meerkat-${prefix}-`));
  temporaryDirectories.add(directory);
  return directory;
}

function removeTemporaryDirectories(): void {
  if (process.env.KEEP_TEMP !== undefined) return;
  for (const directory of temporaryDirectories) rmSync(directory, { recursive: true, force: true });
}
