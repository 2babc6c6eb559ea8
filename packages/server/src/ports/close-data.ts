/** Closes data files that are open to all users of the machine, as ZooKeeper leaves them. */
import { chmodSync, lstatSync, readdirSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { versionDirectory } from '@meerkat/engine';

/**
 * Takes all permissions from other users: for each `version-2`, for the directories that were set
 * aside beside it, and for their files. The group keeps its own, because platforms for containers
 * give access through it. The data directories themselves stay, since they may hold other things.
 *
 * @returns the directories that stay open, because they are read-only or have another owner
 */
export function closeDataFiles(dataDirectories: readonly string[]): string[] {
  if (process.platform === 'win32') return [];
  return [...new Set(dataDirectories)].flatMap((parent) =>
    namesIn(parent)
      .filter((name) => name.startsWith(versionDirectory))
      .map((name) => join(parent, name))
      .filter((path) => !close(path, statOfData)),
  );
}

/** Follows only a `version-2` that the operator has linked to another disk. */
function statOfData(path: string): Stats {
  const stats = lstatSync(path);
  if (!stats.isSymbolicLink() || basename(path) !== versionDirectory) return stats;
  const parent = statSync(dirname(path));
  const isOwn = ({ uid }: Stats): boolean => uid === 0 || uid === process.geteuid?.();
  return isOwn(stats) && isOwn(parent) && (parent.mode & 0o002) === 0 ? statSync(path) : stats;
}

/** Returns whether other users can no longer use the file, or any file in the directory. */
function close(path: string, stat: (path: string) => Stats): boolean {
  let stats: Stats;
  try {
    stats = stat(path);
  } catch {
    // The recovery reports a file that it cannot use.
    return true;
  }
  if (!stats.isFile() && !stats.isDirectory()) return true;
  const isClosed = (stats.mode & others) === 0 || tryToClose(path, stats.mode);
  if (stats.isFile()) return isClosed;
  const inside = namesIn(path).map((name) => close(join(path, name), lstatSync));
  const isWritable = (stats.mode & 0o002) !== 0;
  return isClosed || (!isWritable && inside.every(Boolean));
}

const others = 0o007;

function tryToClose(path: string, mode: number): boolean {
  try {
    chmodSync(path, mode & 0o7777 & ~others);
    // Some file systems accept the call, and have no modes.
    return (statSync(path).mode & others) === 0;
  } catch {
    return false;
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
