import { posix } from 'node:path';

/** The znode at which the relative paths of a shell begin. `cd` changes it. */
export interface WorkingPath {
  current: string;
}

/** Resolves a relative path. Other words stay as they are, so that their errors show them. */
export function resolvePath(workingPath: string, word: string): string {
  return word === '' || word.startsWith('/') ? word : posix.join(workingPath, word);
}
