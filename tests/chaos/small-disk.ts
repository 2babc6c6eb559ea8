import { spawnSync } from 'node:child_process';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Size of a member's disk, bytes. */
const diskBytes = 96 * 1024 * 1024;

/** A small file system in memory that can be filled. */
export class SmallDisk {
  readonly #directory: string;
  readonly #onExit = (): void => this.unmount();

  /** @returns null where the machine does not allow it: only root may mount a disk */
  static mount(directory: string): SmallDisk | null {
    if (process.platform !== 'linux' || process.getuid?.() !== 0) return null;
    const args = ['-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', directory];
    if (spawnSync('mount', args, { stdio: 'ignore' }).status !== 0) return null;
    return new SmallDisk(directory);
  }

  private constructor(directory: string) {
    this.#directory = directory;
    process.once('exit', this.#onExit);
  }

  /** Fills the disk. */
  fill(): void {
    const { bavail, bsize } = statfsSync(this.#directory);
    try {
      writeFileSync(this.#filler, Buffer.alloc(Math.max(0, bavail * bsize)));
    } catch (error) {
      // The member has taken some of the space meanwhile.
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }

  /** Frees the space. */
  free(): void {
    rmSync(this.#filler, { force: true });
  }

  /** Unmounts the file system, even if a process still uses it. */
  unmount(): void {
    process.removeListener('exit', this.#onExit);
    spawnSync('umount', ['-l', this.#directory], { stdio: 'ignore' });
  }

  get #filler(): string {
    return join(this.#directory, 'filler');
  }
}
