import { decodeLine, withoutUtf16 } from './encodings.ts';

/**
 * Returns the password in a file, without one line end as in Java. A byte order mark and blanks
 * stay, because a store that was created from the file has them: see `withPassword`.
 *
 * @throws FileContentError
 */
export function passwordIn(bytes: Buffer): string {
  return decodeLine(withoutUtf16(bytes).toString('latin1')).replace(/\r?\n$/, '');
}

/**
 * Opens a store with the first spelling of a password that works: as it is; without what an editor
 * has added; or garbled as Java and earlier releases read it from a file in another encoding.
 *
 * @throws the error of the first attempt
 */
export async function withPassword<Content>(
  password: string,
  open: (spelling: string) => Promise<Content>,
): Promise<Content> {
  const line = password.replace(/^\ufeff|[\r\n]+$/g, '');
  const spellings = new Set([password, line, line.trim()]);
  spellings.add(Buffer.from(password).toString('latin1'));
  if (!/[^\0-\xff]/.test(password)) spellings.add(Buffer.from(password, 'latin1').toString());
  let firstError: unknown;
  for (const spelling of spellings) {
    try {
      return await open(spelling);
    } catch (error) {
      firstError ??= error;
    }
  }
  throw firstError;
}
