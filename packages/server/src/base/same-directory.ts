import { readlinkSync, statSync } from 'node:fs';
import { isAbsolute, join, parse, sep } from 'node:path';

/**
 * Whether two paths lead to one directory, through links and mounts too. Directories that do not
 * exist yet are one if creating the first would create the second.
 */
export function isSameDirectory(first: string, second: string): boolean {
  return first === second || identityOf(first) === identityOf(second);
}

/** The device and inode of the nearest directory that exists, and the names below it. */
function identityOf(path: string): string {
  const missing: string[] = [];
  for (let at = followLinks(path); ; at = parse(at).dir) {
    const stats = orNull(() => statSync(at, { bigint: true }));
    // A file system without inodes reports 0 for every file.
    if (stats !== null && stats.ino !== 0n) return [stats.dev, stats.ino, ...missing].join(sep);
    if (at === parse(at).root) return join(at, ...missing);
    missing.unshift(parse(at).base);
  }
}

/**
 * Returns the absolute path without links. `realpath` fails for a path that does not exist, and
 * `resolve` takes `link/..` for the directory of the link.
 */
function followLinks(path: string): string {
  const names: string[] = [];
  let at = isAbsolute(path) ? '' : process.cwd();
  const enter = (next: string): void => {
    const { root } = parse(next);
    if (root !== '') at = root;
    names.unshift(...next.slice(root.length).split(sep));
  };
  enter(path);
  for (let links = 0; names.length > 0;) {
    const next = join(at, names.shift() ?? '');
    const target = links < linksMax ? orNull(() => readlinkSync(next)) : null;
    if (target === null) at = next;
    else {
      links++;
      enter(target);
    }
  }
  return at;
}

/** Linux follows at most this number of links in a path. */
const linksMax = 40;

/** A path that cannot be examined counts as missing. The code that uses it reports the cause. */
function orNull<T>(examine: () => T): T | null {
  try {
    return examine();
  } catch {
    return null;
  }
}
