import { setDefaultResultOrder } from 'node:dns';
import { dirname, resolve } from 'node:path';
import { DiskError, StorageError } from '@meerkat/engine';
import { shellWord } from '@meerkat/protocol';
import { onUnsyncableDirectory, readText } from '@meerkat/protocol/node';
import { HttpPortError } from './admin/http-ports.ts';
import { signInLink } from './admin/identity/local-superuser.ts';
import { serverLimits } from './base/limits.ts';
import { dataPathsOf } from './configuration/data-paths.ts';
import type { Defaults } from './configuration/defaults.ts';
import { propertiesOfImage } from './configuration/java-flags.ts';
import { formatMemberIds } from './configuration/membership.ts';
import {
  type LoadedConfiguration,
  readConfigurationArguments,
  readConfigurationFile,
} from './configuration/read-configuration.ts';
import { ConfigurationError } from './configuration/settings/configuration-error.ts';
import type { ServerConfig } from './configuration/settings/server-config.ts';
import { DirectoryLockedError } from './directory-lock/data-directory-lock.ts';
import { ExitCode } from './exit-codes.ts';
import { BackupCounters } from './four-letter-words/backup-counters.ts';
import { formatAddress } from './listener/listening-socket.ts';
import { createLog, type LogFormat, type LogLevel } from './logging/create-log.ts';
import { type Log, silentLog } from './logging/log.ts';
import { sourceTrace } from './logging/source-trace.ts';
import { withDiskAdvice } from './messages/disk-advice.ts';
import type { RunningServer } from './running-server.ts';
import { inlineUntilCrowded } from './runtime/inlining-budget.ts';
import { allowCollections, raiseHeapGrowth } from './runtime/v8-flags.ts';
import { startServer } from './start-server.ts';

/**
 * Options of `runServer`. The defaults of the log depend on whether standard output is a terminal.
 */
export interface RunServerOptions {
  /** `pretty` on a terminal, otherwise `json`. */
  readonly logFormat?: LogFormat;
  /** `warn` for a standalone server with the format `pretty`, otherwise `info`. */
  readonly logLevel?: LogLevel;
  /** Values for the keys that the configuration does not set: the options `-Dkey=value`. */
  readonly define?: Defaults;
  /** The name of the command in hints. Default `meerkat`. */
  readonly commandName?: string;
  /**
   * The arguments with which `process.execPath` runs the command `meerkat`. Without them,
   * `backup.store` starts no archiver.
   */
  readonly launcher?: readonly string[];
  /** The signals that are only logged. */
  readonly ignoredSignals?: readonly NodeJS.Signals[];
  /**
   * Called before any file is read, so that the process can change its user. It gets the function
   * that finds the data of a zoo.cfg, whose import would load the engine a second time.
   */
  readonly onStart?: (dataPathsOf: (place: string) => readonly string[]) => void;
}

/**
 * Runs a server until SIGTERM, SIGINT or a fatal error: `meerkat server`.
 *
 * @param args `<zoo.cfg>`, or `<port> <dataDir> [tickTime] [maxClientCnxns]`
 * @returns the exit code for the caller to exit with
 */
export async function runServer(
  args: readonly string[],
  options: RunServerOptions = {},
): Promise<ExitCode> {
  options.onStart?.((place) => dataPathsOf(place, options.define));
  const format = options.logFormat ?? (process.stdout.isTTY ? 'pretty' : 'json');
  let log = silentLog;
  let deadline: NodeJS.Timeout | undefined;
  // Java's clients and members connect to the IPv4 address of a host that has both.
  setDefaultResultOrder('ipv4first');
  // The server continues when the reader of its output has exited.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  try {
    const { config, notices } = readConfiguration(args, {
      ...propertiesOfImage(process.env),
      ...options.define,
    });
    // On a terminal, the messages of an ensemble are useful: they show its leader.
    const isQuiet = format === 'pretty' && config.replica.ensemble === null;
    log = createLog({ format, level: options.logLevel ?? (isQuiet ? 'warn' : 'info') });
    for (const { level, message } of notices) log[level](message);
    onUnsyncableDirectory((warning) => log.warn(warning));
    logSignals(options.ignoredSignals ?? [], log);
    const signal = stopSignal();
    // A disk that hangs, or a backup store that the start awaits, must not prevent the exit. The
    // log is consistent at any time. While the files are loaded, no signal is handled.
    void signal.then(() => {
      deadline = setTimeout(() => process.exit(ExitCode.unexpected), serverLimits.stopTimeoutMs);
    });
    process.once('uncaughtException', (error) => exitOnError(error, log));
    allowCollections();
    const backups = new BackupCounters();
    const { launcher } = options;
    for (let isStoreNew = false; ;) {
      const server = await startServer(config, log, backups, { launcher, isStoreNew });
      // After the start, because a changed flag invalidates the code cache of Node's modules.
      raiseHeapGrowth();
      const endInlining = inlineUntilCrowded(server.replica.state.sessions, config.listener);
      announce(server, config, format, log, options.commandName);
      void announceConsole(server, config, format, log);
      const cause = await Promise.race([signal, server.failed, server.restored]);
      endInlining();
      if (typeof cause === 'number') return cause;
      if (cause !== 'restored' && cause !== 'storeIsNew')
        return await stop(server, cause, log, () => deadline?.refresh());
      isStoreNew = cause === 'storeIsNew';
      await server.close();
    }
  } catch (error) {
    if (error instanceof ConfigurationError && error.warnings.length > 0) {
      log = createLog({ format, level: options.logLevel ?? 'warn' });
      for (const warning of error.warnings) log.warn(warning);
    }
    log.flush();
    process.stderr.write(`${messageOf(error)}\n`);
    return exitCodeOf(error);
  } finally {
    clearTimeout(deadline);
    log.flush();
  }
}

/** @param extendDeadline begins the time limit of the stop again */
async function stop(
  server: RunningServer,
  signal: NodeJS.Signals,
  log: Log,
  extendDeadline: () => void,
): Promise<ExitCode> {
  log.info('stopping', { signal });
  const failure = await Promise.race([server.moveClients(extendDeadline), server.failed]);
  if (failure !== undefined) return failure;
  await server.close();
  log.info('stopped');
  return ExitCode.ok;
}

function readConfiguration(args: readonly string[], defaults?: Defaults): LoadedConfiguration {
  const [path] = args;
  if (path === undefined) {
    throw new ConfigurationError(
      { file: 'arguments', line: 0 },
      'Cannot start without a configuration; pass the path of a zoo.cfg, or <port> <dataDir>',
    );
  }
  return args.length === 1
    ? readConfigurationFile(path, process.env, defaults)
    : readConfigurationArguments(args, process.env, defaults);
}

function logSignals(signals: readonly NodeJS.Signals[], log: Log): void {
  for (const signal of signals)
    process.on(signal, () => log.warn(`${signal} is ignored; SIGTERM stops the server`));
}

/** Resolves with the first signal to stop; a second one exits immediately. */
function stopSignal(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) {
      process.once(signal, () => {
        resolve(signal);
        process.once(signal, () => process.exit(ExitCode.unexpected));
      });
    }
  });
}

/** Exits without a shutdown: after an internal error, only the log on disk is reliable. */
function exitOnError(error: Error, log: Log): never {
  const isDisk = error instanceof DiskError || error instanceof StorageError;
  if (isDisk) log.fatal(`the server stops: ${withDiskAdvice(error.message)}`);
  else
    log.fatal('the server stops because of an internal error: please report it', {
      error: sourceTrace(error),
    });
  log.flush();
  process.exit(ExitCode.unexpected);
}

/** Prints the address of the server and the next command to try. */
function announce(
  server: RunningServer,
  config: ServerConfig,
  format: LogFormat,
  log: Log,
  commandName = 'meerkat',
): void {
  const { listener } = config;
  const isSecureOnly = listener.port === null;
  const host = (isSecureOnly ? listener.secure?.host : listener.host) ?? '0.0.0.0';
  const address = formatAddress({ host, port: server.port });
  const isUsual = server.port === 2181 && ['0.0.0.0', '127.0.0.1', 'localhost'].includes(host);
  const shellHost = host === '0.0.0.0' ? `127.0.0.1:${server.port}` : address;
  const shell = isUsual ? 'shell' : `shell -server ${shellWord(shellHost)}`;
  const next = `${commandName} ${isSecureOnly ? secureShell(shell, config.file) : shell}`;
  const { ensemble, dataDir } = config.replica;
  const text = `Meerkat listens on ${describePorts(server, config)}, data in ${dataDir}`;
  const line =
    ensemble === null
      ? `${text}. Next: ${next}`
      : `${text}. It is server ${ensemble.myId} of the ensemble ${formatMemberIds(ensemble.members.members)}. Next, when the ensemble has a leader: ${next}`;
  if (format === 'pretty') process.stdout.write(`${line}\n`);
  else
    log.info(line, {
      host,
      port: server.port,
      securePort: server.securePort ?? undefined,
      dataDir,
    });
}

async function announceConsole(
  server: RunningServer,
  { admin, replica }: ServerConfig,
  format: LogFormat,
  log: Log,
): Promise<void> {
  const url = await server.consoleUrl;
  if (url === null) return;
  // `meerkat ensemble` prints one link for all its members.
  const hasLink = admin.localSuperuser && replica.ensemble === null;
  const link = hasLink ? signInLink(replica.dataDir) : undefined;
  const signIn = link === undefined ? '' : `To open it as the superuser: ${link}\n`;
  if (format === 'pretty') process.stdout.write(`Console: ${url}\n${signIn}`);
  else log.info(`Console: ${url}`, { url, signInLink: link });
}

function describePorts({ port, securePort }: RunningServer, { listener }: ServerConfig): string {
  const client =
    formatAddress({ host: listener.host, port }) +
    (listener.portUnification ? ' (plain and TLS)' : '');
  if (securePort === null) return client;
  const secure = `${formatAddress({ host: listener.secure?.host ?? null, port: securePort })} (TLS)`;
  return listener.port === null ? secure : `${client} and ${secure}`;
}

function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof ConfigurationError) return ExitCode.invocation;
  if (error instanceof HttpPortError && error.kind === 'admin') return ExitCode.adminServer;
  const isDataError =
    error instanceof StorageError ||
    error instanceof DiskError ||
    error instanceof DirectoryLockedError ||
    isFileSystemError(error);
  return isDataError ? ExitCode.dataDirectory : ExitCode.unexpected;
}

function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, port } = error as NodeJS.ErrnoException & { port?: number };
  if (code === 'EADDRINUSE') {
    return `Cannot listen on port ${port}: another process uses it; stop that process, or change clientPort or secureClientPort`;
  }
  const isKnown = error instanceof ConfigurationError || error instanceof DirectoryLockedError;
  if (error instanceof DiskError) return withDiskAdvice(error.message);
  if (isKnown || error instanceof StorageError || error instanceof HttpPortError)
    return error.message;
  return isFileSystemError(error) || code !== undefined
    ? `Cannot start: ${error.message}`
    : sourceTrace(error);
}

/** Only errors of `node:fs` have a path. */
function isFileSystemError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && 'path' in error;
}

/** `meerkat init` puts a file with the addresses and an identity beside zoo.cfg. */
function secureShell(shell: string, configFile: string | null): string {
  const path = resolve(dirname(configFile ?? '.'), 'client.properties');
  try {
    if (/^meerkat\.server=/m.test(readText(path)))
      return `shell -client-configuration ${shellWord(path)}`;
  } catch {
    // The user has to name a file.
  }
  return `${shell} -client-configuration <file>`;
}
