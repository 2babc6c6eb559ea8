/**
 * The spellings of earlier releases. They keep working, with their exit codes and their JSON, but
 * neither the help nor the completions show them. No command knows them: this folder translates.
 */
import { type Command, Option } from 'commander';
import { ExitCode, translateFailures } from '../base/exit-codes.ts';
import { drillCommand } from '../commands/backup/backup-command.ts';
import { blameCommand, diffCommand, showCommand } from '../commands/history/history-command.ts';
import { stepDownCommand } from '../commands/member/member-verbs.ts';
import { addEarlierOptions } from './earlier-options.ts';
import { addOtherActions } from './other-actions.ts';

/** An earlier spelling, and the present one. Both are without the word `meerkat`. */
export interface Alias {
  /** A command, or a command with one of its options. */
  readonly was: string;
  readonly now: string;
  /** For a command that has moved: builds it without `withExitCodes`. */
  readonly command?: () => Command;
  /** For a long option that only has another name. `other-actions.ts` has the other long ones. */
  readonly isRenamed?: true;
}

export const aliases: readonly Alias[] = [
  { was: 'accept-loss --discard', now: 'member discard-data' },
  { was: 'backup drill --no-save', now: 'backup drill --dry-run', isRenamed: true },
  { was: 'backup drill --source', now: 'backup drill --store', isRenamed: true },
  { was: 'backup init --new-line', now: 'backup init --new-timeline', isRenamed: true },
  { was: 'backup join --new-line', now: 'backup join --new-timeline', isRenamed: true },
  { was: 'backup now --source', now: 'backup now' },
  { was: 'bench -s', now: 'bench --server' },
  { was: 'blame', now: 'history blame', command: blameCommand },
  { was: 'diff', now: 'history diff', command: diffCommand },
  { was: 'doctor -s', now: 'doctor --server' },
  { was: 'drill', now: 'backup drill', command: drillCommand },
  { was: 'drill --no-save', now: 'backup drill --dry-run', isRenamed: true },
  { was: 'drill --source', now: 'backup drill --store', isRenamed: true },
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
  { was: 'restore --store', now: 'restore --source', isRenamed: true },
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
  { was: 'step-down', now: 'member step-down', command: stepDownCommand },
  { was: 'top -s', now: 'top --sort' },
  { was: 'top -u', now: 'top --url' },
  { was: 'undo --store', now: 'undo --source', isRenamed: true },
  { was: 'undo subtree --store', now: 'undo subtree --source', isRenamed: true },
];

/** The commands of 0.5.0 that exit with 1 after any failure. */
const withOneFailure = `accept-loss, backup get, backup init, backup join, backup list, backup now,
  backup prune, backup run, backup supervised, blame, diff, doctor, drill, history, init, log,
  member add, member remove, member replace, restore, set-up, show, snapshot, snapshot compare,
  snapshot summary, undo`.split(/,\s+/);

/** Adds the aliases to a program that has all its commands. */
export function addAliases(program: Command): void {
  const commandOf = (words: string): Command =>
    words
      .split(' ')
      .reduce(
        (parent, name) => parent.commands.find((each) => each.name() === name) as Command,
        program,
      );
  for (const { was, now, command } of aliases) {
    if (command === undefined) continue;
    const note = `This is an earlier name of: meerkat ${now}\n`;
    program.addCommand(command().name(was).addHelpText('before', note), { hidden: true });
  }
  for (const command of withOneFailure.map(commandOf)) {
    command.hook('preAction', (_, running) => {
      if (running === command) translateFailures(() => ExitCode.failed);
    });
  }
  addEarlierOptions(commandOf('init'));
  addOtherActions(commandOf);
  for (const { was, now, command: moved, isRenamed } of aliases) {
    if (moved !== undefined) continue;
    const [command, flag] = [commandOf(was.replace(/ \S+$/, '')), lastWord(was)];
    const option = command.options.find(
      ({ long }) => long === (isRenamed || flag.length === 2 ? lastWord(now) : flag),
    );
    if (option === undefined) throw new TypeError(`meerkat ${was} has no option`);
    if (isRenamed) rename(command, flag, option);
    else if (flag.length > 2) option.hideHelp();
    else {
      // The parser reads `short`, and the help shows `flags`.
      option.short = flag;
      option.flags = option.flags.replace(`${flag}, `, '');
    }
  }
}

function rename(command: Command, flag: string, successor: Option): void {
  const former = new Option(successor.required ? `${flag} <value>` : flag).hideHelp();
  const [from, to] = [former.attributeName(), successor.attributeName()];
  const others = command.options.filter((each) => conflictsOf(each).includes(to));
  former.conflicts([...conflictsOf(successor), ...others.map((each) => each.attributeName())]);
  command.addOption(former).hook('preAction', () => {
    if (command.getOptionValueSource(from) !== 'cli') return;
    if (successor.required && command.getOptionValueSource(to) === 'cli')
      command.error(`error: option '${successor.flags}' cannot be used with option '${flag}'`);
    command.setOptionValueWithSource(
      to,
      !successor.required || command.getOptionValue(from),
      'cli',
    );
  });
}

function conflictsOf(option: Option): string[] {
  return (option as Option & { conflictsWith: string[] }).conflictsWith;
}

function lastWord(text: string): string {
  return text.slice(text.lastIndexOf(' ') + 1);
}
