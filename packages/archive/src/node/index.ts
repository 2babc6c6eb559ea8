// The stores, and the other ports of the archive on Node.
export { AesCipher } from './aes-cipher.ts';
export { blockingFiles } from './folder-files.ts';
export { FolderStore } from './folder-store.ts';
export { nodeCodec } from './node-codec.ts';
export { isBucket, openStore, openWatchedStore } from './open-store.ts';
export { temporaryFile } from './temporary-file.ts';
export { WatchedFolder } from './watched-folder.ts';
