/** The faults of an input in the words of its form. The server's texts speak of requests. */
import type { AclEntry } from '@meerkat/api';
import { apiLimits, decodeData } from '@meerkat/api/transfer';
import { checkPath } from '@meerkat/protocol';
import { aclLine } from '../../base/acl-lines.ts';
import { isGzip } from '../../content/bytes.ts';
import { formatBytes } from '../../language/format.ts';
import { t } from '../../language/translate.ts';

/** @throws Error unless `name` can be the name of a znode */
export function requireName(name: string): void {
  if (/^\.\.?$|\//.test(name))
    throw new Error(t('A name cannot contain a slash, or be “.” or “..”.'));
  requirePathCharacters(name);
}

/** @throws Error for the first character that no path may contain */
export function requirePathCharacters(text: string): void {
  for (const character of text) {
    const path = new TextEncoder().encode(`/a${character}a`);
    if (checkPath(path, 0, path.length) === 0) continue;
    const code = character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0') ?? '';
    throw new Error(
      t(
        'A name cannot contain “{character}” (U+{code}). ZooKeeper allows neither control characters nor most emoji.',
        { character, code },
      ),
    );
  }
}

/** The error for a new znode whose path is taken. */
export function existingPathError(path: string): Error {
  return new Error(t('`{path}` exists already. Choose another name.', { path }));
}

/** @throws Error unless `text` is base64 */
export function requireBase64(text: string): void {
  if (decodeData({ data: text, encoding: 'base64' }) !== undefined) return;
  throw new Error(
    t(
      'This is not base64. Use letters, digits, + and /, in groups of four; = fills the last group.',
    ),
  );
}

/** @throws Error for a file that cannot be an export, or has too many znodes */
export function requireExportFile(bytes: Uint8Array): void {
  if (isGzip(bytes)) throw new Error(t('The file is compressed with gzip. Unpack it first.'));
  let text: string;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes).trim();
  } catch {
    throw new Error(t('The file is not text in UTF-8. Choose a file that Export has saved.'));
  }
  if (text === '') throw new Error(t('The file is empty. Choose a file that Export has saved.'));
  // Only the first and the last line are no znodes.
  if (text.split(/\n+/).length > apiLimits.importZnodesMax + 2) throw new Error(importLimitText());
}

/** Names the way to import a file that is too large for the console. */
export function importLimitText(): string {
  return t(
    'The console imports up to {size} and {count} znodes. For this file, use `meerkat shell import <path> <file>`.',
    { size: formatBytes(apiLimits.importBytesMax), count: apiLimits.importZnodesMax },
  );
}

/**
 * Says why the server has refused an ACL.
 *
 * @param stored the entries that the znode has, which are not the cause
 */
export function aclProblem(entries: readonly AclEntry[], stored: readonly AclEntry[]): string {
  for (const entry of entries) {
    if (stored.some(({ scheme, id }) => scheme === entry.scheme && id === entry.id)) continue;
    const { scheme, id } = entry;
    const line = aclLine(entry);
    if (scheme === 'world' && id !== 'anyone')
      return t('`{line}` is not valid: the only id of world is anyone.', { line });
    if (scheme === 'x509' && !id.includes('='))
      return t('`{line}` needs the subject of a certificate, as in `{example}`.', {
        line,
        example: aclLine({ ...entry, id: `CN=${id}` }),
      });
    // The line would repeat what may be a password.
    if (scheme === 'digest' && !/:[A-Za-z\d+/]{22,}={0,2}$/.test(id))
      return t('The entry of `{user}` has no hash. Compute it with `{command}`.', {
        user: id.split(':', 1).join(''),
        command: 'printf user:password | openssl sha1 -binary | openssl base64',
      });
  }
  return t(
    'The server refuses this ACL. Each entry needs a scheme of this server and a valid id, as in `ip:10.0.3.0/24:r`. The scheme auth needs a sign-in.',
  );
}
