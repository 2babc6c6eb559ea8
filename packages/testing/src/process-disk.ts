import type {
  Compression,
  CreateOptions,
  Disk,
  DiskChange,
  DiskDone,
  ReadableFile,
  SmallFile,
  WritableFile,
} from '@meerkat/engine';

/** The process that uses a disk. */
export interface DiskHost {
  /** Runs `action` as an event of the process, or never when it was killed. */
  schedule(action: () => void): void;
  /** A request to the disk has started. */
  onRequestStarted(): void;
  /** A request to the disk has finished. */
  onRequestFinished(): void;
}

/**
 * The disk of one process. The completion of a request is an event of the process: it waits while
 * the process is paused and is dropped when the process was killed.
 */
export class ProcessDisk implements Disk {
  readonly #disk: Disk;
  readonly #host: DiskHost;
  /** Open files of the process. */
  readonly #open = new Set<WritableFile>();
  #pendingRequests = 0;
  #onIdle: (() => void)[] = [];

  constructor(disk: Disk, host: DiskHost) {
    this.#disk = disk;
    this.#host = host;
  }

  /**
   * Waits for pending requests and closes all files of a process that has exited, so that the next
   * one can start.
   */
  async release(): Promise<void> {
    await this.#waitUntilIdle();
    for (const file of this.#open) file.close(this.track(() => {}));
    this.#open.clear();
    await this.#waitUntilIdle();
  }

  /** Counts a request, and wraps its callback so that it runs as an event of the process. */
  track(done: DiskDone): DiskDone {
    this.#pendingRequests += 1;
    this.#host.onRequestStarted();
    return (error) => {
      this.#pendingRequests -= 1;
      this.#host.onRequestFinished();
      this.#host.schedule(() => done(error));
      if (this.#pendingRequests > 0) return;
      for (const resolve of this.#onIdle.splice(0)) resolve();
    };
  }

  list(directory: string): readonly string[] {
    return this.#disk.list(directory);
  }

  sizeBytes(path: string): number {
    return this.#disk.sizeBytes(path);
  }

  modifiedMs(path: string): number {
    return this.#disk.modifiedMs(path);
  }

  makeDirectory(path: string): void {
    this.#disk.makeDirectory(path);
  }

  readSmallFile(path: string): Uint8Array | null {
    return this.#disk.readSmallFile(path);
  }

  replaceSmallFile(path: string, bytes: Uint8Array): void {
    this.#disk.replaceSmallFile(path, bytes);
  }

  replaceSmallFilesLater(steps: readonly (readonly SmallFile[])[], done: DiskDone): void {
    this.#disk.replaceSmallFilesLater(steps, this.track(done));
  }

  changeLater(change: DiskChange, done: DiskDone): void {
    this.#disk.changeLater(change, this.track(done));
  }

  remove(path: string): void {
    this.#disk.remove(path);
  }

  removeDirectory(path: string): void {
    this.#disk.removeDirectory(path);
  }

  rename(from: string, to: string): void {
    this.#disk.rename(from, to);
  }

  removeLater(path: string, done: DiskDone): void {
    this.#disk.removeLater(path, this.track(done));
  }

  truncate(path: string, sizeBytes: number): void {
    this.#disk.truncate(path, sizeBytes);
  }

  syncFile(path: string): void {
    this.#disk.syncFile(path);
  }

  renameLater(from: string, to: string, done: DiskDone): void {
    this.#disk.renameLater(from, to, this.track(done));
  }

  readRange(path: string, position: number, length: number): Uint8Array {
    return this.#disk.readRange(path, position, length);
  }

  openForReading(path: string, compression: Compression): ReadableFile {
    return this.#disk.openForReading(path, compression);
  }

  create(path: string, options: CreateOptions): WritableFile {
    const file = this.#disk.create(path, options);
    this.#open.add(file);
    return new ProcessFile(file, this);
  }

  /** The process has closed a file. */
  fileClosed(file: WritableFile): void {
    this.#open.delete(file);
  }

  freeBytes(path: string): number {
    return this.#disk.freeBytes(path);
  }

  #waitUntilIdle(): Promise<void> {
    if (this.#pendingRequests === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onIdle.push(resolve);
    });
  }
}

class ProcessFile implements WritableFile {
  readonly #file: WritableFile;
  readonly #disk: ProcessDisk;

  constructor(file: WritableFile, disk: ProcessDisk) {
    this.#file = file;
    this.#disk = disk;
  }

  write(
    bytes: Uint8Array,
    start: number,
    end: number,
    position: number,
    sync: boolean,
    done: DiskDone,
  ): void {
    this.#file.write(bytes, start, end, position, sync, this.#disk.track(done));
  }

  sync(done: DiskDone): void {
    this.#file.sync(this.#disk.track(done));
  }

  close(done: DiskDone): void {
    this.#disk.fileClosed(this.#file);
    this.#file.close(this.#disk.track(done));
  }
}
