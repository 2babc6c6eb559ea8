import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** The place and the limits of a rotating file. */
export interface RotationOptions {
  readonly path: string;
  readonly fileBytesMax: number;
  /** Number of files that are kept, including the current one. */
  readonly filesMax: number;
}

/** The ways in which another program can remove lines. A renamed file keeps them. */
export type Removal = 'deleted' | 'truncated';

/**
 * A file of lines that only its owner can read. When it is full or a day (UTC) has ended, it is
 * renamed to `<path>.<day>.<number>`. Numbers increase, and the lowest ones are deleted. A line is
 * never split between files. A device, a pipe or a symbolic link is not rotated. Another
 * program, such as logrotate, may rotate the file too; see `follow`.
 *
 * All methods block, and throw the errors of the system. They can be called again after an error.
 * Blocking keeps a hanging audit disk out of Node's thread pool, which the transaction log needs.
 */
export class RotatingFile {
  readonly #options: RotationOptions;
  readonly #wallMs: () => number;
  #fd: number | null = null;
  /** Whether the path itself is a file. */
  #isRegular = false;
  /** The size that counts for the rotation. */
  #sizeBytes = 0;
  /** The size that the open file has at least, also behind a link. */
  #endBytes = 0;
  /** The day of the last write, since 1970. */
  #day = 0;
  #isInLine = false;

  constructor(options: RotationOptions, wallMs: () => number = Date.now) {
    this.#options = options;
    this.#wallMs = wallMs;
    this.#open();
  }

  /** Whether the file is rotated here. */
  get isRotated(): boolean {
    return this.#isRegular;
  }

  /**
   * Leaves a file that is no longer at the path, so that the next write opens the path again. Call
   * it before each batch of lines.
   *
   * @returns how lines were removed since the last write, and the time of a truncation; else null
   */
  follow(): { readonly how: Removal; readonly atMs: number } | null {
    if (this.#fd === null || this.#isInLine) return null;
    const own = fstatSync(this.#fd, { bigint: true });
    if (!own.isFile()) return null;
    const isTruncated = own.size < this.#endBytes;
    const isDeleted = own.nlink === 0n && this.#isRegular;
    const named = isDeleted
      ? undefined
      : statSync(this.#options.path, { bigint: true, throwIfNoEntry: false });
    if (isTruncated || named?.ino !== own.ino || named.dev !== own.dev) this.#closeDescriptor();
    if (!isTruncated && !isDeleted) return null;
    return { how: isTruncated ? 'truncated' : 'deleted', atMs: Number(own.mtimeMs) };
  }

  /** Appends the start of `lines`, and returns its length. Call it again with the rest. */
  write(lines: Uint8Array): number {
    const today = dayOf(this.#wallMs());
    const firstLineBytes = lines.indexOf(lineFeed) + 1;
    if (!this.#isInLine && this.#isRegular && this.#fd !== null) {
      const isDue = today !== this.#day || firstLineBytes > this.#roomBytes;
      if (isDue && this.#sizeBytes > 0) this.#rotate();
    }
    const fd = this.#fd ?? this.#open();
    const fittingBytes = lines.subarray(0, this.#roomBytes).lastIndexOf(lineFeed) + 1;
    const count = writeSync(fd, lines, 0, Math.max(firstLineBytes, fittingBytes));
    if (this.#isRegular) this.#sizeBytes += count;
    this.#endBytes += count;
    this.#day = today;
    this.#isInLine = lines[count - 1] !== lineFeed;
    return count;
  }

  /** Makes the current file durable and closes it. */
  close(): void {
    if (this.#fd !== null && this.#isRegular) fsyncSync(this.#fd);
    this.#closeDescriptor();
  }

  get #roomBytes(): number {
    return Math.max(0, this.#options.fileBytesMax - this.#sizeBytes);
  }

  #open(): number {
    const { path } = this.#options;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    // A thread that waits for a pipe would keep the process from exiting.
    const { O_APPEND, O_CREAT, O_NONBLOCK, O_RDWR } = constants;
    const fd = openSync(path, O_RDWR | O_APPEND | O_CREAT | O_NONBLOCK, 0o600);
    this.#fd = fd;
    const stats = fstatSync(fd);
    this.#isRegular = lstatSync(path).isFile();
    this.#sizeBytes = this.#isRegular ? stats.size : 0;
    this.#endBytes = stats.size;
    this.#day = dayOf(stats.mtimeMs);
    if (this.#isRegular && (stats.mode & 0o007) !== 0) fchmodSync(fd, 0o600);
    // A crash or a full disk can leave a part of a line.
    if (this.#sizeBytes > 0 && byteAt(fd, this.#sizeBytes - 1) !== lineFeed) {
      this.#sizeBytes += writeSync(fd, '\n');
    }
    return fd;
  }

  #rotate(): void {
    const { path, filesMax } = this.#options;
    const older = rotatedFiles(path);
    const day = new Date(this.#day * dayMs).toISOString().slice(0, 10);
    const rotated = `${path}.${day}.${(older[0]?.number ?? 0) + 1}`;
    renameSync(path, rotated);
    this.#closeDescriptor();
    const paths = [rotated, ...older.map((file) => file.path)];
    for (const old of paths.slice(filesMax - 1)) rmSync(old, { force: true });
  }

  #closeDescriptor(): void {
    const fd = this.#fd;
    this.#fd = null;
    if (fd !== null) closeSync(fd);
  }
}

/** Returns the rotated files, the newest first. */
function rotatedFiles(path: string): { readonly path: string; readonly number: number }[] {
  const files = readdirSync(dirname(path)).flatMap((name) => {
    const [, base, number] = /^(.*)\.\d{4}-\d\d-\d\d\.(\d+)$/.exec(name) ?? [];
    if (base !== basename(path)) return [];
    return [{ path: join(dirname(path), name), number: Number(number) }];
  });
  return files.sort((a, b) => b.number - a.number);
}

function byteAt(fd: number, position: number): number | undefined {
  const bytes = new Uint8Array(1);
  readSync(fd, bytes, 0, 1, position);
  return bytes[0];
}

function dayOf(timeMs: number): number {
  return Math.floor(timeMs / dayMs);
}

const dayMs = 86_400_000;
const lineFeed = 0x0a;
