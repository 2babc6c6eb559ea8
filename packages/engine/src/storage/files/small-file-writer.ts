/** Changes files in the background, so that the engine does not wait for their syncs. */
import { assert } from '@meerkat/protocol';
import {
  type Clock,
  type Disk,
  type DiskChange,
  type DiskChanger,
  type DiskDone,
  DiskError,
  type SmallFile,
} from '../../base/ports.ts';

/** See `Disk.replaceSmallFilesLater`. */
type Steps = readonly (readonly SmallFile[])[];

/** A change that calls `done` when it is durable. */
type Task = (done: DiskDone) => void;

/** One call to the disk. */
interface Batch {
  readonly work: Steps | DiskChange | Task;
  readonly onStored?: (() => void) | undefined;
}

/** Batches become durable in their order. After a failure, nothing more is written. */
export class SmallFileWriter {
  /** Called once, before the callbacks of `whenDurable`. */
  onFailed: (error: DiskError) => void = () => {};
  /** Called each time that all files are durable, also before them. */
  onIdle: () => void = () => {};
  readonly #disk: Disk;
  readonly #clock: Clock;
  /** The first one is being written. */
  readonly #batches: Batch[] = [];
  readonly #waiters: (() => void)[] = [];
  #sinceMs = 0;
  #failure: DiskError | null = null;

  constructor(disk: Disk, clock: Clock) {
    this.#disk = disk;
    this.#clock = clock;
  }

  get failure(): DiskError | null {
    return this.#failure;
  }

  get isBusy(): boolean {
    return this.#batches.length > 0;
  }

  /** The time for which the present batch has been written, ms. */
  get busyMs(): number {
    return this.isBusy ? this.#clock.monotonicMs() - this.#sinceMs : 0;
  }

  /** Replaces files, in the place of a waiting batch of the same ones. */
  replace(steps: Steps, onStored?: () => void): void {
    assert(steps.length > 0, 'a batch has a file');
    const waiting = this.#batches.length > 1 ? this.#batches.at(-1) : undefined;
    if (waiting !== undefined && pathsOf(waiting.work) === pathsOf(steps)) this.#batches.pop();
    this.#add({ work: steps, onStored });
  }

  /**
   * Collects the changes that `action` makes, and then carries them out. So the action still reads
   * the files as they were, and changes nothing if it throws.
   */
  change(action: (changer: DiskChanger) => void): void {
    const works: Batch['work'][] = [];
    action({
      makeDirectory: (path) => works.push({ kind: 'makeDirectory', path }),
      remove: (path) => works.push({ kind: 'remove', path }),
      removeDirectory: (path) => works.push({ kind: 'removeDirectory', path }),
      rename: (path, to) => works.push({ kind: 'rename', path, to }),
      truncate: (path, sizeBytes) => works.push({ kind: 'truncate', path, sizeBytes }),
      replaceSmallFile: (path, bytes) => works.push([[{ path, bytes }]]),
    });
    for (const work of works) this.#add({ work });
  }

  /** Runs a task in its turn. */
  run(task: Task): void {
    this.#add({ work: task });
  }

  /** Calls `done` when no file is being written any more, possibly at once. Keeps the order. */
  whenDurable(done: () => void): void {
    if (this.isBusy || this.#waiters.length > 0) this.#waiters.push(done);
    else done();
  }

  /** Like `whenDurable`, but not after a failure. A `DiskError` of `action` is one too. */
  afterSuccess(action: () => void): void {
    this.whenDurable(() => {
      try {
        if (this.#failure === null) action();
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        this.#fail(error);
      }
    });
  }

  #fail(error: DiskError): void {
    this.#failure = error;
    this.#batches.length = 0;
    this.onFailed(error);
  }

  #add(batch: Batch): void {
    if (this.#failure === null && this.#batches.push(batch) === 1) this.#write(batch);
  }

  #write({ work, onStored }: Batch): void {
    this.#sinceMs = this.#clock.monotonicMs();
    const done: DiskDone = (failure) => {
      // A purge or an operator may have removed a file that was to go.
      const isGone = failure?.code === 'ENOENT' && 'kind' in work && takesAway(work);
      const error = isGone && this.#disk.sizeBytes(work.path) < 0 ? null : failure;
      this.#batches.shift();
      if (error === null) onStored?.();
      else this.#fail(error);
      const [next] = this.#batches;
      if (next !== undefined) return this.#write(next);
      if (error === null) this.onIdle();
      // A callback may begin the next batch.
      while (this.#waiters.length > 0 && !this.isBusy) this.#waiters.shift()?.();
    };
    if (typeof work === 'function') work(done);
    else if ('kind' in work) this.#disk.changeLater(work, done);
    else this.#disk.replaceSmallFilesLater(work, done);
  }
}

function takesAway({ kind }: DiskChange): boolean {
  return kind === 'rename' || kind === 'remove';
}

function pathsOf(work: Batch['work']): string {
  if (typeof work === 'function' || 'kind' in work) return '';
  return JSON.stringify(work.map((files) => files.map(({ path }) => path)));
}
