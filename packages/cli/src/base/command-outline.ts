import type { Command, Option } from 'commander';

/** The candidates for a word: names of files, or a list, which is empty for free text. */
export type Candidates = 'files' | readonly string[];

/** An option, as completion scripts need it. */
export interface OptionOutline {
  /** With their hyphens. */
  readonly flags: readonly string[];
  readonly description: string;
  /** Null when the option has no value. */
  readonly value: Candidates | null;
}

/** A command, as completion scripts need it. */
export interface CommandOutline {
  readonly name: string;
  readonly description: string;
  readonly options: readonly OptionOutline[];
  readonly argument: Candidates;
  readonly commands: readonly CommandOutline[];
}

/** Describes a command and its subcommands with everything that their help lists. */
export function outlineOf(command: Command): CommandOutline {
  const help = command.createHelp();
  const [argument] = command.registeredArguments;
  return {
    name: command.name(),
    description: command.description(),
    options: help.visibleOptions(command).map(outlineOfOption),
    argument: argument?.argChoices ?? candidatesFor(argument?.name() ?? ''),
    commands: help.visibleCommands(command).map(outlineOf),
  };
}

/** Lists commands, each after its subcommands, whose names become two words. */
export function withSubcommands(commands: readonly CommandOutline[]): CommandOutline[] {
  return commands.flatMap((command) => [
    ...command.commands.map((inner) => ({ ...inner, name: `${command.name} ${inner.name}` })),
    command,
  ]);
}

/** The names of all subcommands as quoted words, as in `'snapshot compare'`. */
export function quotedSubcommands(commands: readonly CommandOutline[]): string[] {
  return withSubcommands(commands).flatMap(({ name }) => (name.includes(' ') ? `'${name}'` : []));
}

/** The candidates for a placeholder of a help text, such as `<file>`. */
export function candidatesFor(placeholder: string): Candidates {
  return /\b(file|folder|place|zoo\.cfg)\b/.test(placeholder) ? 'files' : [];
}

function outlineOfOption(option: Option): OptionOutline {
  return {
    flags: option.flags.split(/[ ,]+/).filter((word) => word.startsWith('-')),
    description: option.description,
    value: option.required ? (option.argChoices ?? candidatesFor(option.flags)) : null,
  };
}
