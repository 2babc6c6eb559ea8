import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../harness/child-processes.ts';
import { repositoryRoot } from '../harness/paths.ts';
import type { Command } from '../harness/running-program.ts';

const changelog = readFileSync(join(repositoryRoot, 'CHANGELOG.md'), 'utf8');

/** The files that the releases have stored: a folder for each, named after its version. */
export const storedDataPath: string = join(repositoryRoot, 'tests/process/promises/testdata');

/** The versions of all releases, the oldest first. */
export const releases: readonly string[] = readdirSync(storedDataPath, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)
  .sort(new Intl.Collator('en', { numeric: true }).compare);

/** The version of the newest release in the changelog. */
export const newestRelease: string = /^## \[(\d.*?)\]/m.exec(changelog)?.[1] ?? '';

/** The releases that `RELEASES` selects: the `newest`, the `earlier` ones, or by default `all`. */
export function selectedReleases(): readonly string[] {
  const selection = process.env.RELEASES ?? 'all';
  if (selection === 'all') return releases;
  if (selection === 'newest') return releases.slice(-1);
  if (selection === 'earlier') return releases.slice(0, -1);
  throw new Error(
    `Cannot select releases: RELEASES is ${selection}, expected all, newest or earlier`,
  );
}

/** Returns the tag of a release, or for one without a tag the commit that the changelog names. */
export function revisionOf(release: string): string {
  const sections = changelog.split(/^## /m);
  const notes = sections.find((section) => section.startsWith(`[${release}]`)) ?? '';
  return /^Commit (\w+)\.$/m.exec(notes)?.[1] ?? `v${release}`;
}

/** Whether this clone has a commit, or a file as `<commit>:<path>`. */
export function isInHistory(object: string): boolean {
  return spawnSync('git', ['cat-file', '-e', object], { cwd: repositoryRoot }).status === 0;
}

/** Builds a release from the history, unless an earlier run has, and returns its command. */
export async function buildRelease(release: string): Promise<Command> {
  const builds = join(repositoryRoot, '.build/releases');
  const folder = join(builds, release);
  mkdirSync(builds, { recursive: true });
  // Test files that run at the same time may need the same release, so they take turns. `timeout`
  // ends all processes of a build that hangs, because each of them holds the lock.
  const build = ['timeout', '600', 'sh', '-ec', buildScript, 'sh', folder, revisionOf(release)];
  const options = { cwd: repositoryRoot, timeoutMs: 1_200_000 };
  await runProgramOk('flock', [`${folder}.lock`, ...build], options);
  return [process.execPath, join(folder, 'packages/cli/bin/meerkat.js')];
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
