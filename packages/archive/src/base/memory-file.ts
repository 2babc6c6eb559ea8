import type { LogSource } from '@meerkat/engine';

/** Makes uncompressed bytes readable as a log or snapshot of any path. */
export function memoryFile(bytes: Uint8Array): LogSource {
  return {
    sizeBytes: () => bytes.length,
    readRange: (_path, position, length) => bytes.subarray(position, position + length),
    openForReading() {
      let position = 0;
      return {
        read(target, offset, length) {
          const piece = bytes.subarray(position, position + length);
          target.set(piece, offset);
          position += piece.length;
          return piece.length;
        },
        close() {},
      };
    },
  };
}
