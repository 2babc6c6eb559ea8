import * as fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { asUser, type User } from '../../machine/service-user.ts';
import { isSystemPath } from '../../machine/system-directories.ts';

/**
 * Creates a directory for a user, in one that exists. NFS may refuse root, and a local directory
 * the user, so both try. Other machines may create it too.
 *
 * @throws the user's error, if root would have to follow a link of another user, or to create it
 *   among the files of the system. The service can have chosen the path, through its settings.
 */
export async function createDirectory(path: string, user: User): Promise<void> {
  const create = (at: string) => fs.mkdirSync(at, { recursive: true, mode: 0o700 });
  await asUser(user, () => create(path)).catch((error: unknown) => {
    const descriptor = fs.openSync(dirname(path), fs.constants.O_DIRECTORY);
    try {
      // This name keeps its target if a link changes after the check.
      const parent = `/proc/self/fd/${descriptor}`;
      const real = fs.readlinkSync(parent);
      if (real !== withLinksOfRoot(dirname(path))) throw error;
      if (isSystemPath(join(real, basename(path)), user.uid)) throw error;
      const target = join(parent, basename(path));
      if (create(target) !== undefined) fs.lchownSync(target, user.uid, user.gid);
    } finally {
      fs.closeSync(descriptor);
    }
  });
}

/** Resolves only those links in a path that belong to root. */
function withLinksOfRoot(path: string): string {
  if (dirname(path) === path) return path;
  const parent = withLinksOfRoot(dirname(path));
  const entry = join(parent, basename(path));
  const stats = fs.lstatSync(entry);
  if (!stats.isSymbolicLink() || stats.uid !== 0) return entry;
  return withLinksOfRoot(resolve(parent, fs.readlinkSync(entry)));
}
