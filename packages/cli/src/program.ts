import { shellWord } from '@meerkat/protocol';
import type { RunServerOptions } from '@meerkat/server';
import { Command, Option } from 'commander';
import { acceptLossCommand, discardDataCommand } from './accept-loss/accept-loss-command.ts';
import { adoptCommand } from './adopt/adopt-command.ts';
import { addAliases } from './aliases.ts';
import { backupCommand } from './backup/backup-command.ts';
import { keyValue } from './base/argument-parsers.ts';
import { commandName, launcherArguments } from './base/invocation.ts';
import { manualFolder } from './base/manual-folder.ts';
import { guardOutput } from './base/output.ts';
import { packageVersion } from './base/package-version.ts';
import { benchCommand } from './bench/bench-command.ts';
import { certificatesCommand } from './certificates/certificates-command.ts';
import { completionCommand } from './completion/completion-command.ts';
import { doctorCommand } from './doctor/doctor-command.ts';
import { withEarlierOptions } from './earlier-init/earlier-options.ts';
import { ensembleCommand } from './ensemble/ensemble-command.ts';
import { logCommand, snapshotCommand } from './files/file-commands.ts';
import { folderCommand } from './folder/folder-command.ts';
import { historyCommand } from './history/history-commands.ts';
import { initCommand } from './init/init-command.ts';
import { memberCommand } from './member/member-command.ts';
import { playgroundCommand } from './playground/playground-command.ts';
import { restartCommand } from './restart/restart-command.ts';
import { restoreCommand } from './restore/restore-commands.ts';
import { setUpCommand } from './set-up/set-up-command.ts';
import { adminCommands } from './status/admin-commands.ts';
import { testServerCommand } from './test-server/test-server-command.ts';
import { undoCommand } from './undo/undo-command.ts';
import { userCommand } from './user/user-command.ts';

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

const serverHelp = `
The arguments are those of zkServer: a configuration file (zoo.cfg), or the client port and
the data directory, optionally followed by tickTime and maxClientCnxns.

SIGTERM and SIGINT (Ctrl-C) stop the server. Exit status: 0 stopped by a signal, 1 unexpected
error, 2 invalid arguments or configuration, 3 unusable data directory, 4 the admin server did
not start, 14 the election port cannot be opened.

Examples:
  meerkat server zoo.cfg
  meerkat server 2181 ./data
`;

/** Parses the command line and runs the command. */
export async function runProgram(argv: readonly string[]): Promise<void> {
  const program = buildProgram();
  // The server writes its log to the descriptors, whose mode the streams of Node.js would change.
  if (argv[2] !== 'server') guardOutput();
  await refuseShellCommand(program, argv.slice(2));
  await program.parseAsync([...argv]);
}

/** Returns the parser of all commands and aliases. */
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
  addInGroups(program, [...allCommands(), completionCommand(program)]);
  addAliases(program);
  return program;
}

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

/** Points from `meerkat get /app` to the shell. */
async function refuseShellCommand(program: Command, words: readonly string[]): Promise<void> {
  const [name = ''] = words;
  if (program.commands.some((command) => command.name() === name)) return;
  const { shellCommands } = await import('@meerkat/shell');
  if (!shellCommands.has(name)) return;
  const line = words.map(shellWord).join(' ');
  program.error(`error: ${name} is a command of the shell. Run: ${commandName} shell ${line}`);
}

function serverCommand(): Command {
  return new Command('server')
    .description('Run a server')
    .usage('[options] <zoo.cfg> | <port> <dataDir> [tickTime] [maxClientCnxns]')
    .argument('[file-or-arguments...]')
    .option(
      '-D, --define <key=value>',
      'a key that zoo.cfg does not set; may be repeated',
      keyValue,
    )
    .addOption(
      new Option('--log-format <format>', 'default: pretty on a terminal, otherwise json').choices([
        'json',
        'pretty',
      ]),
    )
    .addOption(
      new Option(
        '--log-level <level>',
        'default: warn for a standalone server with the format pretty, otherwise info',
      ).choices(['silent', 'fatal', 'error', 'warn', 'info', 'debug']),
    )
    .addOption(new Option('--print-client-ports').hideHelp())
    .addHelpText('after', serverHelp)
    .on('beforeHelp', guardOutput)
    .action(async (args: string[], options: RunServerOptions & { printClientPorts?: true }) => {
      if (options.printClientPorts) {
        const { printClientPorts } = await import('./base/print-client-ports.ts');
        process.exitCode = printClientPorts(args[0] ?? '', options.define);
        return;
      }
      const { runServer } = await import('@meerkat/server/run-server');
      process.exit(await runServer(args, { ...options, commandName, launcher: launcherArguments }));
    });
}

/** The shell parses its own arguments, since zkCli's long options have one hyphen. */
function shellCommand(): Command {
  return new Command('shell')
    .description('Run zkCli commands: interactively, from a script, or a single one')
    .usage('[options] [command [argument...]]')
    .argument('[arguments...]')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (args: string[]) => {
      const { runShell } = await import('./shell/run-shell.ts');
      const exitCode = await runShell(args);
      // Exits although stdin may be open, but only after the output has been written.
      process.stdout.write('', () => process.exit(exitCode));
    });
}

/** Each command loads its code when it runs. */
function allCommands(): Command[] {
  return [
    serverCommand(),
    ensembleCommand(),
    withEarlierOptions(initCommand()),
    adoptCommand(),
    restartCommand(),
    userCommand(),
    certificatesCommand(),
    folderCommand(),
    setUpCommand(),
    memberCommand().addCommand(discardDataCommand()),
    shellCommand(),
    playgroundCommand(),
    benchCommand(),
    testServerCommand(),
    ...adminCommands(),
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
