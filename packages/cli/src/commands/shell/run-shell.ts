import { fstatSync } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { type ConnectOptions, open } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { FileContentError, readLines } from '@meerkat/protocol/node';
import { lowerHeapGrowth } from '@meerkat/server/offline';
import { CliError, invalidInvocation, Shell, type ShellPorts, zkCliDialect } from '@meerkat/shell';
import { commandLine, nameEnsemble } from '../../base/command-line.ts';
import { outputFailed } from '../../base/output.ts';
import { terminalProgress } from '../../base/terminal/progress.ts';
import { clearStatus } from '../../base/terminal/status-line.ts';
import { displayOf } from '../../base/terminal/table.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';
import { Cluster } from './friendly/base/cluster.ts';
import { additionalCommands } from './friendly/command-table.ts';
import { friendlyDialect } from './friendly/friendly-dialect.ts';
import { scriptDialect } from './friendly/script-dialect.ts';
import { nodePlatform } from './node-platform.ts';
import { shellHelp, startOptionTable } from './shell-help.ts';
import { parseStartOptions, type StartOptions } from './start-options.ts';
import { Terminal } from './terminal.ts';

/** `meerkat shell`: runs the shell and returns its exit code. */
export async function runShell(args: readonly string[]): Promise<number> {
  try {
    const options = parseStartOptions(args, process.env);
    if (options.showHelp) {
      process.stdout.write(shellHelp());
      return 0;
    }
    return await start(await withTarget(options));
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return error.exitCode;
  }
}

/** A script or a terminal may write, so only a single command that reads counts as a read. */
async function withTarget(options: StartOptions): Promise<StartOptions> {
  const [named, context] = options.lookup;
  const use = reads.includes(options.words[0] ?? '') ? 'read' : 'change';
  try {
    // With its own options, the shell prints what zkCli prints.
    const isQuiet = named.server !== undefined || options.isZkCli;
    const target = await findTarget(named, use, { ...context, isQuiet });
    const { adminUrl } = options;
    if (adminUrl !== undefined || (target.source?.url && !target.source.file))
      await (await import('../../lookup/find-admin.ts')).checkClientAddresses(
        target,
        use,
        adminUrl,
      );
    const identity = target.file === options.connection.file ? {} : target.clientOptions();
    const connectString = target.server ?? options.connectString;
    const client = { ...options.client, ...identity };
    return { ...options, connection: target, connectString, client };
  } catch (error) {
    throw new CliError(errorText(error), invalidInvocation);
  }
}

const reads = `config export find get getAcl getAllChildrenNumber getEphemerals help listquota locks
  ls sessions stat tree version whoami`.split(/\s+/);

async function start(options: StartOptions): Promise<number> {
  const { connectString, client, waitForConnection, words, scriptForm } = options;
  const { stdin, stdout, stderr } = process;
  lowerHeapGrowth();
  const isAtTerminal = stdin.isTTY && stdout.isTTY && scriptForm === undefined;
  const terminal = isAtTerminal ? new Terminal(stdin, stdout) : undefined;
  const output = terminal ?? stdout;
  const errorOutput = stderr.isTTY ? (terminal ?? stderr) : stderr;
  const write = (text: string): void => {
    clearStatus();
    output.write(text);
  };
  const cluster = new Cluster(options, () => terminal?.write(''));
  const isFriendly = usesFriendlyDialect(options, terminal !== undefined && stderr.isTTY);
  let dialect = zkCliDialect;
  if (scriptForm)
    dialect = scriptDialect(scriptForm, cluster, (part) => {
      clearStatus();
      stdout.write(part);
    });
  else if (isFriendly)
    dialect = friendlyDialect({ cluster, terminal, write, display: displayOf(stdout) });
  let wasConnected = false;
  const ports: ShellPorts = {
    platform: { ...nodePlatform, ...(dialect !== zkCliDialect && { progress: terminalProgress }) },
    open: (target) => {
      nameEnsemble({ options: namingOf(options, target) });
      const opened = open(target, client);
      wasConnected = false;
      opened.onState(({ status }) => {
        wasConnected ||= status === 'connected';
      });
      return opened;
    },
    ...(waitForConnection ? { waitForConnectionMs: client.sessionTimeoutMs ?? 30_000 } : {}),
    write,
    writeError(text) {
      clearStatus();
      errorOutput.write(
        misplacedOption(text, options) ??
          (wasConnected ? withRuleHint(text) : withTlsHint(text, client, options.connection.file)),
      );
    },
  };
  const shell = new Shell(connectString, ports, dialect);
  if (dialect === zkCliDialect) write(`Connecting to ${connectString}\n`);
  else if (words.length > 0 || scriptForm) shell.muteWatches();
  await shell.connect();
  if (words.length > 0) {
    // These say what they have done when they stop. A second Ctrl-C ends the process.
    if (
      dialect !== zkCliDialect &&
      ['cp', 'deleteall', 'export', 'import'].includes(words[0] ?? '')
    )
      process.once('SIGINT', () => shell.interrupt());
    await shell.execute(words);
  } else if (scriptForm) {
    await runScript(shell, true);
  } else {
    write(
      isFriendly
        ? 'help lists the commands, Tab completes, Ctrl-D exits.\n'
        : 'Welcome to ZooKeeper!\n',
    );
    if (terminal === undefined) await runScript(shell, false);
    else await terminal.run(shell);
  }
  await closeSession(shell, terminal !== undefined && words.length === 0);
  return shell.exitCode;
}

/** After `connect` to other servers, the commands in messages must lead to those. */
function namingOf(options: StartOptions, connectString: string): TargetOptions {
  const [named] = options.lookup;
  if (connectString === options.connectString) return { ...named, url: options.adminUrl };
  return { server: connectString, clientConfiguration: options.connection.file };
}

/** Explains an option of the shell that follows the command. No script for zkCli has one there. */
function misplacedOption(error: string, { words, isZkCli }: StartOptions): string | undefined {
  const word = /Unrecognized option: (--[\w-]+)/.exec(error)?.[1] ?? '';
  const option = startOptionTable.find(({ flags }) =>
    flags.some((flag) => flag.replace(/^-+/, '--') === word),
  );
  if (option === undefined || isZkCli || !words.includes(word)) return undefined;
  const rest = [...words];
  const moved = rest.splice(words.indexOf(word), option.value === undefined ? 1 : 2);
  return `${word} is an option of the shell. Put it before the command: ${commandLine(['shell', ...moved, ...rest])}\n`;
}

/** A port with TLS closes the connection of a plain client without a word. */
function withTlsHint(error: string, { tls }: ConnectOptions, file: string | undefined): string {
  if (tls !== undefined && file !== undefined && error.includes('ConnectionLoss')) {
    return `${error}The shell uses TLS, as ${file} says. For a plain port, name another file, or none with MEERKAT_CLIENT_CONFIGURATION=''. ${ruleHint()}\n`;
  }
  if (tls !== undefined || !closedByServer.test(error)) return error;
  return `${error}If that port needs TLS, pass -client-configuration with your client.properties. ${ruleHint()}\n`;
}

/** A server that has accepted the shell before has no other kind of port. */
function withRuleHint(error: string): string {
  return closedByServer.test(error) ? `${error}${ruleHint()}\n` : error;
}

const closedByServer = /\(.*(closed the connection|ECONNRESET)\)/;

function ruleHint(): string {
  return `If the member serves, a rule may block this client: see \`${commandLine(['rules'])}\`.`;
}

/** A single command that zkCli lacks works without a terminal too: `export /app | gzip`. */
function usesFriendlyDialect({ isZkCli, words }: StartOptions, isAtTerminal: boolean): boolean {
  if (isZkCli === true) return false;
  if (words[0] === 'ls' && words.some((word) => /^-\w*l/.test(word))) return true;
  return isAtTerminal || additionalCommands.some(({ name }) => name === words[0]);
}

/**
 * Executes the lines of stdin. Only a file is sure to end, so any other input is given up with the
 * output, after the running command: `yes 'get /a' | meerkat shell | head -1`.
 */
async function runScript(shell: Shell, stopsAtFailure: boolean): Promise<void> {
  const stop = fstatSync(0).isFile() ? new AbortController().signal : outputFailed;
  try {
    for await (const line of readLines(addAbortSignal(stop, process.stdin))) {
      stop.throwIfAborted();
      await shell.executeLine(line);
      if (shell.hasQuit || (stopsAtFailure && shell.exitCode !== 0)) return;
    }
  } catch (error) {
    if (stop.aborted && (error as Error).name === 'AbortError') {
      shell.exitCode = 0;
      return;
    }
    if (!(error instanceof FileContentError)) throw error;
    process.stderr.write(`Cannot read the script: ${error.message}.\n`);
    shell.exitCode = invalidInvocation;
  }
}

/**
 * Closes the session without printing events. As with zkCli, ephemeral znodes created by a script
 * or a single command exist until the session times out.
 */
async function closeSession(shell: Shell, isInteractive: boolean): Promise<void> {
  if (shell.hasQuit) return;
  shell.muteWatches();
  const keepSession = shell.ownsEphemerals && !isInteractive;
  await shell.client?.close(keepSession ? { keepSession } : {});
}
