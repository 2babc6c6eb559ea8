import { createRequire } from 'node:module';
import { join } from 'node:path';
import { mock } from 'node:test';
import type { Command } from 'commander';
import { internalExport } from './internal-export.ts';
import { requirement } from './record.ts';

interface ShellCommand {
  readonly name: string;
  readonly argsMin: number;
  readonly options: { readonly options: readonly { name: string; takesValue?: boolean }[] };
}

interface StartOption {
  readonly flags: readonly string[];
  readonly value?: string;
}

/** The facts of the commands, options and exit codes of `meerkat` and of its shell. */
export async function commandFacts(root: string): Promise<string[]> {
  const cli = <Value>(name: string): Promise<Value> =>
    internalExport<Value>(root, ['cli', 'shell'], name);
  const shellCommands = [
    ...(await cli<Map<string, ShellCommand>>('shellCommands')).values(),
    ...(await cli<ShellCommand[]>('additionalCommands')),
  ];
  const ownCommands = await cli<Map<string, string>>('ownCommands');
  const statuses = await cli<Record<string, number>>('ExitStatus');
  return [
    ...programFacts(await programOf(root), 'meerkat'),
    ...Object.entries(statuses).map(([name, status]) => `meerkat exit status ${name} ${status}`),
    ...(await cli<StartOption[]>('startOptionTable')).flatMap(({ flags, value }) =>
      flags.map((flag) => optionFact('meerkat shell', flag, value !== undefined)),
    ),
    ...[...ownCommands.keys()].map((name) => `shell ${name}`),
    ...shellCommands.flatMap(shellFacts),
  ];
}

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

function programFacts(command: Command, place: string): string[] {
  const { options, registeredArguments: operands } = command;
  const mandatory = options.filter((it) => it.mandatory && it.defaultValue === undefined);
  return [
    place,
    requirement(
      place,
      'options',
      mandatory.map((option) => option.name()),
    ),
    requirement(
      place,
      'arguments',
      operands.flatMap((it, index) => (it.required ? index : [])),
    ),
    ...operands.flatMap(({ variadic, argChoices = [] }, index) => [
      `${place} argument ${index}`,
      ...(variadic ? [`${place} argument ${index} repeats`] : []),
      ...argChoices.map((choice) => `${place} argument ${index} takes "${choice}"`),
    ]),
    ...options.flatMap(({ short, long, required, optional, argChoices = [] }) =>
      [short ?? [], long ?? []]
        .flat()
        .flatMap((flag) => [
          optionFact(place, flag, required),
          ...(optional ? [optionFact(place, flag, true)] : []),
          ...argChoices.map((choice) => `${place} option ${flag} takes "${choice}"`),
        ]),
    ),
    ...documentedStatuses(command).map((status) => `${place} exit status ${status}`),
    ...command.commands.flatMap((inner) =>
      [inner.name(), ...inner.aliases()].flatMap((name) => programFacts(inner, `${place} ${name}`)),
    ),
  ];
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

function documentedStatuses(command: Command): string[] {
  return /Exit status:(.|\n.)*/.exec(helpOf(command))?.[0].match(/(?<=[:,]\s)\d+(?=\s)/g) ?? [];
}

function shellFacts({ name, argsMin, options }: ShellCommand): string[] {
  const place = `shell ${name}`;
  return [
    place,
    requirement(place, 'arguments', [...Array(argsMin).keys()]),
    ...options.options.map((it) => optionFact(place, `-${it.name}`, it.takesValue === true)),
  ];
}

function optionFact(place: string, flag: string, hasValue: boolean): string {
  return `${place} option ${flag}${hasValue ? ' <value>' : ''}`;
}
