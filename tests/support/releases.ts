import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../harness/child-processes.ts';
import { repositoryRoot } from '../harness/paths.ts';
import type { Command } from '../harness/running-program.ts';

/** The files that the releases have stored: a folder for each, named after its tag or commit. */
export const storedDataPath: string = join(repositoryRoot, 'tests/process/promises/testdata');

/** The tags or commits of all releases. */
export const releases: readonly string[] = readdirSync(storedDataPath, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/** Builds a release from the history, unless an earlier run has, and returns its command. */
export async function buildRelease(release: string): Promise<Command> {
  const folder = join(repositoryRoot, '.build/releases', release);
  const marker = join(folder, '.built');
  if (!existsSync(marker)) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const archive = ['archive', '--output', join(folder, 'source.tar'), release];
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
