import * as fs from 'node:fs';

/**
 * Makes the entries of a directory durable, in the thread pool: on a busy disk, this takes as long
 * as a commit of the file system's journal. Windows cannot sync directories and does not need to.
 */
export function syncDirectoryLater(path: string, done: (error: Error | null) => void): void {
  if (process.platform === 'win32') return done(null);
  fs.open(path, 'r', (openError, directory) => {
    if (openError !== null) return done(openError);
    fs.fsync(directory, (error) => {
      fs.closeSync(directory);
      done(error);
    });
  });
}
