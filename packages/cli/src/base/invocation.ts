import { fileURLToPath } from 'node:url';
import { findCommandName } from './command-name.ts';

/** Other runtimes than Node.js may not have the module. */
const isSingleExecutable = process.getBuiltinModule('node:sea')?.isSea() === true;

/** The first arguments with which `process.execPath` runs this program again. */
export const launcherArguments: readonly string[] = isSingleExecutable
  ? []
  : [fileURLToPath(new URL('../../bin/meerkat.js', import.meta.url))];

/** The words that start this program in a terminal, for hints to the user. */
export const commandName: string = currentCommandName();

function currentCommandName(): string {
  const searchPath = process.env.PATH ?? '';
  try {
    return findCommandName(startedFile(), { folder: process.cwd(), searchPath });
  } catch {
    // The working directory was removed.
    return 'meerkat';
  }
}

/** The file that the user has started. If another program has imported this one, the launcher. */
function startedFile(): string {
  const [launcher] = launcherArguments;
  if (launcher === undefined) return process.execPath;
  const [, script = ''] = process.argv;
  return /[\\/]meerkat([.]m?js)?$/.test(script) ? script : launcher;
}
