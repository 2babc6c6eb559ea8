import { fileURLToPath } from 'node:url';
import { findCommandName } from './command-name.ts';

/** Other runtimes than Node.js may not have the module. */
const isSingleExecutable = process.getBuiltinModule('node:sea')?.isSea() === true;

/** The script of this program, without links; undefined in the single executable. */
export const launcherFile: string | undefined = isSingleExecutable
  ? undefined
  : fileURLToPath(new URL('../../bin/meerkat.js', import.meta.url));

/**
 * The first arguments with which `process.execPath` runs this program again. They keep the link
 * that the user has started, which is still valid after an update has removed its target.
 */
export const launcherArguments: readonly string[] = isSingleExecutable ? [] : [startedFile()];

/** The words that start this program in a terminal, for hints to the user. */
export const commandName: string = currentCommandName();

function currentCommandName(): string {
  const searchPath = process.env.PATH ?? '';
  const isServer = /^(server|backup supervised)\b/.test(process.argv.slice(2).join(' '));
  const isService = isServer && process.env.TERM === undefined;
  try {
    return findCommandName(startedFile(), { folder: process.cwd(), searchPath, isService });
  } catch {
    // The working directory was removed.
    return 'meerkat';
  }
}

/** The file that the user has started. If another program has imported this one, the launcher. */
function startedFile(): string {
  if (launcherFile === undefined) return process.execPath;
  const [, script = ''] = process.argv;
  return /[\\/]meerkat([.]m?js)?$/.test(script) ? script : launcherFile;
}
