import { createRequire } from 'node:module';
import { join } from 'node:path';
import { mock } from 'node:test';
import type { Command } from 'commander';
import { internalExport } from './internal-export.ts';

/** Builds the parser of `meerkat`, and does not run it. */
export async function programOf(root: string): Promise<Command> {
  const require = createRequire(join(root, 'packages/cli/package.json'));
  const { prototype } = (require('commander') as { Command: typeof Command }).Command;
  const parse = mock.method(prototype, 'parseAsync', () => Promise.resolve());
  try {
    await (await internalExport<(argv: string[]) => Promise<void>>(root, ['cli'], 'runProgram'))(
      [],
    );
    return parse.mock.calls[0]?.this as Command;
  } finally {
    parse.mock.restore();
  }
}

/** The commands that the help of a command lists, without `help`. */
export function visibleCommands(command: Command): Command[] {
  const listed = command.createHelp().visibleCommands(command);
  return command.commands.filter((each) => listed.includes(each));
}

/** The output of `--help`, whatever the terminal. */
export function helpOf(command: Command): string {
  const help: string[] = [];
  command.configureOutput({ writeOut: (text) => help.push(text), getOutHelpWidth: () => 100 });
  command.outputHelp();
  return help.join('');
}
