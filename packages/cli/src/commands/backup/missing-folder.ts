import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ArchiveError } from '@meerkat/archive';
import { isBucket } from '@meerkat/archive/node';

/**
 * Checks that the absence of a backup in a store proves something. A missing folder may be on a
 * volume that is not mounted, unless its parent is a mounted volume, as in a new container.
 *
 * @throws ArchiveError, or the system's error for a folder that cannot be examined
 */
export async function requireMounted(address: string): Promise<void> {
  if (isBucket(address)) return;
  await stat(address).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    const parent = dirname(address);
    const isKnown = existsSync(parent) && existsSync(mountsPath);
    if (isKnown && isVolume(realpathSync(parent), readFileSync(mountsPath, 'utf8'))) return;
    throw new ArchiveError(
      `The folder ${address} does not exist. Mount its volume. Only if the store is new, create the folder for the server's user.`,
    );
  });
}

/**
 * Whether a file system other than the root and the automounter is mounted at a path.
 *
 * @param mounts in the format of fstab(5); the last mount at a path hides the others
 */
export function isVolume(path: string, mounts: string): boolean {
  const escaped = path.replace(/[ \t\n\\]/g, (sign) => {
    return `\\${sign.charCodeAt(0).toString(8).padStart(3, '0')}`;
  });
  const lines = mounts.split('\n').map((line) => line.split(' '));
  const type = lines.findLast(([, point]) => point === escaped)?.[2];
  return path !== '/' && type !== undefined && type !== 'autofs';
}

/** Only Linux has it. */
const mountsPath = '/proc/self/mounts';
