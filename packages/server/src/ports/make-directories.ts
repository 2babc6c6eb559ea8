import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorCodeOf } from './disk-error.ts';
import { fileModes } from './file-modes.ts';

/**
 * Creates a directory and its missing parents. Node's option `recursive` never returns on file
 * systems that always answer ENOENT, such as /proc.
 *
 * @returns the topmost directory that was created, null when all of them existed
 * @throws the system's error
 */
export function createDirectories(path: string): string | null {
  try {
    mkdirSync(path, fileModes.directory);
    return path;
  } catch (error) {
    const code = errorCodeOf(error);
    if (code === 'EEXIST' && statSync(path).isDirectory()) return null;
    const parent = dirname(path);
    if (code !== 'ENOENT' || parent === path) throw error;
    const first = createDirectories(parent);
    mkdirSync(path, fileModes.directory);
    return first ?? path;
  }
}
