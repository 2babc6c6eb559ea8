import { readFileSync } from 'node:fs';

/** Returns the text of a file, or an empty one if it cannot be read. */
export type ReadText = (path: string) => string;

/** The cgroup of this process for one controller. */
export interface ControlGroup {
  readonly version: 1 | 2;
  /** From the root down to its own. A container may have only the first, with its own files. */
  readonly folders: readonly string[];
}

export function controlGroup(controller: 'cpu' | 'memory', read: ReadText): ControlGroup {
  const groups = read('/proc/self/cgroup');
  const version1 = new RegExp(`^\\d+:[^:]*\\b${controller}\\b[^:]*:(.*)`, 'm').exec(groups)?.[1];
  const path = version1 ?? /^0::(.*)/m.exec(groups)?.[1] ?? '';
  const folders = [version1 === undefined ? '/sys/fs/cgroup' : `/sys/fs/cgroup/${controller}`];
  for (const name of path.split('/')) if (name !== '') folders.push(`${folders.at(-1)}/${name}`);
  return { version: version1 === undefined ? 2 : 1, folders };
}

/** See `ReadText`. */
export function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
