import type { Command } from 'commander';
import { repositoryRoot } from '../../../support/paths.ts';
import { helpOf, programOf, visibleCommands } from './commands.ts';
import { internalExport } from './internal-export.ts';

/**
 * The file with the help of every command, from the root of the repository. The tests of the next
 * release read it from the history, without building this one.
 */
export const helpRecord = 'tests/process/promises/records/help.txt';

/** The text of `helpRecord`, which `npm run generate` writes. */
export async function renderHelpRecord(): Promise<string> {
  const shellHelp = await internalExport<() => string>(
    repositoryRoot,
    ['cli', 'shell'],
    'shellHelp',
  );
  const sections = (command: Command, parent: string): string[] => {
    const name = `${parent} ${command.name()}`;
    // The shell parses its own arguments, and has its own help.
    const help = name === 'meerkat shell' ? shellHelp() : helpOf(command);
    const inner = visibleCommands(command).flatMap((each) => sections(each, name));
    return [`# ${name}\n\n${help.trim().replaceAll(/ +$/gm, '')}\n`, ...inner];
  };
  const commands = visibleCommands(await programOf(repositoryRoot));
  return commands.flatMap((command) => sections(command, 'meerkat')).join('\n');
}
