/** The operations of a `FolderStore` on the file system. */
import * as fs from 'node:fs';
import * as promises from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { syncDirectory, syncDirectoryLater } from '@meerkat/protocol/node';
import type { Chunks } from '../store/ports.ts';

/** Each operation rejects with the system's error. */
export interface FolderFiles {
  read(path: string): Promise<Readable>;
  /** Writes a new private file, and syncs it. */
  create(path: string, content: Chunks): Promise<void>;
  link(path: string, newPath: string): Promise<void>;
  makeFolder(path: string): Promise<void>;
  list(path: string): Promise<fs.Dirent[]>;
  /** A missing file is no failure. */
  remove(path: string): Promise<void>;
  stat(path: string): Promise<fs.Stats>;
  setOwner(path: string, uid: number, gid: number): Promise<void>;
  syncFolder(path: string): Promise<void>;
}

/** Runs the operations in Node's thread pool. */
export const backgroundFiles: FolderFiles = {
  // A `FileHandle` that its reader abandons would end the process when it is collected.
  read: async (path) => fs.createReadStream(path, { fd: await promisify(fs.open)(path, 'r') }),
  async create(path, content) {
    const file = await promises.open(path, 'wx', 0o600);
    try {
      await promises.writeFile(file, content);
      await file.sync();
    } finally {
      await file.close();
    }
  },
  link: (path, newPath) => promises.link(path, newPath),
  makeFolder: (path) => promises.mkdir(path, 0o700),
  list: (path) => promises.readdir(path, { withFileTypes: true }),
  remove: (path) => promises.rm(path, { force: true }),
  stat: (path) => promises.stat(path),
  setOwner: (path, uid, gid) => promises.lchown(path, uid, gid),
  syncFolder: (path) => promisify(syncDirectoryLater)(path),
};

/** Uses each path within a call of `run`, which can change the user of the process meanwhile. */
export function blockingFiles(run: <T>(access: () => T) => T): FolderFiles {
  return {
    read: async (path) => fs.createReadStream(path, { fd: run(() => fs.openSync(path, 'r')) }),
    async create(path, content) {
      const file = run(() => fs.openSync(path, 'wx', 0o600));
      try {
        for await (const chunk of content) fs.writeFileSync(file, chunk);
        fs.fsyncSync(file);
      } finally {
        fs.closeSync(file);
      }
    },
    link: async (path, newPath) => run(() => fs.linkSync(path, newPath)),
    makeFolder: async (path) => run(() => fs.mkdirSync(path, 0o700)),
    list: async (path) => run(() => fs.readdirSync(path, { withFileTypes: true })),
    remove: async (path) => run(() => fs.rmSync(path, { force: true })),
    stat: async (path) => run(() => fs.statSync(path)),
    setOwner: async (path, uid, gid) => run(() => fs.lchownSync(path, uid, gid)),
    syncFolder: async (path) => run(() => syncDirectory(path)),
  };
}
