import { accessSync, constants, lstatSync, mkdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveError } from '@meerkat/archive';

/**
 * Returns this user's folder for files that outlive a command. The user of a server often has no
 * home, and gets a private folder among the temporary files.
 *
 * @throws ArchiveError when another user could change the files in that folder
 */
export function stateFolder(): string {
  const { XDG_STATE_HOME } = process.env;
  if (XDG_STATE_HOME) return join(XDG_STATE_HOME, 'meerkat');
  if (hasWritableHome()) return join(homedir(), '.local/state/meerkat');
  const uid = process.getuid?.() ?? 0;
  const folder = join(tmpdir(), `meerkat-${uid}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const stats = lstatSync(folder);
  if (stats.isDirectory() && stats.uid === uid && (stats.mode & 0o077) === 0) return folder;
  throw new ArchiveError(
    `Cannot keep plans in ${folder}: other users have access to it. Pass --journal with a private folder.`,
  );
}

function hasWritableHome(): boolean {
  try {
    accessSync(homedir(), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
