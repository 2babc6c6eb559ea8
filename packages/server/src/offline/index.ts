// For commands that read a server's files. Loads much less code than the whole package.

export { hiddenFromCurator } from '../base/curator-addresses.ts';
export { isSameDirectory } from '../base/same-directory.ts';
export { dataPathsOf } from '../configuration/data-paths.ts';
export { propertiesOfImage } from '../configuration/java-flags.ts';
export { findKey } from '../configuration/key-table.ts';
export { readPropertiesFile } from '../configuration/properties-file.ts';
export {
  type LoadedConfiguration,
  readConfigurationFile,
} from '../configuration/read-configuration.ts';
export { isPublicSetting, isSecretKey } from '../configuration/secret-keys.ts';
export { ConfigurationError } from '../configuration/settings/configuration-error.ts';
export { escapeValue } from '../configuration/values/escape-value.ts';
export { DataDirectoryLock, DirectoryLockedError } from '../directory-lock/data-directory-lock.ts';
export { NodeDisk } from '../ports/node-disk.ts';
export { MemoryShortError, SecondTree } from '../runtime/second-tree.ts';
export {
  allowCollections,
  collectGarbage,
  garbageLimiter,
  lowerHeapGrowth,
} from '../runtime/v8-flags.ts';
