import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../harness/child-processes.ts';
import { repositoryRoot } from '../harness/paths.ts';
import type { Command } from '../harness/running-program.ts';

/** The files that the releases have stored: a folder for each, named after its version. */
export const storedDataPath: string = join(repositoryRoot, 'tests/process/promises/testdata');

/** The versions of all releases, the oldest first. */
export const releases: readonly string[] = readdirSync(storedDataPath, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)
  .sort(new Intl.Collator('en', { numeric: true }).compare);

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
  const sections = readFileSync(join(repositoryRoot, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  const notes = sections.find((section) => section.startsWith(`[${release}]`)) ?? '';
  return /^Commit (\w+)\.$/m.exec(notes)?.[1] ?? `v${release}`;
}

/** Whether this clone has a commit, or a file as `<commit>:<path>`. */
export function isInHistory(object: string): boolean {
  return spawnSync('git', ['cat-file', '-e', object], { cwd: repositoryRoot }).status === 0;
}

/** Builds a release from the history, unless an earlier run has, and returns its command. */
export async function buildRelease(release: string): Promise<Command> {
  const folder = join(repositoryRoot, '.build/releases', release);
  const marker = join(folder, '.built');
  if (!existsSync(marker)) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const archive = ['archive', '--output', join(folder, 'source.tar'), revisionOf(release)];
    await runProgramOk('git', archive, { cwd: repositoryRoot });
    const options = { cwd: folder, timeoutMs: 600_000 };
    await runProgramOk('tar', ['-xf', 'source.tar'], options);
    await runProgramOk('npm', ['ci', '--include=dev', '--no-audit', '--no-fund'], options);
    await runProgramOk('npm', ['run', 'build'], options);
    rmSync(join(folder, 'source.tar'));
    writeFileSync(marker, '');
  }
  return [process.execPath, join(folder, 'packages/cli/bin/meerkat.js')];
}
