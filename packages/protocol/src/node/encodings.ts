/** Undoes what editors and PowerShell do to a text. */
import { isUtf8 } from 'node:buffer';
import { FileContentError } from './file-content-error.ts';

/** Decodes a file. Each line is UTF-8 if it is valid as such, and else ISO 8859-1, as in Java. */
export function decodeText(bytes: Buffer): string {
  const plain = plainBytes(bytes);
  if (isUtf8(plain)) return plain.toString();
  return plain.toString('latin1').split('\n').map(decodeLine).join('\n');
}

/** Decodes a line that has one character for each of its bytes. */
export function decodeLine(line: string): string {
  const bytes = Buffer.from(line, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : line;
}

/**
 * Converts UTF-16 to UTF-8 and all line ends to LF, and removes byte order marks, also those of
 * concatenated files. Other bytes stay.
 *
 * @throws FileContentError for UTF-32, and for UTF-16 in only a part of the file
 */
export function plainBytes(bytes: Buffer): Buffer {
  const text = withoutUtf16(bytes).toString('latin1');
  // The operator >> of PowerShell 5 appends UTF-16 to any file.
  if (/[^\0]\0[^\0]\0/.test(text)) throw new FileContentError(mixedEncodings);
  return Buffer.from(text.replace(byteOrderMarks, '').replace(/\r\n?/g, '\n'), 'latin1');
}

/** The marks of UTF-8 at the start of a line, with one character for each byte. */
export const byteOrderMarks: RegExp = /^(?:\xef\xbb\xbf)+/gm;

/** Returns `plainBytes` of PEM, and a binary store as it is. */
export function plainStore(bytes: Buffer): Buffer {
  return utf16Of(bytes) !== null || bytes.includes('-----BEGIN') ? plainBytes(bytes) : bytes;
}

/** Converts UTF-16 to UTF-8, and returns other bytes as they are. @throws FileContentError */
export function withoutUtf16(bytes: Buffer): Buffer {
  const encoding = utf16Of(bytes);
  if (encoding === null) return bytes;
  // Other programs append lines of single bytes, which would be read as Chinese characters.
  const endsWithByteLine = bytes.at(-1) === 0x0a && (encoding === 'utf-16le' || bytes.at(-2) !== 0);
  if (bytes.length % 2 === 1 || endsWithByteLine) throw new FileContentError(mixedEncodings);
  return Buffer.from(new TextDecoder(encoding).decode(bytes));
}

/**
 * Recognizes UTF-16 by its byte order mark, or else by a first character of ASCII.
 *
 * @throws FileContentError for UTF-32
 */
export function utf16Of(start: Buffer): 'utf-16le' | 'utf-16be' | null {
  const digits = start.toString('hex', 0, 4);
  if (digits === 'fffe0000' || digits === '0000feff')
    throw new FileContentError('it is in UTF-32; save it as UTF-8');
  if (/^(fffe|[0-7].00)/.test(digits)) return 'utf-16le';
  return /^(feff|00[0-7])/.test(digits) ? 'utf-16be' : null;
}

const mixedEncodings =
  'only a part of it is in UTF-16, as after >> in PowerShell; save all of it as UTF-8';
