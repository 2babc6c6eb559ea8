// The stores, and the other ports of the archive on Node.
export { AesCipher } from './aes-cipher.ts';
export { FolderStore } from './folder-store.ts';
export { nodeCodec } from './node-codec.ts';
export { isBucket, openStore } from './open-store.ts';
export { temporaryFile } from './temporary-file.ts';
