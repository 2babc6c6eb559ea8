/**
 * A file is too large, or its encoding is unusable. The message has the cause and the remedy, and
 * follows the name of the file: `it has more than 65536 bytes; ...`.
 */
export class FileContentError extends Error {
  override readonly name: string = 'FileContentError';
}
