/**
 * The spellings of earlier releases. They keep working, with their exit codes and their JSON, but
 * neither the help nor the completions show them.
 */
import type { Command, Option } from 'commander';

/** An earlier spelling, and the present one. Both are without the word `meerkat`. */
export interface Alias {
  /** A command, or a command with one of its options. */
  readonly was: string;
  readonly now: string;
  /** For a command that has moved: builds it without `withExitCodes`. */
  readonly command?: () => Command;
}

/**
 * The command of an earlier option still declares and handles it. A short flag is declared only
 * here.
 */
export const aliases: readonly Alias[] = [
  { was: 'bench -s', now: 'bench --server' },
  { was: 'doctor -s', now: 'doctor --server' },
  { was: 'init --add-member', now: 'member add' },
  { was: 'init --add-user', now: 'user add' },
  { was: 'init --adopt', now: 'adopt' },
  { was: 'init --client-configuration', now: 'adopt --client-configuration' },
  { was: 'init --new-authority', now: 'certificates replace-authorities' },
  { was: 'init --remove-member', now: 'member remove' },
  { was: 'init --remove-user', now: 'user remove' },
  { was: 'init --renew', now: 'certificates renew' },
  { was: 'init --server', now: 'folder update --server' },
  { was: 'init --update', now: 'folder update' },
  { was: 'init --wait', now: 'certificates replace-authorities --wait' },
  { was: 'init -s', now: 'folder update --server' },
  { was: 'init -u', now: 'init --user' },
  { was: 'locks -u', now: 'locks --url' },
  { was: 'playground -s', now: 'playground --seed' },
  { was: 'rules -u', now: 'rules --url' },
  { was: 'sessions -s', now: 'sessions --sort' },
  { was: 'sessions -u', now: 'sessions --url' },
  { was: 'status -u', now: 'status --url' },
  { was: 'step-down -u', now: 'step-down --url' },
  { was: 'top -s', now: 'top --sort' },
  { was: 'top -u', now: 'top --url' },
];

/** Adds the aliases to a program that has all its commands. */
export function addAliases(program: Command): void {
  for (const { was, now, command } of aliases) {
    if (command === undefined) continue;
    const note = `This is an earlier name of: meerkat ${now}\n`;
    program.addCommand(command().name(was).addHelpText('before', note), { hidden: true });
  }
  for (const { was, now, command } of aliases) {
    if (command !== undefined) continue;
    const [names, flag] = [was.split(' ').slice(0, -1), lastWord(was)];
    if (flag.startsWith('--')) optionOf(program, names, flag).hideHelp();
    else {
      const option = optionOf(program, names, lastWord(now));
      // The parser reads `short`, and the help shows `flags`.
      option.short = flag;
      option.flags = option.flags.replace(`${flag}, `, '');
    }
  }
}

function optionOf(program: Command, names: readonly string[], flag: string): Option {
  let command: Command | undefined = program;
  for (const name of names) command = command?.commands.find((each) => each.name() === name);
  const option = command?.options.find(({ long }) => long === flag);
  if (option === undefined) throw new TypeError(`meerkat ${names.join(' ')} lacks ${flag}`);
  return option;
}

function lastWord(text: string): string {
  return text.slice(text.lastIndexOf(' ') + 1);
}
