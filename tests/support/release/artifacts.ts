import { join } from 'node:path';
import { runProgramOk } from '../child-processes.ts';
import { repositoryRoot } from '../paths.ts';

const folders = new Map<string, Promise<string>>();

/**
 * Returns the folder with the artifacts of a kind of `tools/release/artifacts.mjs`. They are built
 * once for all test files, and again after a source has changed.
 */
export function artifactsOf(kind: string): Promise<string> {
  const folder = folders.get(kind) ?? build(kind);
  folders.set(kind, folder);
  return folder;
}

async function build(kind: string): Promise<string> {
  const program = join(repositoryRoot, 'tools/release/artifacts.mjs');
  // Test files that run side by side must not build at the same time.
  await runProgramOk('flock', [program, process.execPath, program, kind], { timeoutMs: 600_000 });
  return join(repositoryRoot, '.build/release', kind);
}
