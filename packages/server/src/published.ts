/**
 * A server in the process of a program: `meerkat/server`.
 *
 * @module
 */

export {
  type LoadedConfiguration,
  readConfigurationArguments,
  readConfigurationFile,
} from './configuration/read-configuration.ts';
export { ConfigurationError } from './configuration/settings/configuration-error.ts';
export type { ServerConfig } from './configuration/settings/server-config.ts';
export { DirectoryLockedError } from './directory-lock/data-directory-lock.ts';
export { type Log, startServer } from './embedding.ts';
export { ExitCode } from './exit-codes.ts';
export { createLog } from './logging/create-log.ts';
export { silentLog } from './logging/log.ts';
export { runServer } from './run-server.ts';
export type { RunningServer } from './running-server.ts';
