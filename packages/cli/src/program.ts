import { existsSync } from 'node:fs';
import { Command } from 'commander';
import { commandLine } from './base/command-line.ts';
import { manualFolder } from './base/manual-folder.ts';
import { guardOutput } from './base/output.ts';
import { packageVersion } from './base/package-version.ts';
import { acceptLossCommand } from './commands/accept-loss/accept-loss-command.ts';
import { adoptCommand } from './commands/adopt/adopt-command.ts';
import { backupCommand } from './commands/backup/backup-command.ts';
import { benchCommand } from './commands/bench/bench-command.ts';
import { certificatesCommand } from './commands/certificates/certificates-command.ts';
import { completionCommand } from './commands/completion/completion-command.ts';
import { doctorCommand } from './commands/doctor/doctor-command.ts';
import { ensembleCommand } from './commands/ensemble/ensemble-command.ts';
import { folderCommand } from './commands/folder/folder-command.ts';
import { historyCommand } from './commands/history/history-command.ts';
import { initCommand } from './commands/init/init-command.ts';
import { locksCommand } from './commands/locks/locks-command.ts';
import { logCommand } from './commands/log/log-command.ts';
import { memberCommand } from './commands/member/member-command.ts';
import { playgroundCommand } from './commands/playground/playground-command.ts';
import { restartCommand } from './commands/restart/restart-command.ts';
import { restoreCommand } from './commands/restore/restore-command.ts';
import { rulesCommand } from './commands/rules/rules-command.ts';
import { serverCommand } from './commands/server/server-command.ts';
import { sessionsCommand } from './commands/sessions/sessions-command.ts';
import { setUpCommand } from './commands/set-up/set-up-command.ts';
import { shellCommand } from './commands/shell/shell-command.ts';
import { snapshotCommand } from './commands/snapshot/snapshot-command.ts';
import { statusCommand } from './commands/status/status-command.ts';
import { testServerCommand } from './commands/test-server/test-server-command.ts';
import { topCommand } from './commands/top/top-command.ts';
import { undoCommand } from './commands/undo/undo-command.ts';
import { userCommand } from './commands/user/user-command.ts';
import { withExitStatus } from './lookup/admin-options.ts';

/** The commands in the order of the help, with an operator's daily ones first. */
const groups = {
  'Watch an ensemble:': 'status doctor top sessions locks',
  'Read and repair data:': 'shell history undo',
  'Change an ensemble:': 'restart member user rules certificates folder',
  'Back up and recover:': 'backup restore accept-loss',
  'Set up:': 'init adopt set-up server completion',
  'Develop and test:': 'ensemble test-server playground bench',
  'Inspect data files:': 'log snapshot',
};

const examples = `
Examples:
  meerkat status                         show the health of the ensemble
  meerkat shell get /app/config          read a znode
  meerkat history -r /billing            list the changes to a subtree and their users
  meerkat member --help                  list the verbs of a command
`;

/** Parses the command line and runs the command. */
export async function runProgram(argv: readonly string[]): Promise<void> {
  const program = buildProgram();
  // The server writes its log to the descriptors, whose mode the streams of Node.js would change.
  if (argv[2] !== 'server') guardOutput();
  await refuseGuess(program, argv.slice(2));
  await program.parseAsync([...argv]);
}

/** Returns the parser of all commands. */
export function buildProgram(): Command {
  const program = new Command('meerkat')
    .description('Apache ZooKeeper in TypeScript: the same protocols and files, without Java')
    .usage('<command> [options]')
    .version(packageVersion(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help, or the help of a command')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText('after', () => `${examples}\n${manualHelp()}`)
    .showHelpAfterError('See: meerkat --help')
    .enablePositionalOptions();
  addInGroups(program, [...allCommands(), completionCommand(program, shellOutline)]);
  for (const noun of program.commands.filter((each) => each.registeredArguments.length === 0)) {
    const verbs = noun
      .createHelp()
      .visibleCommands(noun)
      .map((verb) => verb.name());
    if (verbs.length > 0) noun.showHelpAfterError(`Its verbs are: ${verbs.join(', ')}`);
  }
  return program;
}

const shellOutline = async () => (await import('./commands/shell/shell-outline.ts')).shellOutline;

function addInGroups(program: Command, commands: readonly Command[]): void {
  for (const [heading, names] of Object.entries(groups)) {
    for (const name of names.split(' ')) {
      const command = commands.find((each) => each.name() === name);
      if (command !== undefined) program.addCommand(command.helpGroup(heading));
    }
  }
  for (const command of commands) if (command.parent === null) program.addCommand(command);
  program.commandsGroup('Help:').helpCommand('help [command]', 'Print the help of a command');
}

function manualHelp(): string {
  const folder = manualFolder() ?? 'the repository of Meerkat';
  return `Messages refer to the manual in docs/. It is in ${folder}, beside the alerts in deploy/.\n`;
}

/** The words that users try, with the command that they mean. */
const guesses = new Map([
  ['leader', 'status'],
  ['health', 'status'],
  ['certificates list', 'status'],
  ['backup status', 'backup list'],
  ['backup restore', 'restore'],
  ['user delete', 'user remove'],
  ['member delete', 'member remove'],
  ...['rules', 'sessions', 'locks'].map((name) => [`${name} list`, name] as const),
]);

/** Answers a guess, such as `meerkat get /app`, with the right command. */
async function refuseGuess(program: Command, words: readonly string[]): Promise<void> {
  const [name = '', second = ''] = words;
  const command = program.commands.find((each) => each.name() === name);
  const refuse = (reason: string, line: readonly string[]): never =>
    (command ?? program).error(`error: ${reason}. Run: ${commandLine(line)}`);
  for (const typed of [[name], [name, second]]) {
    const meant = guesses.get(typed.join(' '))?.split(' ');
    if (meant)
      refuse(`there is no command ${typed.join(' ')}`, [...meant, ...words.slice(typed.length)]);
  }
  if (['status', 'top'].includes(name) && /^[^-]/.test(second) && existsSync(second))
    refuse('a folder needs its option', [name, '--folder', ...words.slice(1)]);
  if (command === undefined && (await import('@meerkat/shell')).shellCommands.has(name))
    refuse(`${name} is a command of the shell`, ['shell', ...words]);
}

/** Each command loads its code when it runs. */
function allCommands(): Command[] {
  return [
    serverCommand(),
    ensembleCommand(),
    initCommand(),
    adoptCommand(),
    restartCommand(),
    userCommand(),
    certificatesCommand(),
    folderCommand(),
    setUpCommand(),
    memberCommand(),
    shellCommand(),
    playgroundCommand(),
    benchCommand(),
    testServerCommand(),
    ...[statusCommand(), locksCommand(), sessionsCommand(), topCommand(), rulesCommand()].map(
      withExitStatus,
    ),
    doctorCommand(),
    historyCommand(),
    backupCommand(),
    restoreCommand(),
    undoCommand(),
    acceptLossCommand(),
    logCommand(),
    snapshotCommand(),
  ];
}
