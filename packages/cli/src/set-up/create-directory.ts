import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isInside } from '../service/service.ts';
import { asUser, type User } from '../service/service-user.ts';

/**
 * Creates a directory for a user, in one that exists. NFS may refuse root, and a local directory
 * the user, so both try. Other machines may create it too.
 *
 * @throws the user's error, if root would have to follow a link that the user can change
 */
export async function createDirectory(path: string, user: User): Promise<void> {
  const create = (at: string) => fs.mkdirSync(at, { recursive: true, mode: 0o700 });
  await asUser(user, () => create(path)).catch((error: unknown) => {
    const descriptor = fs.openSync(dirname(path), fs.constants.O_DIRECTORY);
    try {
      // This name keeps its target if a link changes after the check.
      const parent = `/proc/self/fd/${descriptor}`;
      const own = firstOwnedAbove(path, user);
      if (own !== null && !isInside(fs.readlinkSync(parent), fs.realpathSync(own))) throw error;
      const target = join(parent, basename(path));
      if (create(target) !== undefined) fs.lchownSync(target, user.uid, user.gid);
    } finally {
      fs.closeSync(descriptor);
    }
  });
}

/** Returns the first directory on the way from / to a path that belongs to the user. */
function firstOwnedAbove(path: string, user: User): string | null {
  const parent = dirname(path);
  if (parent === path) return null;
  return firstOwnedAbove(parent, user) ?? (fs.statSync(parent).uid === user.uid ? parent : null);
}
