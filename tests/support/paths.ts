import { cpSync, lstatSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root of the repository. */
export const repositoryRoot: string = fileURLToPath(new URL('../../', import.meta.url));

/** The folder with the Java, Python and C programs of the tests. */
export const programsDirectory: string = join(repositoryRoot, 'tests/programs');

/**
 * The folder of other test runners, which has its own dependencies: `npm ci --prefix
 * tests/runners`.
 */
export const runnersPath: string = join(repositoryRoot, 'tests/runners');

/** The runtimes, compilers and linters that the npm packages are tested with. */
export const consumersPath: string = join(repositoryRoot, 'tools/release/downloads/consumers');

/** Debian's source package of ZooKeeper, as `.ci/install-peers` unpacks it. */
export const zooKeeperSourcePath: string = join(repositoryRoot, '.build/debian/zookeeper');

/** The jars of a version of ZooKeeper, as `.ci/install-peers` copies them. */
export function zooKeeperJarsPath(name: 'zookeeper' | 'zookeeper-3.9'): string {
  return join(repositoryRoot, '.build/peers', name);
}

/** The packages of an application, as `.ci/install-application` installs them. */
export function applicationPath(name: string): string {
  return join(repositoryRoot, '.build/peers', name);
}

/** The program of tests/programs/porcupine, as `.ci/install-peers` builds it. */
export const porcupinePath: string = join(repositoryRoot, '.build/porcupine');

/** The folder of a guest of the emulated machine, as `.ci/install-machine` builds it. */
export function guestPath(guest: 'machine' | 'containers'): string {
  return join(repositoryRoot, '.build', guest);
}

const temporaryDirectories = new Set<string>();
process.once('exit', removeTemporaryDirectories);

/** The folder that receives the temporary directories of a test file that has failed. */
const failuresFolder = process.env.KEEP_FAILED;
const keptBytesMax = 16 << 20;
let outputFolder: string | undefined;
let outputCount = 0;

/** Creates a temporary directory that is deleted at exit, unless KEEP_TEMP is set. */
export function temporaryDirectory(prefix: string): string {
  const directory = mkdtempSync(join(tmpdir(), `meerkat-${prefix}-`));
  temporaryDirectories.add(directory);
  return directory;
}

/** The paths of all files below a folder, relative to it. */
export function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
}

/** Creates a file for the output of a program, if the files of failed tests are kept. */
export function outputFile(firstLine: string): string | undefined {
  if (failuresFolder === undefined) return undefined;
  outputFolder ??= temporaryDirectory('output');
  const path = join(outputFolder, `${++outputCount}.log`);
  writeFileSync(path, firstLine);
  return path;
}

function removeTemporaryDirectories(exitCode: number): void {
  for (const directory of temporaryDirectories) {
    if (exitCode !== 0 && failuresFolder !== undefined) keep(directory, failuresFolder);
    if (process.env.KEEP_TEMP === undefined) rmSync(directory, { recursive: true, force: true });
  }
}

function keep(directory: string, folder: string): void {
  const filter = (path: string): boolean => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return (
      stats !== undefined && (stats.isFile() ? stats.size <= keptBytesMax : stats.isDirectory())
    );
  };
  const target = join(folder, basename(process.argv[1] ?? '', '.ts'), basename(directory));
  cpSync(directory, target, { recursive: true, filter });
}
