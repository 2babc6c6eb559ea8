import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { storeLimits } from '../base/limits.ts';
import type { Chunks, ObjectStore } from '../store/ports.ts';
import { StoreError } from '../store/store-errors.ts';
import { download, hasCode } from './failures.ts';
import { backgroundFiles, type FolderFiles } from './folder-files.ts';

/**
 * A store in an existing folder, local or on NFS. An object is written to a temporary file and then
 * gets its name as a hard link, which fails if the name exists.
 */
export class FolderStore implements ObjectStore {
  readonly address: string;
  readonly #files: FolderFiles;
  #hasRemovedLeftovers = false;

  /** @param folder an absolute path */
  constructor(folder: string, files: FolderFiles = backgroundFiles) {
    this.address = folder;
    this.#files = files;
  }

  async putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    const path = join(this.address, key);
    const temporary = join(this.address, `${temporaryPrefix}${randomUUID()}`);
    try {
      await this.#removeLeftovers();
      await this.#files.create(temporary, content);
      await this.#setOwner(temporary);
      await this.#makeFolder(dirname(key));
      const isNew = (await this.#files.link(temporary, path).catch(nullOn('EEXIST'))) !== null;
      await this.#files.syncFolder(dirname(path));
      return isNew;
    } catch (cause) {
      throw new StoreError(`write ${path}`, cause);
    } finally {
      await this.#files.remove(temporary).catch(() => {});
    }
  }

  async get(key: string): Promise<AsyncIterableIterator<Uint8Array> | null> {
    const path = join(this.address, key);
    try {
      const file = await this.#files.read(path).catch(nullOn('ENOENT'));
      if (file !== null) return download(path, file);
      await this.#files.stat(this.address);
      return null;
    } catch (cause) {
      throw new StoreError(`read ${path}`, cause);
    }
  }

  async *list(prefix: string, afterKey = ''): AsyncIterableIterator<string> {
    try {
      yield* this.#walk('', prefix, afterKey);
    } catch (cause) {
      throw new StoreError(`list ${this.address}`, cause);
    }
  }

  async remove(key: string): Promise<void> {
    const path = join(this.address, key);
    await this.#files.remove(path).catch((cause: unknown) => {
      throw new StoreError(`remove ${path}`, cause);
    });
  }

  async *#walk(folder: string, prefix: string, afterKey: string): AsyncGenerator<string> {
    const keys = (await this.#files.list(join(this.address, folder)))
      .filter(({ name }) => !name.startsWith('.'))
      .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`);
    for (const key of keys.sort()) {
      const leadsTo = (other: string) => key.endsWith('/') && other.startsWith(key);
      if (!key.startsWith(prefix) && !leadsTo(prefix)) continue;
      if (key <= afterKey && !leadsTo(afterKey)) continue;
      if (key.endsWith('/')) yield* this.#walk(key, prefix, afterKey);
      else yield key;
    }
  }

  /** Never creates the store itself, whose absence may mean that a volume is not mounted. */
  async #makeFolder(folder: string): Promise<void> {
    if (folder === '.') return;
    await this.#makeFolder(dirname(folder));
    const path = join(this.address, folder);
    if ((await this.#files.makeFolder(path).catch(nullOn('EEXIST'))) === null) return;
    await this.#setOwner(path);
    await this.#files.syncFolder(dirname(path));
  }

  /** A command that runs as root must not lock the archivers out. */
  async #setOwner(path: string): Promise<void> {
    if (process.getuid?.() !== 0) return;
    const { uid, gid } = await this.#files.stat(this.address);
    // NFS usually gives root no privileges.
    await this.#files.setOwner(path, uid, gid).catch(nullOn('EPERM'));
  }

  /** Removes the temporary files of killed processes. */
  async #removeLeftovers(): Promise<void> {
    if (this.#hasRemovedLeftovers) return;
    for (const { name } of await this.#files.list(this.address)) {
      if (!name.startsWith(temporaryPrefix)) continue;
      const path = join(this.address, name);
      const { mtimeMs = Infinity } = (await this.#files.stat(path).catch(nullOn('ENOENT'))) ?? {};
      if (Date.now() - mtimeMs <= storeLimits.temporaryFileAgeMsMax) continue;
      // A folder may forbid deletions, and a leftover only takes space.
      await this.#files.remove(path).catch(() => {});
    }
    this.#hasRemovedLeftovers = true;
  }
}

const temporaryPrefix = '.unfinished-';

function nullOn(code: string): (error: unknown) => null {
  return (error) => {
    if (hasCode(error, code)) return null;
    throw error;
  };
}
