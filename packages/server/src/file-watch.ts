import { open } from 'node:fs/promises';
import type { Clock, NeededFile, Replica, TimerListener } from '@meerkat/engine';
import { serverLimits } from './base/limits.ts';
import { errorCodeOf } from './ports/disk-error.ts';

type Watched = Pick<Replica, 'neededFiles' | 'checkFiles' | 'saveTree'>;

/**
 * Has the replica check its files when one of them seems to be gone. It looks in the background,
 * one file at a time, so that a disk that hangs blocks neither clients nor other members. The
 * replica may have replaced the file meanwhile, so only its own check counts.
 */
export class FileWatch implements TimerListener {
  readonly #clock: Clock;
  readonly #replica: Watched;
  #delayMs = serverLimits.fileCheckMs;
  #timer = 0;
  #isClosed = false;

  constructor(clock: Clock, replica: Watched) {
    this.#clock = clock;
    this.#replica = replica;
  }

  start(): void {
    this.#timer = this.#clock.startTimer(this.#delayMs, this, 0);
  }

  onTimer(): void {
    // The check runs outside of the promise, so that its errors end the process as usual.
    void isAnyLost(this.#replica.neededFiles).then((isLost) =>
      process.nextTick(() => this.#onLooked(isLost)),
    );
  }

  /** Checks the files for the last time, after the replica is closed. */
  saveTree(): Promise<void> {
    return new Promise((resolve) => this.#replica.saveTree(resolve));
  }

  close(): void {
    this.#isClosed = true;
    this.#clock.cancelTimer(this.#timer);
  }

  #onLooked(isLost: boolean): void {
    if (this.#isClosed) return;
    if (isLost) this.#replica.checkFiles();
    // Each snapshot that fails for lack of space endangers the log.
    const { fileCheckMs, fileCheckMsMax } = serverLimits;
    this.#delayMs = isLost ? Math.min(2 * this.#delayMs, fileCheckMsMax) : fileCheckMs;
    this.start();
  }
}

async function isAnyLost(files: readonly NeededFile[]): Promise<boolean> {
  for (const file of files) if (await seemsLost(file)) return true;
  return false;
}

async function seemsLost({ path, lastOffset }: NeededFile): Promise<boolean> {
  try {
    const file = await open(path, 'r');
    try {
      const bytes = new Uint8Array(2);
      await file.read(bytes, 0, 1, 0);
      await file.read(bytes, 1, 1, lastOffset);
      return bytes.includes(0);
    } finally {
      await file.close();
    }
  } catch (error) {
    return errorCodeOf(error) === 'ENOENT';
  }
}
