import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runProgramOk } from './child-processes.ts';
import { repositoryRoot } from './paths.ts';
import type { Command } from './running-program.ts';
import { storedReleases } from './stored-releases.ts';

/** The changelog of this clone. */
export const changelog: string = readFileSync(join(repositoryRoot, 'CHANGELOG.md'), 'utf8');

/**
 * The only release whose programs the tests run. It is the newest one with stored data, so the
 * commit of a release is still tested against the release before it.
 */
export const newestRelease: string = storedReleases.at(-1) ?? '';

const notes = changelog.split(/^## /m).find((section) => section.startsWith(`[${newestRelease}]`));

/** The tag of the newest release, or the commit that the changelog names for it. */
export const releaseRevision: string =
  /^Commit (\w+)\.$/m.exec(notes ?? '')?.[1] ?? `v${newestRelease}`;

/** Whether this clone has a commit, or a file as `<commit>:<path>`. */
export function isInHistory(object: string): boolean {
  return spawnSync('git', ['cat-file', '-e', object], { cwd: repositoryRoot }).status === 0;
}

/** Lists the files of the newest release: all, or those at or below these paths. */
export function releaseFiles(...paths: readonly string[]): string[] {
  return git('ls-tree', '-r', '--name-only', releaseRevision, ...paths).match(/.+/g) ?? [];
}

/** Reads a file of the newest release from the history. */
export function readReleaseFile(path: string): string {
  return git('show', `${releaseRevision}:${path}`);
}

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: repositoryRoot, encoding: 'utf8' });
}

/** The checkout in which `buildRelease` builds the newest release. */
export const releaseFolder: string = join(repositoryRoot, '.build/releases', newestRelease);

/** The script of the bundled command in a built checkout, whose `meerkat` would run the sources. */
export function shippedCommandIn(checkout: string): string {
  return join(checkout, '.build/command/node_modules/@meerkat/cli/bin/meerkat.js');
}

/** Builds the newest release, unless an earlier run has, and returns its command. */
export async function buildRelease(): Promise<Command> {
  mkdirSync(dirname(releaseFolder), { recursive: true });
  // Test files that run at the same time may need the build, so they take turns. `timeout`
  // ends all processes of a build that hangs, because each of them holds the lock.
  const build = ['timeout', '600', 'sh', '-ec', buildScript, 'sh', releaseFolder, releaseRevision];
  const options = { cwd: repositoryRoot, timeoutMs: 1_200_000 };
  await runProgramOk('flock', [`${releaseFolder}.lock`, ...build], options);
  return [process.execPath, shippedCommandIn(releaseFolder)];
}

/** Its arguments are the folder and the revision. */
const buildScript = `
  if [ -e "$1/.built" ]; then exit; fi
  rm -rf "$1"
  mkdir "$1"
  git archive --output "$1/source.tar" "$2"
  cd -P "$1"
  tar -xf source.tar
  rm source.tar
  npm ci --include=dev --no-audit --no-fund
  npm run build
  touch .built`;
