import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programsDirectory, temporaryDirectory } from './paths.ts';
import type { ServerOptions } from './server-process.ts';

/** Delays the log of one server, Java or Meerkat. Needs the peer `gcc`. */
export class SlowDisk {
  readonly #folder = temporaryDirectory('slow-disk');
  readonly #library = join(this.#folder, 'slow_disk.so');
  readonly #delayFile = join(this.#folder, 'delay');
  readonly #markFile = join(this.#folder, 'waited');

  /** @param syncs `all` also delays those of snapshots, small files and directories */
  constructor(syncs: 'log' | 'all' = 'log') {
    const source = join(programsDirectory, 'slow_disk.c');
    const defines = syncs === 'all' ? ['-DALL_SYNCS'] : [];
    execFileSync('gcc', [
      '-std=gnu23',
      ...defines,
      '-shared',
      '-fPIC',
      '-o',
      this.#library,
      source,
    ]);
  }

  /** Whether a sync has had to wait. */
  get isWaitedFor(): boolean {
    return existsSync(this.#markFile);
  }

  /** Returns `memberOptions` that give this disk to one member. */
  of(slowId: number): (id: number) => ServerOptions {
    const environment = {
      LD_PRELOAD: this.#library,
      DISK_DELAY_FILE: this.#delayFile,
      DISK_MARK_FILE: this.#markFile,
    };
    return (id) => (id === slowId ? { environment } : {});
  }

  /** Sets the time of each sync, also of one that has begun. */
  delay(ms: number): void {
    writeFileSync(`${this.#delayFile}.new`, String(ms));
    renameSync(`${this.#delayFile}.new`, this.#delayFile);
  }

  /** Lets no sync end until the next call of `delay`. */
  hold(): void {
    this.delay(3_600_000);
  }
}
