import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disk } from '@meerkat/engine';
import { SimulatedDisk } from '@meerkat/world';
import { nodeGzip } from '@meerkat/world/node';
import type { EnsembleTime } from './ensemble-time.ts';
import type { ProcessDisk } from './process-disk.ts';

/** The storage of one member, used by one process after the other. */
export interface Storage {
  readonly disk: Disk;
  /** The member's `dataDir`. */
  readonly directory: string;
  /** Whether requests take real time. */
  readonly isReal: boolean;
  /** Releases the storage after a process has exited. Resolves when the next one can start. */
  release(process: ProcessDisk): Promise<void>;
}

/** A disk in memory. */
export class MemoryStorage implements Storage {
  readonly directory: string = '/data';
  readonly isReal = false;
  #disk: SimulatedDisk;

  constructor(time: EnsembleTime) {
    this.#disk = new SimulatedDisk(time.clock, { gzip: nodeGzip });
  }

  get disk(): Disk {
    return this.#disk;
  }

  release(): Promise<void> {
    this.#disk = this.#disk.endProcess();
    return Promise.resolve();
  }
}

/** A directory on a real disk. */
export class DirectoryStorage implements Storage {
  readonly disk: Disk;
  readonly directory: string;
  readonly isReal = true;

  constructor(disk: Disk, directory: string) {
    this.disk = disk;
    this.directory = directory;
  }

  release(process: ProcessDisk): Promise<void> {
    return process.release();
  }
}

/** A temporary directory with a subdirectory for each member. */
export class TemporaryDirectory {
  readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  /** Creates the directory. */
  static async make(): Promise<TemporaryDirectory> {
    return new TemporaryDirectory(await mkdtemp(join(tmpdir(), 'meerkat-test-')));
  }

  /** Creates the storage of a member. */
  async storageOf(memberIndex: number): Promise<Storage> {
    const directory = join(this.path, `member-${memberIndex}`);
    await mkdir(directory);
    // Imported only if needed, because loading the server takes longer than starting in memory.
    const { NodeDisk } = await import('@meerkat/server');
    return new DirectoryStorage(new NodeDisk(), directory);
  }

  /** Deletes the directory with its content. */
  remove(): Promise<void> {
    return rm(this.path, { recursive: true, force: true });
  }
}
