/** Reads files that users write, for callers that do not name the file in their own errors. */
import {
  decodeText,
  FileContentError,
  fileLimits,
  plainBytes,
  readBytesSync,
} from '@meerkat/protocol/node';

/**
 * @param comment see `decodeText`
 * @throws an error with the file, the line and the remedy; the system's error
 */
export function readNamedText(path: string, bytesMax: number, comment?: RegExp): string {
  return naming(path, () => decodeText(readBytesSync(path, bytesMax), comment));
}

/** Reads PEM. The text between its blocks may be in any encoding. @throws as `readNamedText` */
export function readPem(path: string): string {
  return naming(path, () => plainBytes(readBytesSync(path, fileLimits.storeBytesMax)).toString());
}

/** Runs `read`, and adds the name of its file to a `FileContentError`. */
export function naming<Content>(path: string, read: () => Content): Content {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof FileContentError)) throw cause;
    throw new Error(`Cannot read ${path}: ${cause.message}`, { cause });
  }
}
