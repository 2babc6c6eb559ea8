/**
 * Reads the files that users write, and syncs directories. Only this folder of the package uses
 * Node.js.
 */
export { decodeLine, decodeText, plainBytes, plainStore } from './encodings.ts';
export { FileContentError } from './file-content-error.ts';
export { keyBeside } from './key-beside.ts';
export { fileLimits } from './limits.ts';
export { nearestKey } from './nearest-key.ts';
export { passwordIn, withPassword } from './passwords.ts';
export { pastedCharacterIn } from './pasted-characters.ts';
export { readBytes, readBytesSync, readText } from './read-file.ts';
export { readLines } from './read-lines.ts';
export {
  checkUnknownKey,
  concernsSecurity,
  type KeyVocabulary,
  type SecurityNamespace,
} from './security-keys.ts';
export { onUnsyncableDirectory, syncDirectory, syncDirectoryLater } from './sync-directory.ts';
