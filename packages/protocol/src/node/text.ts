/** Decodes the files that users write. No error quotes a file, which may have a password. */
import { isUtf8 } from 'node:buffer';
import { FileContentError } from './file-content-error.ts';

/** The start of a comment in a properties file or a script. */
const usualComment = /^[ \t\f]*[#!]/;

/**
 * Decodes UTF-8, with the line ends of `plainBytes`. Comments may be in any encoding.
 *
 * @param comment matches the lines that are comments; null if the format has none
 * @param firstLine the number of the first line, for errors
 * @throws FileContentError
 */
export function decodeText(
  bytes: Buffer,
  comment: RegExp | null = usualComment,
  firstLine = 1,
): string {
  const plain = plainBytes(bytes, firstLine);
  if (isUtf8(plain)) return plain.toString();
  let isContinued = false;
  for (const [at, line] of plain.toString('latin1').split('\n').entries()) {
    if (!isContinued && comment?.test(line)) continue;
    if (!isUtf8(Buffer.from(line, 'latin1')))
      throw new FileContentError(`line ${firstLine + at} is not in UTF-8; save the file as UTF-8`);
    isContinued = /(?<!\\)(\\\\)*\\$/.test(line);
  }
  return plain.toString();
}

/**
 * Converts all line ends to LF, and removes byte order marks, also those of concatenated files.
 * Other bytes stay.
 *
 * @throws FileContentError for UTF-16, also in a part of the file: `>>` of PowerShell 5 appends it
 */
export function plainBytes(bytes: Buffer, firstLine = 1): Buffer {
  const text = bytes
    .toString('latin1')
    .replace(/^(?:\xef\xbb\xbf)+/gm, '')
    .replace(/\r\n?/g, '\n');
  // ASCII in UTF-16 is valid UTF-8, so the decoder would accept it.
  const zero = text.search(/\0[^\0]/);
  if (zero < 0) return Buffer.from(text, 'latin1');
  const line = firstLine + text.slice(0, zero).split('\n').length - 1;
  throw new FileContentError(`line ${line} has zero bytes, as in UTF-16; save the file as UTF-8`);
}

/** Returns `plainBytes` of PEM, and a binary store as it is. @throws FileContentError */
export function plainStore(bytes: Buffer): Buffer {
  const isPem = pemStarts.some((start) => bytes.includes(start));
  return isPem ? plainBytes(bytes) : bytes;
}

const pemStarts = [Buffer.from('-----BEGIN'), Buffer.from('-----BEGIN', 'utf16le')];

/**
 * Returns the password in a file, without the line ends after it. As in Java, blanks belong to it.
 *
 * @throws FileContentError
 */
export function passwordIn(bytes: Buffer): string {
  return decodeText(bytes, null).replace(/(?<!\n)\n+$/, '');
}
