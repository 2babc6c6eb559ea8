/**
 * The spellings of earlier releases. They keep working, with their exit codes and their JSON, but
 * neither the help nor the completions show them.
 */
import type { Command, Option } from 'commander';
import { drillCommand } from '../commands/backup/backup-command.ts';
import { blameCommand, diffCommand, showCommand } from '../commands/history/history-command.ts';
import { earlierStepDownCommand } from '../commands/member/member-verbs.ts';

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
  { was: 'accept-loss --discard', now: 'member discard-data' },
  { was: 'backup drill --no-save', now: 'backup drill --dry-run' },
  { was: 'backup drill --source', now: 'backup drill --store' },
  { was: 'backup init --new-line', now: 'backup init --new-timeline' },
  { was: 'backup join --new-line', now: 'backup join --new-timeline' },
  { was: 'backup now --source', now: 'backup now' },
  { was: 'bench -s', now: 'bench --server' },
  { was: 'blame', now: 'history blame', command: blameCommand },
  { was: 'diff', now: 'history diff', command: diffCommand },
  { was: 'doctor -s', now: 'doctor --server' },
  { was: 'drill', now: 'backup drill', command: drillCommand },
  { was: 'drill --no-save', now: 'backup drill --dry-run' },
  { was: 'drill --source', now: 'backup drill --store' },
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
  { was: 'restore --acl', now: 'undo subtree --acl' },
  { was: 'restore --curtain', now: 'undo subtree --curtain' },
  { was: 'restore --delete-extra', now: 'undo subtree --delete-extra' },
  { was: 'restore --journal', now: 'undo subtree --journal' },
  { was: 'restore --max-buffer', now: 'undo subtree --max-buffer' },
  { was: 'restore --no-raise', now: 'undo subtree --no-raise' },
  { was: 'restore --quotas', now: 'undo subtree --quotas' },
  { was: 'restore --resume', now: 'undo subtree --resume' },
  { was: 'restore --roll-back', now: 'undo subtree --roll-back' },
  { was: 'restore --server', now: 'undo subtree --server' },
  { was: 'restore --store', now: 'restore --source' },
  { was: 'rules -u', now: 'rules --url' },
  { was: 'sessions --close', now: 'sessions close' },
  { was: 'sessions -s', now: 'sessions --sort' },
  { was: 'sessions -u', now: 'sessions --url' },
  { was: 'show', now: 'history show', command: showCommand },
  { was: 'status --can-stop', now: 'member take-permit' },
  { was: 'status --force', now: 'member take-permit --force' },
  { was: 'status --no-permit', now: 'member can-stop' },
  { was: 'status -u', now: 'status --url' },
  { was: 'step-down -u', now: 'member step-down --url' },
  { was: 'step-down', now: 'member step-down', command: earlierStepDownCommand },
  { was: 'top -s', now: 'top --sort' },
  { was: 'top -u', now: 'top --url' },
  { was: 'undo --store', now: 'undo --source' },
  { was: 'undo subtree --store', now: 'undo subtree --source' },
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
