import {
  CliError,
  commandNames,
  describeOptions,
  noOptions,
  ownCommands,
  type ShellCommand,
} from '@meerkat/shell';
import { proseLines } from '../../../../base/terminal/prose.ts';
import { plainStyle } from '../../../../base/terminal/style.ts';
import { unknownCommandText } from '../base/unknown-command.ts';
import { additionalCommands } from '../command-table.ts';

/** Lists the commands, or shows the syntax and the options of one. */
export function helpCommand(commands: ReadonlyMap<string, ShellCommand>): ShellCommand {
  return {
    name: 'help',
    syntax: '[command]',
    options: noOptions,
    argsMin: 0,
    operands: ['command'],
    run({ args: [, name] }, { out, write }) {
      if (name === undefined) return out(commandList());
      const { syntax = ownCommands.get(name), options = noOptions } = commands.get(name) ?? {};
      if (syntax === undefined) throw new CliError(unknownCommandText(name, commands));
      write(`${name} ${syntax}\n${describeOptions(options)}`);
    },
  };
}

/** The overview of all commands. */
export function commandList(): string {
  const names = proseLines(commandNames.join(', '), { style: plainStyle, columns: 76 });
  return [
    'Commands of zkCli:',
    ...names.map((line) => `  ${line}`),
    '',
    'Additional commands:',
    ...additionalCommands.map(({ name, summary }) => `  ${name.padEnd(10)}${summary}`),
    '',
    'See the syntax of a command with: help <command>',
  ].join('\n');
}
