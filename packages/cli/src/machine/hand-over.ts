/**
 * Gives a directory to a user who may have written there. `chown -R` works by names, so a link in
 * the directory can lead it to other files. Here each file is opened first, and changed by its
 * descriptor.
 */
import * as fs from 'node:fs';
import { resolve } from 'node:path';

/** The new owner. The group -1 leaves each group as it is. */
export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Creates the directory if necessary. It follows a link on the way only if root alone can have made
 * it, and none in the directory. Links and devices keep their owner, and so do files with a hard
 * link outside of the directories. Needs Linux.
 *
 * @returns the first failure, after it has changed all that it can; null without one
 */
export function handOver(directories: readonly string[], owner: Owner): Error | null {
  const walk = new Walk(owner);
  for (const directory of directories)
    walk.attempt(() => inDirectory(resolve(directory), (descriptor) => walk.visit(descriptor)));
  return walk.failure;
}

class Walk {
  failure: Error | null = null;
  readonly #owner: Owner;
  /** The directories that were visited. One may be named twice, or be inside another. */
  readonly #visited = new Set<string>();
  /** The number of names that were found of each file with several. */
  readonly #names = new Map<string, number>();

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  attempt(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.failure ??= error as Error;
    }
  }

  visit(descriptor: number): void {
    const stats = fs.fstatSync(descriptor, { bigint: true });
    const id = `${stats.dev}:${stats.ino}`;
    if (stats.isDirectory()) {
      if (this.#visited.has(id)) return;
      this.#visited.add(id);
      // The content comes first, while the user may still be unable to change it.
      for (const name of fs.readdirSync(pathOf(descriptor))) {
        this.attempt(() => withEntry(descriptor, name, (inner) => this.visit(inner)));
      }
    } else {
      const count = (this.#names.get(id) ?? 0) + 1;
      if (stats.nlink > 1) this.#names.set(id, count);
      if (!(stats.isFile() || stats.isSocket()) || count < stats.nlink) return;
    }
    const { uid, gid } = this.#owner;
    if (Number(stats.uid) !== uid || (gid !== -1 && Number(stats.gid) !== gid))
      fs.chownSync(pathOf(descriptor), uid, gid);
  }
}

/** Opens the directory at an absolute path, one name after the other. */
function inDirectory(path: string, use: (descriptor: number) => void, linksLeft = 40): void {
  const descend = (parent: number, [name, ...rest]: readonly string[]): void => {
    if (name === undefined) return use(parent);
    const entry = `${pathOf(parent)}/${name}`;
    const stats = fs.lstatSync(entry, { throwIfNoEntry: false });
    if (stats === undefined) fs.mkdirSync(entry, rest.length === 0 ? 0o750 : 0o755);
    if (!stats?.isSymbolicLink()) return withEntry(parent, name, (inner) => descend(inner, rest));
    const { uid, mode } = fs.fstatSync(parent);
    const directory = fs.readlinkSync(pathOf(parent));
    if (uid !== 0 || (mode & 0o022) !== 0 || stats.uid !== 0 || linksLeft === 0)
      throw new Error(`${resolve(directory, name)} is a link that another user can have made`);
    inDirectory(resolve(directory, fs.readlinkSync(entry), ...rest), use, linksLeft - 1);
  };
  withFile('/', (top) => descend(top, path.split('/').filter(Boolean)));
}

function withEntry(directory: number, name: string, use: (descriptor: number) => void): void {
  withFile(`${pathOf(directory)}/${name}`, use);
}

/** `O_PATH` of Linux, which Node does not name. It opens no device, and needs no permission. */
const onlyPath = 0o10000000;

function withFile(path: string, use: (descriptor: number) => void): void {
  const descriptor = fs.openSync(path, onlyPath | fs.constants.O_NOFOLLOW);
  try {
    use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** This name keeps its target if a directory on the way is replaced. */
function pathOf(descriptor: number): string {
  return `/proc/self/fd/${descriptor}`;
}
