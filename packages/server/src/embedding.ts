/*
 * The functions for programs that embed a server. They also give and take the names of earlier
 * releases (docs/reference/upgrading.md#promises-between-versions), which the rest of the server
 * does not know.
 */

import {
  applyReplicaSettings,
  type DeclaredReplicaConfig,
  type Oracle,
  type ReplicaSettings,
} from '@meerkat/engine';
import type { Defaults } from './configuration/defaults.ts';
import * as reader from './configuration/read-configuration.ts';
import { emptyDraft } from './configuration/settings/draft.ts';
import type {
  ClientPortConfig,
  ServerConfig as CompleteServerConfig,
  ConfigurationNotice,
} from './configuration/settings/server-config.ts';
import * as logs from './logging/create-log.ts';
import { silentLog as discardingLog, type Log as ServerLog } from './logging/log.ts';
import type { RunningServer } from './running-server.ts';
import * as starter from './start-server.ts';

/** The log of a server, as a program implements it. */
export interface Log extends Omit<ServerLog, 'warnRateLimited'> {
  /** Logs a warning that clients can cause at any rate. Default: `warn`, without a limit. */
  warnRateLimited?: ServerLog['warnRateLimited'];
  /** @deprecated Use `warnRateLimited`. */
  remark?: ServerLog['warnRateLimited'];
}

interface CompleteLog extends ServerLog {
  /** @deprecated Use `warnRateLimited`. */
  remark: ServerLog['warnRateLimited'];
}

/** The configuration of a server, as programs see it. */
export interface ServerConfig extends Omit<CompleteServerConfig, 'replica' | 'backup'> {
  readonly replica: DeclaredReplicaConfig;
  readonly backup?: CompleteServerConfig['backup'];
}

/** A configuration with messages about it. */
export interface LoadedConfiguration extends Omit<reader.LoadedConfiguration, 'config'> {
  readonly config: ServerConfig & {
    readonly backup: CompleteServerConfig['backup'];
    readonly listener: { readonly handshakeMs: number };
    readonly replica: {
      readonly limits: { readonly authIdCharactersMax: number };
      readonly ensemble: { readonly oracle: Required<Oracle> | null } | null;
    };
  };
  /** @deprecated Use `notices`. */
  readonly remarks: readonly ConfigurationNotice[];
}

/** @deprecated Use `LoadedConfiguration`. */
export type ReadConfiguration = LoadedConfiguration;

/** @deprecated Use `ConfigurationNotice`. */
export type ConfigurationRemark = ConfigurationNotice;

/** A `ServerConfig` in which the settings that a later release has added may be missing. */
interface ServerSettings extends Partial<Omit<CompleteServerConfig, 'listener' | 'replica'>> {
  readonly listener: Partial<ClientPortConfig>;
  readonly replica: ReplicaSettings;
}

/** Goes through `this`, so that a copy of a log may replace either method. */
function remark(this: ServerLog, ...warning: Parameters<ServerLog['warnRateLimited']>): void {
  this.warnRateLimited(...warning);
}

/** A log that discards all lines. */
export const silentLog: CompleteLog = { ...discardingLog, remark };

/** Creates a log. */
export function createLog(options: logs.LogOptions): CompleteLog {
  return Object.assign(logs.createLog(options), { remark });
}

/**
 * Reads a zoo.cfg.
 *
 * @param environment variables to search for Java's `-D` flags, which are reported but not applied
 * @param defaults values for the keys that the file does not set
 * @throws ConfigurationError with the file, the line, the key, the value and the rule
 */
export function readConfigurationFile(
  path: string,
  environment?: NodeJS.ProcessEnv,
  defaults?: Defaults,
): LoadedConfiguration {
  return withAliases(reader.readConfigurationFile(path, environment, defaults));
}

/** Like `readConfigurationFile`, for `<port> <dataDir> [tickTime] [maxClientCnxns]`. */
export function readConfigurationArguments(
  args: readonly string[],
  environment?: NodeJS.ProcessEnv,
  defaults?: Defaults,
): LoadedConfiguration {
  return withAliases(reader.readConfigurationArguments(args, environment, defaults));
}

/** @deprecated Use `readConfigurationArguments`. */
export const configurationOfArguments: typeof readConfigurationArguments =
  readConfigurationArguments;

/**
 * Starts a server in this process. Without `config.admin`, it opens no HTTP port.
 *
 * @param config the `config` of `readConfigurationFile` or `readConfigurationArguments`
 * @param log by default, warnings and errors go to standard error
 * @throws ConfigurationError, DirectoryLockedError, StorageError, DiskError, or the system's error
 *   when the client port cannot be opened
 */
export async function startServer(
  config: ServerSettings,
  log: Log = createLog({
    format: 'pretty',
    level: 'warn',
    write: (line) => process.stderr.write(line),
  }),
): Promise<RunningServer> {
  if ((config as Partial<ServerSettings> | undefined)?.replica === undefined) {
    throw new TypeError(
      "Cannot start a server: config has no field replica, expected readConfigurationFile('zoo.cfg').config or readConfigurationArguments([port, dataDir]).config",
    );
  }
  const base: CompleteServerConfig = emptyDraft().server;
  const { handshakeMs, ...listener } = { ...base.listener, ...config.listener };
  const complete: CompleteServerConfig = {
    ...base,
    admin: { ...base.admin, enabled: false },
    ...config,
    listener: { ...listener, handshakeTimeoutMs: handshakeMs ?? listener.handshakeTimeoutMs },
    replica: applyReplicaSettings(base.replica, config.replica),
  };
  return await starter.startServer(complete, serverLogOf(log));
}

/**
 * The aliases of settings are not enumerable. A copy made with `...` thus has one only if the
 * program has set it, and only then does it replace the present name.
 */
function withAliases({ config, notices }: reader.LoadedConfiguration): LoadedConfiguration {
  const { listener, replica } = config;
  Object.defineProperty(listener, 'handshakeMs', aliasOf(listener, 'handshakeTimeoutMs'));
  const { limits } = replica;
  Object.defineProperty(limits, 'authIdCharactersMax', aliasOf(limits, 'authIdBytesMax'));
  return { config: config as LoadedConfiguration['config'], notices, remarks: notices };
}

function aliasOf<Settings extends object>(
  settings: Settings,
  name: keyof Settings,
): PropertyDescriptor {
  return { get: () => settings[name], set: (value) => void Reflect.set(settings, name, value) };
}

function serverLogOf(log: Log): ServerLog {
  return {
    debug: (...line) => log.debug(...line),
    info: (...line) => log.info(...line),
    warn: (...line) => log.warn(...line),
    error: (...line) => log.error(...line),
    fatal: (...line) => log.fatal(...line),
    warnRateLimited(kind, ...line) {
      if (log.remark !== undefined) log.remark(kind, ...line);
      else if (log.warnRateLimited !== undefined) log.warnRateLimited(kind, ...line);
      else log.warn(...line);
    },
    flush: () => log.flush(),
    ...(log.audit !== undefined && { audit: log.audit }),
  };
}
