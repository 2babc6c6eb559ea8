import {
  type Compression,
  type CreateOptions,
  type Disk,
  type DiskChange,
  type DiskDone,
  DiskError,
  inPlaceOffset,
  type Random,
  type ReadableFile,
  type SmallFile,
  type WritableFile,
} from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { concatBytes } from '../base/bytes.ts';
import { decompress, type Gzip, gzipFor } from '../base/compression.ts';
import type { ManualClock } from './manual-clock.ts';
import type { ProcessClock } from './process-clock.ts';
import { SimulatedFile, SimulatedReader } from './simulated-file.ts';

/** A disk operation, as the faults see it. */
export interface DiskOperation {
  readonly kind:
    | 'create'
    | 'write'
    | 'sync'
    | 'remove'
    | 'rename'
    | 'truncate'
    | 'read'
    | 'replace';
  readonly path: string;
  /** The index of the operation on this disk, from 0. */
  readonly number: number;
  /** The position of a write or a read, the size after a truncation, or the new name. */
  readonly target?: number | string | undefined;
  /** The written bytes, valid during the call. */
  readonly bytes?: Uint8Array | undefined;
}

/** How a simulated disk behaves. */
export interface SimulatedDiskOptions {
  /** How long a write takes; a sync takes ten times as long. */
  readonly latencyMs?: number;
  /** Bytes that fit; files beyond fail with `ENOSPC`. */
  readonly capacityBytes?: number;
  /** Default: compressed files fail with `ENOTSUP`. */
  readonly gzip?: Gzip;
}

/**
 * A disk in memory that loses unsynced data. Owns files, names, and their state after a crash:
 * `crash` gives the disk as it is after the power was cut, `endProcess` as the next process finds
 * it. A name is durable once its directory was synced, content once its file was. Faults come from
 * one predicate, `fault`. Snappy is refused: it needs a library that `server/` has.
 */
export class SimulatedDisk implements Disk {
  /** Returns the error code of an operation; null for success. */
  fault: (operation: DiskOperation) => string | null = () => null;
  /** The process that uses the disk, if it can be paused or stopped. */
  process: ProcessClock | null = null;
  /** Additional latency of an operation on a file that starts now, ms. */
  delayMs: (path: string) => number = () => 0;
  /** Additional time of each sync, ms. Those of one directory run one after the other. */
  syncMs = 0;
  /** Called when the process has to wait for the disk, ms. */
  onWait: (ms: number) => void = () => {};
  /** Grows with every change of the visible or durable names. */
  namesVersion = 0;

  readonly #clock: ManualClock;
  readonly #options: SimulatedDiskOptions;
  /** The names visible to the process. */
  readonly #names = new Map<string, SimulatedFile>();
  readonly #directories = new Set<string>();
  /** Names as they are on the disk. */
  readonly #durableNames = new Map<string, SimulatedFile>();
  /** Changes of names since their directories were synced. */
  #unsyncedNames: NameChange[] = [];
  #operationCount = 0;
  /** By directory: when the last of the syncs that have begun ends. */
  readonly #syncedMs = new Map<string, number>();
  #dead = false;
  /** Whether a change runs for which the process does not wait. */
  #isInBackground = false;

  constructor(clock: ManualClock, options: SimulatedDiskOptions = {}) {
    this.#clock = clock;
    this.#options = options;
  }

  /** The number of operations so far. */
  get operationCount(): number {
    return this.#operationCount;
  }

  /** See `SimulatedFile`. */
  get hasLostWrites(): boolean {
    return [...this.#names.values()].some((file) => file.hasLostWrites);
  }

  /** Cuts the power: pending operations never complete. Returns the disk as it is afterwards. */
  crash(random: Random, options: SimulatedDiskOptions = this.#options): SimulatedDisk {
    this.#dead = true;
    const after = new SimulatedDisk(this.#clock, options);
    for (const directory of this.#directories) after.#directories.add(directory);
    const names = new Map(this.#durableNames);
    // Journals keep the order of changes; not every file system has one.
    const journaled = random.below(2) === 0;
    const kept = random.below(this.#unsyncedNames.length + 1);
    for (const [i, change] of this.#unsyncedNames.entries()) {
      if (journaled ? i < kept : random.below(2) === 0) applyChange(names, change);
    }
    const files = new Map<SimulatedFile, SimulatedFile>();
    for (const [path, file] of names) {
      const copy = files.get(file) ?? file.afterPowerCut(random);
      files.set(file, copy);
      after.#names.set(path, copy);
      after.#durableNames.set(path, copy);
    }
    return after;
  }

  /**
   * Ends the process that uses the disk. Nothing that it wrote is lost, and nothing more is
   * durable.
   */
  endProcess(options: SimulatedDiskOptions = this.#options): SimulatedDisk {
    this.#dead = true;
    return this.copy(options);
  }

  /** Returns the disk as another process sees it now, without the faults of this one. */
  copy(options: SimulatedDiskOptions = this.#options): SimulatedDisk {
    const after = new SimulatedDisk(this.#clock, options);
    for (const directory of this.#directories) after.#directories.add(directory);
    const files = new Map<SimulatedFile, SimulatedFile>();
    const copyOf = (file: SimulatedFile): SimulatedFile => {
      const copy = files.get(file) ?? file.afterProcessEnd();
      files.set(file, copy);
      return copy;
    };
    for (const [path, file] of this.#names) after.#names.set(path, copyOf(file));
    for (const [path, file] of this.#durableNames) after.#durableNames.set(path, copyOf(file));
    for (const change of this.#unsyncedNames) {
      after.#unsyncedNames.push({
        ...change,
        file: change.file === null ? null : copyOf(change.file),
      });
    }
    return after;
  }

  /** Creates a file that is durable at once. */
  place(path: string, bytes: Uint8Array): void {
    this.makeDirectory(directoryOf(path));
    const file = SimulatedFile.of(bytes);
    this.#names.set(path, file);
    this.#durableNames.set(path, file);
  }

  /** Silently corrupts one byte of a file. */
  corrupt(path: string, position: number, value: number): void {
    this.#file(path, 'corrupt').corrupt(position, value);
  }

  /** Returns a copy of the visible content of a file. */
  contentOf(path: string): Uint8Array {
    return this.#file(path, 'look at').content().slice();
  }

  /** The paths that certainly survive a power failure. */
  durablePaths(): Iterable<string> {
    return this.#durableNames.keys();
  }

  /**
   * Yields the names below `directory` that certainly survive a power failure, each with a view of
   * its durable content.
   */
  *durableFiles(directory: string): Generator<readonly [name: string, content: Uint8Array]> {
    const prefix = `${directory}/`;
    for (const [path, file] of this.#durableNames) {
      if (path.startsWith(prefix)) yield [path.slice(prefix.length), file.durableContent()];
    }
  }

  /**
   * Returns a view of the content of a file that certainly survives a power failure; undefined when
   * the name may be lost.
   */
  durableContent(path: string): Uint8Array | undefined {
    return this.#durableNames.get(path)?.durableContent();
  }

  /** Returns an object that stands for a file, whatever its name and content become. */
  identityOf(path: string): object | undefined {
    return this.#names.get(path);
  }

  list(directory: string): readonly string[] {
    const names: string[] = [];
    const prefix = `${directory}/`;
    for (const path of [...this.#names.keys(), ...this.#directories]) {
      if (!path.startsWith(prefix)) continue;
      const name = path.slice(prefix.length);
      if (name !== '' && !name.includes('/')) names.push(name);
    }
    return names.sort();
  }

  sizeBytes(path: string): number {
    const file = this.#names.get(path);
    if (file !== undefined) return file.sizeBytes;
    return this.#directories.has(path) ? 0 : -1;
  }

  modifiedMs(path: string): number {
    return this.#names.get(path)?.modifiedMs ?? 0;
  }

  makeDirectory(path: string): void {
    this.namesVersion++;
    for (let at = path; at !== '' && at !== '.'; at = directoryOf(at)) this.#directories.add(at);
  }

  readSmallFile(path: string): Uint8Array | null {
    this.#beginOperation('read', path);
    return this.#names.get(path)?.content().slice() ?? null;
  }

  replaceSmallFile(path: string, bytes: Uint8Array): void {
    this.#replace({ path, bytes });
    this.syncDirectory(directoryOf(path));
    this.#wait(path, 2, this.delayMs(path));
  }

  replaceSmallFilesLater(steps: readonly (readonly SmallFile[])[], done: DiskDone): void {
    const syncAll = (files: readonly SmallFile[], then: () => void): void => {
      const delays = files.map(({ path }) => this.#latencyMs(path, 1) + this.#queueSyncs(path, 1));
      this.#clock.after(Math.max(0, ...delays), () => this.#dead || then());
    };
    const write = ([files, ...later]: typeof steps): void => {
      if (files === undefined) return this.#complete(done, null);
      const named = files.filter(
        (file) => this.#inPlaceOffset(file) < 0 || this.#isUnchanged(file),
      );
      try {
        // The files of a step may be written in any order.
        for (const file of this.#operationCount % 2 ? files : [...files].reverse())
          this.#replace(file, this.#inPlaceOffset(file));
      } catch (error) {
        return this.#complete(done, asDiskError(error));
      }
      syncAll(files, () => {
        for (const { path } of files) this.#names.get(path)?.sync();
        for (const { path } of named) this.syncDirectory(directoryOf(path));
        this.namesVersion++;
        write(later);
      });
    };
    const temporaries = steps.flat().filter((file) => this.#inPlaceOffset(file) < 0);
    syncAll(temporaries, () => write(steps));
  }

  #isUnchanged({ path, bytes }: SmallFile): boolean {
    const old = this.#names.get(path)?.content();
    return old?.length === bytes.length && old.every((byte, at) => byte === bytes[at]);
  }

  #inPlaceOffset(file: SmallFile): number {
    const old = this.#names.get(file.path);
    return old === undefined ? -1 : inPlaceOffset(old.content(), file);
  }

  #replace({ path, bytes }: SmallFile, offset = -1): void {
    const old = offset < 0 ? undefined : this.#names.get(path);
    // Bytes that are written again in their place need no space, so a full disk takes them.
    const isRewritten = old !== undefined && this.#isUnchanged({ path, bytes });
    this.#beginOperation(isRewritten ? 'sync' : 'replace', path, 0, bytes);
    this.#allocate(old ?? new SimulatedFile(), path, 0, bytes.length);
    old?.write(bytes.subarray(offset), offset);
    const file = old ?? SimulatedFile.of(bytes);
    file.modifiedMs = this.#clock.wallMs();
    if (file !== old) this.#change({ kind: 'set', path, file });
  }

  changeLater(change: DiskChange, done: DiskDone): void {
    this.#later(change.path, done, change.kind === 'syncFile' ? 2 : 1, () => {
      this.#isInBackground = true;
      try {
        if (change.kind === 'rename') this.rename(change.path, change.to);
        else if (change.kind === 'truncate') this.truncate(change.path, change.sizeBytes);
        else this[change.kind](change.path);
      } finally {
        this.#isInBackground = false;
      }
    });
  }

  remove(path: string): void {
    this.#beginOperation('remove', path);
    this.#file(path, 'remove');
    this.#change({ kind: 'remove', path, file: null });
    this.syncDirectory(directoryOf(path));
  }

  removeDirectory(path: string): void {
    for (const name of this.list(path)) this.remove(`${path}/${name}`);
    this.#directories.delete(path);
    this.namesVersion++;
  }

  rename(from: string, to: string): void {
    this.#beginOperation('rename', from, to);
    const file = this.#file(from, 'rename');
    // Its earlier changes of the old name must not outlive the rename.
    this.syncDirectory(directoryOf(from));
    this.#change({ kind: 'rename', path: to, from, file });
    this.syncDirectory(directoryOf(to));
    this.#wait(to, 1);
  }

  removeLater(path: string, done: DiskDone): void {
    this.#later(path, done, 0, () => {
      this.#beginOperation('remove', path);
      this.#file(path, 'remove');
      this.#change({ kind: 'remove', path, file: null });
    });
  }

  truncate(path: string, sizeBytes: number): void {
    this.#beginOperation('truncate', path, sizeBytes);
    this.#file(path, 'truncate').truncate(sizeBytes);
    this.#wait(path, 1);
  }

  /** The time until the syncs that wait now will have run, ms. */
  get queuedSyncMs(): number {
    return Math.max(0, Math.max(...this.#syncedMs.values()) - this.#clock.monotonicMs());
  }

  syncFile(path: string): void {
    this.#beginOperation('sync', path);
    this.#file(path, 'sync').sync();
    this.syncDirectory(directoryOf(path));
    this.#wait(path, 2);
  }

  renameLater(from: string, to: string, done: DiskDone): void {
    this.#later(from, done, 1, () => {
      this.#beginOperation('rename', from, to);
      const file = this.#file(from, 'rename');
      this.#change({ kind: 'rename', path: to, from, file });
      this.syncDirectory(directoryOf(to));
    });
  }

  readRange(path: string, position: number, length: number): Uint8Array {
    this.#beginOperation('read', path, position);
    return this.#file(path, 'read')
      .content()
      .slice(position, position + length);
  }

  openForReading(path: string, compression: Compression): ReadableFile {
    this.#beginOperation('read', path);
    const content = this.#file(path, 'open').content();
    const gzip = gzipFor(path, compression, this.#options.gzip);
    return new SimulatedReader(decompress(content, path, gzip));
  }

  create(path: string, options: CreateOptions): WritableFile {
    this.#beginOperation('create', path);
    const gzip = gzipFor(path, options.compression, this.#options.gzip);
    if (!options.replace && this.#names.has(path)) throw new DiskError('EEXIST', path, 'create');
    if (!this.#directories.has(directoryOf(path))) throw new DiskError('ENOENT', path, 'create');
    const file = new SimulatedFile();
    this.#change({ kind: 'set', path, file });
    return new SimulatedWriter(this, file, path, gzip);
  }

  freeBytes(): number {
    const capacity = this.#options.capacityBytes;
    return capacity === undefined ? Number.POSITIVE_INFINITY : Math.max(0, capacity - this.#used());
  }

  /** Makes the names in a directory durable. */
  syncDirectory(directory: string): void {
    if (this.#unsyncedNames.length === 0) return;
    this.namesVersion++;
    const rest: NameChange[] = [];
    for (const change of this.#unsyncedNames) {
      if (directoryOf(change.path) === directory) applyChange(this.#durableNames, change);
      else rest.push(change);
    }
    this.#unsyncedNames = rest;
  }

  /**
   * Writes for a `SimulatedWriter`: into the cache at once, since a crash may find any part of it
   * there.
   */
  writeInto(
    file: SimulatedFile,
    path: string,
    bytes: Uint8Array,
    position: number,
    sync: boolean,
    done: DiskDone,
  ): void {
    let failure: DiskError | null = null;
    try {
      this.#beginOperation('write', path, position, bytes);
      this.#allocate(file, path, position, bytes.length);
      file.write(bytes, position);
      file.modifiedMs = this.#clock.wallMs();
    } catch (error) {
      failure = asDiskError(error);
      // A write that fails may have written a part.
      file.write(bytes.subarray(0, Math.floor(bytes.length / 2)), position);
    }
    if (failure !== null) this.#finish(path, done, failure);
    else if (sync) this.syncInto(file, path, done);
    else this.#finish(path, done, null);
  }

  /**
   * Syncs a file for a `SimulatedWriter`. Everything written before the call is durable afterwards.
   */
  syncInto(file: SimulatedFile, path: string, done: DiskDone): void {
    this.#later(path, done, this.#durableNames.get(path) === file ? 1 : 2, () => {
      try {
        this.#beginOperation('sync', path);
      } catch (error) {
        const failure = asDiskError(error);
        file.forgetUnsynced();
        throw failure;
      }
      file.sync();
      this.syncDirectory(directoryOf(path));
    });
  }

  /** Completes an operation in a later event, unless the power fails first. */
  #finish(path: string, done: DiskDone, error: DiskError | null): void {
    this.#clock.after(this.#latencyMs(path, 1), () => {
      if (!this.#dead) this.#complete(done, error);
    });
  }

  #later(path: string, done: DiskDone, syncs: number, run: () => void): void {
    const delayMs = this.#latencyMs(path, syncs > 0 ? 10 : 1) + this.#queueSyncs(path, syncs);
    this.#clock.after(delayMs, () => {
      if (this.#dead) return;
      let failure: DiskError | null = null;
      try {
        run();
      } catch (error) {
        failure = asDiskError(error);
      }
      this.#complete(done, failure);
    });
  }

  /** Lets the process wait for syncs. */
  #wait(path: string, syncs: number, delayMs = 0): void {
    if (this.#isInBackground) return;
    const waitMs = this.#queueSyncs(path, syncs) + delayMs;
    if (waitMs > 0) this.onWait(waitMs);
  }

  /** Returns the time until these syncs have run, behind the earlier ones, ms. */
  #queueSyncs(path: string, count: number): number {
    if (count === 0 || this.syncMs === 0) return 0;
    const nowMs = this.#clock.monotonicMs();
    const device = directoryOf(path);
    const endMs = Math.max(this.#syncedMs.get(device) ?? 0, nowMs) + count * this.syncMs;
    this.#syncedMs.set(device, endMs);
    return endMs - nowMs;
  }

  #latencyMs(path: string, factor: number): number {
    return (this.#options.latencyMs ?? 0) * factor + this.delayMs(path);
  }

  /** A paused process sees the completion later. */
  #complete(done: DiskDone, error: DiskError | null): void {
    if (this.process === null) done(error);
    else this.process.after(0, () => done(error));
  }

  #beginOperation(
    kind: DiskOperation['kind'],
    path: string,
    target?: number | string,
    bytes?: Uint8Array,
  ): void {
    assert(!this.#dead, 'a disk used after its end');
    const code = this.fault({ kind, path, number: this.#operationCount++, target, bytes });
    if (code !== null) throw new DiskError(code, path, kind);
  }

  #allocate(file: SimulatedFile, path: string, position: number, length: number): void {
    const capacity = this.#options.capacityBytes;
    if (capacity === undefined) return;
    if (this.#used() + file.bytesToAllocate(position, length) > capacity) {
      throw new DiskError('ENOSPC', path, 'write');
    }
  }

  #used(): number {
    let used = 0;
    for (const file of new Set(this.#names.values())) used += file.allocatedBytes;
    return used;
  }

  #change(change: NameChange): void {
    this.namesVersion++;
    applyChange(this.#names, change);
    this.#unsyncedNames.push(change);
  }

  #file(path: string, action: string): SimulatedFile {
    const file = this.#names.get(path);
    if (file === undefined) throw new DiskError('ENOENT', path, action);
    return file;
  }
}

/** A change of a name that a directory sync makes durable. */
interface NameChange {
  readonly kind: 'set' | 'remove' | 'rename';
  readonly path: string;
  readonly from?: string;
  readonly file: SimulatedFile | null;
}

function applyChange(names: Map<string, SimulatedFile>, change: NameChange): void {
  if (change.from !== undefined) names.delete(change.from);
  if (change.file === null) names.delete(change.path);
  else names.set(change.path, change.file);
}

class SimulatedWriter implements WritableFile {
  readonly #disk: SimulatedDisk;
  readonly #file: SimulatedFile;
  readonly #path: string;
  readonly #gzip: Gzip | null;
  readonly #uncompressed: Uint8Array[] = [];
  #busy = false;

  constructor(disk: SimulatedDisk, file: SimulatedFile, path: string, gzip: Gzip | null) {
    this.#disk = disk;
    this.#file = file;
    this.#path = path;
    this.#gzip = gzip;
  }

  write(
    bytes: Uint8Array,
    start: number,
    end: number,
    position: number,
    sync: boolean,
    done: DiskDone,
  ): void {
    const content = bytes.subarray(start, end);
    if (this.#gzip === null) {
      this.#disk.writeInto(this.#file, this.#path, content, position, sync, this.#once(done));
      return;
    }
    this.#uncompressed.push(content.slice());
    this.#disk.writeInto(this.#file, this.#path, nothing, 0, sync, this.#once(done));
  }

  sync(done: DiskDone): void {
    this.#disk.syncInto(this.#file, this.#path, this.#once(done));
  }

  close(done: DiskDone): void {
    const compressed = this.#gzip?.compress(concatBytes(this.#uncompressed)) ?? nothing;
    this.#disk.writeInto(this.#file, this.#path, compressed, 0, false, this.#once(done));
  }

  /** Enforces the port's rule: one operation at a time. */
  #once(done: DiskDone): DiskDone {
    assert(!this.#busy, 'a writer has one pending disk operation at a time');
    this.#busy = true;
    return (error) => {
      this.#busy = false;
      done(error);
    };
  }
}

function directoryOf(path: string): string {
  const slash = path.lastIndexOf('/');
  return slash < 0 ? '.' : path.slice(0, slash);
}

function asDiskError(error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  throw error;
}

const nothing = new Uint8Array(0);
