/** Makes the entries of a directory durable. Windows cannot do that, and does not need to. */
import fs from 'node:fs';

/** @throws the system's error */
export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return;
  const directory = fs.openSync(path, 'r');
  try {
    fs.fsyncSync(directory);
  } catch (error) {
    if (!isExcused(error, path)) throw error;
  } finally {
    fs.closeSync(directory);
  }
}

/** Syncs in the thread pool: on a busy disk, this takes as long as a commit of the journal. */
export function syncDirectoryLater(path: string, done: (error: Error | null) => void): void {
  if (process.platform === 'win32') return done(null);
  fs.open(path, 'r', (openError, directory) => {
    if (openError !== null) return done(openError);
    fs.fsync(directory, (error) => {
      fs.closeSync(directory);
      done(isExcused(error, path) ? null : error);
    });
  });
}

/** Sets the receiver of the one warning about such a file system. Default: standard error. */
export function onUnsyncableDirectory(receiver: (warning: string) => void): void {
  warn = receiver;
}

let warn: ((warning: string) => void) | null = (warning) => console.error(`Warning: ${warning}`);

/**
 * Some file systems, such as VirtualBox's shared folders and older CIFS, answer EINVAL for every
 * directory. ZooKeeper, which syncs none, runs on them. Any other error may be a lost write.
 */
function isExcused(error: unknown, path: string): boolean {
  if ((error as NodeJS.ErrnoException | null)?.code !== 'EINVAL') return false;
  warn?.(
    `the file system of ${path} cannot sync directories, so a power failure can lose new files; use another one for data that must last`,
  );
  warn = null;
  return true;
}
