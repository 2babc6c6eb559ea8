export type { AuthClient, AuthProvider } from '@meerkat/engine';
export { signInLink } from './admin/identity/local-superuser.ts';
export { changeRules, readRules, withRule } from './admin/rules/change-rules.ts';
export { renderConfigurationPage } from './configuration/configuration-page.ts';
export {
  type LoadedConfiguration,
  readConfigurationArguments,
  readConfigurationFile,
} from './configuration/read-configuration.ts';
export { ConfigurationError } from './configuration/settings/configuration-error.ts';
export type {
  ClientPortConfig,
  ConfigurationNotice,
  FourLetterWordsConfig,
  ServerConfig,
} from './configuration/settings/server-config.ts';
export { moveMembersToDynamicFile } from './configuration/static-configuration.ts';
export { DataDirectoryLock, DirectoryLockedError } from './directory-lock/data-directory-lock.ts';
export { lockDataDirectories } from './directory-lock/lock-directories.ts';
export { type Log, startServer } from './embedding.ts';
export { ExitCode } from './exit-codes.ts';
export { createLog, type LogFormat, type LogLevel, type LogOptions } from './logging/create-log.ts';
export { type LogFields, silentLog } from './logging/log.ts';
export { NodeClock } from './ports/node-clock.ts';
export { NodeDisk } from './ports/node-disk.ts';
export { NodePeerNetwork } from './ports/node-peer-network.ts';
export { NodeRandom } from './ports/node-random.ts';
export { type RunServerOptions, runServer } from './run-server.ts';
export type { RunningServer } from './running-server.ts';
