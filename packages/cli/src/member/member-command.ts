import { Command } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import type { MemberChange, MemberName } from './member-change.ts';

interface MemberOptions {
  readonly folder: string;
  readonly observer?: boolean;
  readonly force?: boolean;
  readonly days?: number;
  /** In seconds. */
  readonly wait?: number;
}

const help = `
Changes the running ensemble and all files in its folder of meerkat init, which it first brings up
to date. A new member needs the directory authority there, unless the ensemble was adopted. It
joins as an observer, and votes when it has caught up. Meanwhile the command waits for you to run
meerkat set-up on its machine.

Each command can be repeated, and continues after an interruption. To cancel an unfinished
addition, remove the member. A host is as in meerkat init --members.
Exit status: 0 done or nothing to do (the member to replace serves), 1 refused or not finished.

Examples:
  meerkat member add zk4.example --folder cluster
  meerkat member add zk5.example --observer
  meerkat member replace zk1.example                a new disk, or a new machine with the same name
  meerkat member replace zk1.example zk6.example    a machine with another name
  meerkat member remove zk4.example
`;

function memberName(text: string): MemberName {
  return /^\d+$/.test(text) ? wholeNumber(0, 255)(text) : text;
}

/** `meerkat member`: changes the members of an ensemble of `meerkat init`. */
export function memberCommand(): Command {
  const add = waiting(subcommand('add', 'Add a voter or an observer'))
    .argument('<host>', 'its host name or address')
    .option('--observer', 'it serves the applications, and does not vote')
    .action((host: string, options: MemberOptions) =>
      run(options, (change) => change.add(host, options.observer === true)),
    );
  const remove = subcommand('remove', 'Remove a member, or cancel its addition')
    .argument('<id>', 'its host, or the N of its directory zkN', memberName)
    .option('--force', 'also the last observer, or the last voter but one')
    .action((id: MemberName, options: MemberOptions) =>
      run(options, (change) => change.remove(id, options.force === true)),
    );
  const replace = waiting(subcommand('replace', 'Replace the disk or the machine of a member'))
    .argument('<id>', 'its host, or the N of its directory zkN', memberName)
    .argument('[host]', 'the new machine, if it has another name')
    .action((id: MemberName, host: string | undefined, options: MemberOptions) =>
      run(options, (change) => change.replace(id, host)),
    );
  return new Command('member')
    .description('Add, remove or replace a member of a running ensemble')
    .addCommand(add)
    .addCommand(remove)
    .addCommand(replace)
    .addHelpText('after', help);
}

function subcommand(name: string, description: string): Command {
  return new Command(name)
    .description(description)
    .option('-f, --folder <folder>', 'the folder of meerkat init', 'cluster');
}

function waiting(command: Command): Command {
  return command
    .option('--days <count>', 'lifetime of new certificates', wholeNumber(1, 3650), 365)
    .option('--wait <seconds>', 'time for the member to catch up', wholeNumber(0, 86_400), 3600);
}

async function run(
  { folder, days = 0, wait = 0 }: MemberOptions,
  action: (change: MemberChange) => Promise<void>,
): Promise<void> {
  const { runMemberChange } = await import('./run-member-change.ts');
  await runMemberChange(folder, { days, waitMs: wait * 1000 }, action);
}
