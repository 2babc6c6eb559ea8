import { fileURLToPath } from 'node:url';

/** Other runtimes than Node.js may not have the module. */
const isSingleExecutable = process.getBuiltinModule('node:sea')?.isSea() === true;

/** The words that start this program in a terminal, for hints to the user. */
export const commandName: string = isSingleExecutable ? 'meerkat' : 'npx meerkat';

/** The first arguments with which `process.execPath` runs this program again. */
export const launcherArguments: readonly string[] = isSingleExecutable
  ? []
  : [fileURLToPath(new URL('../../bin/meerkat.js', import.meta.url))];
