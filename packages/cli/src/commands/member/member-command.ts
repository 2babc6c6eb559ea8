import { Command } from 'commander';
import { wholeNumber } from '../../base/argument-parsers.ts';
import { type ChangeOptions, runChange, withChangeOptions } from '../../base/change.ts';
import { withExitCodes, withOneFailureCode } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { daysOption, waitOption, withFolderOptions } from '../../folder/folder-options.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';
import type { MemberChange, MemberName } from './member-change.ts';
import { memberVerbs } from './member-verbs.ts';
import type { MemberOptions } from './run-member-change.ts';

const exitHelp = 'Exit status: 0 done or nothing to do, 1 refused or not finished.';

const help = `
add, remove and replace change the running ensemble and its folder, which meerkat init or meerkat
adopt has written. Each can be repeated, and continues after an interruption.
${exitHelp}

Examples:
  meerkat member list
  meerkat member add --help
`;

const listHelp = `
Examples:
  meerkat member list
  meerkat member list --server zk1.example:2181 --json
`;

const addHelp = `
Writes the member's directory, and waits for you to run meerkat set-up with it on the new machine.
The member joins as an observer, and votes when it has caught up. To cancel that, remove it. Unless
the ensemble was adopted, the folder needs its directory authority.
${exitHelp}

Examples:
  meerkat member add zk4.example --folder cluster
  meerkat member add zk5.example --observer --folder cluster --dry-run
`;

const removeHelp = `
Refuses a removal after which the voters that serve would be no quorum. Afterwards, stop the member.
Unless the ensemble was adopted, a rule blocks its keys.
${exitHelp}

Examples:
  meerkat member remove zk4.example --folder cluster --dry-run
  meerkat member remove zk4.example --folder cluster
`;

const replaceHelp = `
Waits for you to run meerkat set-up on the machine, and until the member has caught up.
The set-up writes myid into the empty dataDir. Copy no data there: the leader sends it. Unless the
ensemble was adopted, the member gets new keys, so the folder needs its directory authority.
${exitHelp}

Examples:
  meerkat member replace zk1.example --folder cluster    a new disk or machine with the same name
  meerkat member replace zk1.example zk6.example --folder cluster --dry-run    with another name
`;

function memberName(text: string): MemberName {
  return /^\d+$/.test(text) ? wholeNumber(0, 255)(text) : text;
}

/** `meerkat member`: shows and changes the members of an ensemble. */
export function memberCommand(): Command {
  const command = new Command('member')
    .description('List, add, remove or stop members; move the leader')
    .addHelpText('after', help);
  for (const verb of [list(), ...changes(), ...memberVerbs(), discardDataCommand()])
    command.addCommand(verb);
  return command;
}

function list(): Command {
  const command = new Command('list')
    .description('Show the members with their ids, roles and addresses')
    .option('--json', 'print JSON')
    .addHelpText('after', listHelp)
    .action(lazyAction(async () => (await import('./list-members.ts')).listMembers));
  return withExitCodes(withTargetOptions(command));
}

function changes(): Command[] {
  const name = 'its host, or its id in meerkat member list';
  const add = waiting(new Command('add'))
    .description('Add a voter or an observer')
    .argument('<host>', 'a host, or host:clientPort:quorumPort:electionPort[:adminPort]')
    .option('--observer', 'it serves the applications, and does not vote')
    .addHelpText('after', addHelp)
    .action((host: string, options: MemberOptions) =>
      run(options, (change) => change.add(host, options.observer === true)),
    );
  const remove = new Command('remove')
    .description('Remove a member, or cancel its addition')
    .argument('<member>', name, memberName)
    .option('--force', 'also the last observer, or the last voter but one')
    .addHelpText('after', removeHelp)
    .action((id: MemberName, options: MemberOptions) =>
      run(options, (change) => change.remove(id, options.force === true)),
    );
  const replace = waiting(new Command('replace'))
    .description('Replace the disk or the machine of a member')
    .argument('<member>', name, memberName)
    .argument('[host]', 'the new machine, if it has another name')
    .addHelpText('after', replaceHelp)
    .action((id: MemberName, host: string | undefined, options: MemberOptions) =>
      run(options, (change) => change.replace(id, host)),
    );
  return [add, remove, replace].map(withFolderOptions).map(withOneFailureCode);
}

function waiting(command: Command): Command {
  return command
    .addOption(daysOption())
    .addOption(waitOption('time for the member to catch up', 3600));
}

async function run(
  options: MemberOptions,
  action: (change: MemberChange) => Promise<void>,
): Promise<void> {
  await (await import('./run-member-change.ts')).runMemberChange(options, action);
}

const discardHelp = `
Run it on the machine of a member whose log asks for it. The member may be stopped, or running
without a leader. Its files are not deleted: they move to a directory beside version-2.

Examples:
  meerkat member discard-data --dry-run
`;

/** `meerkat member discard-data`. */
function discardDataCommand(): Command {
  const command = withChangeOptions(new Command('discard-data'))
    .description('Set the data of a member aside, and take that of the ensemble')
    .argument('[zoo.cfg]', 'default: that of the member on this machine')
    .addHelpText('after', discardHelp)
    .action(async (file: string | undefined, options: ChangeOptions) => {
      const { runAcceptLoss } = await import('../../past/run-accept-loss.ts');
      await runChange(options, (change) => runAcceptLoss(file, true, change));
    });
  return withExitCodes(command);
}
