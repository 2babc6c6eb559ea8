/**
 * A server in the process of a program: `meerkat/server`.
 *
 * @module
 */
export { ConfigurationError } from './configuration/settings/configuration-error.ts';
export { DirectoryLockedError } from './directory-lock/data-directory-lock.ts';
export {
  createLog,
  type LoadedConfiguration,
  type Log,
  readConfigurationArguments,
  readConfigurationFile,
  type ServerConfig,
  silentLog,
  startServer,
} from './embedding.ts';
export { ExitCode } from './exit-codes.ts';
export { runServer } from './run-server.ts';
export type { RunningServer } from './running-server.ts';
