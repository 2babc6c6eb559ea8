import { realpath, stat } from 'node:fs/promises';
import type { Clock, TimerListener } from '@meerkat/engine';

/**
 * Notices changes of files by comparing their real path, inode, size and time. Events of the file
 * system would miss updates in Kubernetes, which replaces a link to the directory.
 */
export class FilePoller implements TimerListener {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #watches: Watch[] = [];
  #timer = 0;
  #isClosed = false;

  constructor(clock: Clock, intervalMs: number) {
    this.#intervalMs = intervalMs;
    this.#clock = clock;
  }

  /**
   * Watches a group of files. Read them after this has resolved, so that no change is missed.
   *
   * @param onChange called when a file has changed, appeared or disappeared. It returns false to be
   *   called again at the next poll, and must not throw. Calls never overlap.
   */
  async watch(paths: readonly string[], onChange: Watch['onChange']): Promise<void> {
    const version = await versionOf(paths);
    if (this.#watches.push({ paths, onChange, version }) === 1) this.#startTimer();
  }

  /** Compares all files now, and resolves when the changes are handled. */
  async poll(): Promise<void> {
    for (const watch of this.#watches) {
      const version = await versionOf(watch.paths);
      if (this.#isClosed) return;
      if (version === watch.version) continue;
      watch.version = (await watch.onChange()) === false ? '' : version;
    }
  }

  onTimer(): void {
    void this.poll().then(() => this.#startTimer());
  }

  /** Stops watching. */
  close(): void {
    this.#isClosed = true;
    this.#clock.cancelTimer(this.#timer);
  }

  #startTimer(): void {
    if (!this.#isClosed) this.#timer = this.#clock.startTimer(this.#intervalMs, this, 0);
  }
}

interface Watch {
  readonly paths: readonly string[];
  readonly onChange: () => unknown;
  version: string;
}

async function versionOf(paths: readonly string[]): Promise<string> {
  let version = '';
  // One at a time: the transaction log needs the same thread pool.
  for (const path of paths) {
    try {
      const { ino, size, ctimeMs } = await stat(path);
      version += `${await realpath(path)} ${ino} ${size} ${ctimeMs}\n`;
    } catch {
      version += 'missing\n';
    }
  }
  return version;
}
