/**
 * Reads the files that users write, syncs directories, and lists the servers of this account. Only
 * this folder of the package uses Node.js.
 */
export { FileContentError } from './file-content-error.ts';
export { keyBeside } from './key-beside.ts';
export { fileLimits } from './limits.ts';
export { addLocalServer, type LocalServer, localServers, writeSecret } from './local-servers.ts';
export { nearestKey } from './nearest-key.ts';
export { readBytes, readBytesSync, readText } from './read-file.ts';
export { readLines } from './read-lines.ts';
export {
  checkUnknownKey,
  concernsSecurity,
  type KeyVocabulary,
  type SecurityNamespace,
} from './security-keys.ts';
export { onUnsyncableDirectory, syncDirectory, syncDirectoryLater } from './sync-directory.ts';
export { decodeText, passwordIn, plainBytes, plainStore } from './text.ts';
