/* Starts a server for a program that embeds it, with that program's log. */

import type { ServerConfig } from './configuration/settings/server-config.ts';
import { createLog } from './logging/create-log.ts';
import type { Log as ServerLog } from './logging/log.ts';
import type { RunningServer } from './running-server.ts';
import * as starter from './start-server.ts';

/** The log of a server, as a program implements it. */
export interface Log extends Omit<ServerLog, 'warnRateLimited'> {
  /** Logs a warning that clients can cause at any rate. Default: `warn`, without a limit. */
  warnRateLimited?: ServerLog['warnRateLimited'];
}

/**
 * Starts a server in this process. It handles no signals, and changes no flag of V8 or of `malloc`.
 *
 * @param config the `config` of `readConfigurationFile` or `readConfigurationArguments`
 * @param log by default, warnings and errors go to standard error
 * @throws ConfigurationError, DirectoryLockedError, StorageError, DiskError, or the system's error
 *   when the client port cannot be opened
 */
export async function startServer(
  config: ServerConfig,
  log: Log = createLog({
    format: 'pretty',
    level: 'warn',
    write: (line) => process.stderr.write(line),
  }),
): Promise<RunningServer> {
  if ((config as Partial<ServerConfig> | undefined)?.replica === undefined) {
    throw new TypeError(
      "Cannot start a server: config has no field replica, expected readConfigurationFile('zoo.cfg').config or readConfigurationArguments([port, dataDir]).config",
    );
  }
  return await starter.startServer(config, serverLogOf(log));
}

function serverLogOf(log: Log): ServerLog {
  return {
    debug: (...line) => log.debug(...line),
    info: (...line) => log.info(...line),
    warn: (...line) => log.warn(...line),
    error: (...line) => log.error(...line),
    fatal: (...line) => log.fatal(...line),
    warnRateLimited(kind, ...line) {
      if (log.warnRateLimited !== undefined) log.warnRateLimited(kind, ...line);
      else log.warn(...line);
    },
    flush: () => log.flush(),
    ...(log.audit !== undefined && { audit: log.audit }),
  };
}
