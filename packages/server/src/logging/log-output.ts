/**
 * Writes log lines to a file descriptor without blocking the server, or its exit, when the reader
 * is slow, hangs or has exited. Lines beyond the size of the buffer are dropped.
 */
import { write, writeSync } from 'node:fs';
import { systemErrorText } from '../base/system-error-text.ts';

/** Options of an output. */
export interface LogOutputOptions {
  readonly fd: number;
  /** Size of the buffer for a slow reader, bytes; further lines are dropped. */
  readonly bufferBytesMax: number;
  /** Time limit for `flush`, ms. */
  readonly flushTimeoutMs: number;
  /** Called after the first write that follows dropped lines. */
  readonly onResumed?: (droppedLines: number, reason: string) => void;
}

/** Writes lines in the background. An error, as of a full disk, drops only those of one write. */
export class LogOutput {
  readonly #options: LogOutputOptions;
  #buffered: Buffer[] = [];
  #bufferedBytes = 0;
  /** The bytes of the current system call. */
  #inFlight: Buffer | null = null;
  #inFlightSinceMs = 0;
  #isScheduled = false;
  /** Whether the last written byte is not the end of a line. */
  #isInLine = false;
  #dropped: { readonly lines: number; readonly reason: string } | null = null;

  constructor(options: LogOutputOptions) {
    this.#options = options;
  }

  /** Buffers whole lines. */
  write(lines: string): void {
    const bytes = Buffer.from(lines);
    if (this.#bufferedBytes + bytes.length > this.#options.bufferBytesMax)
      return this.#drop(bytes, 'its reader was too slow');
    this.#buffered.push(bytes);
    this.#bufferedBytes += bytes.length;
    this.#schedule();
  }

  /** Writes the buffer synchronously before the process exits, unless the reader hangs. */
  flush(): void {
    const { fd, flushTimeoutMs: flushMs } = this.#options;
    const beganMs = performance.now();
    // If the current write hangs, another one would hang, too.
    if (this.#inFlight !== null && beganMs - this.#inFlightSinceMs > flushMs) return;
    for (let bytes = this.#takeBuffered(); bytes.length > 0;) {
      try {
        bytes = this.#restOf(bytes, writeSync(fd, bytes));
        if (bytes.length > 0) continue;
        this.#reportDropped();
        bytes = this.#takeBuffered();
      } catch (error) {
        if (!isFull(error)) return this.#drop(bytes, systemErrorText(error));
        if (performance.now() - beganMs > flushMs) return;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
      }
    }
  }

  /**
   * Writes the lines of a turn together after its end, so that `flush` in the same turn gets them.
   */
  #schedule(): void {
    if (this.#isScheduled || this.#inFlight !== null || this.#bufferedBytes === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#inFlight !== null || this.#bufferedBytes === 0) return;
      this.#inFlight = this.#takeBuffered();
      this.#inFlightSinceMs = performance.now();
      this.#writeAll(this.#inFlight);
    });
  }

  #writeAll(bytes: Buffer): void {
    write(this.#options.fd, bytes, (error, written) => {
      if (error !== null && isFull(error)) {
        setTimeout(() => this.#writeAll(bytes), pauseMs).unref();
        return;
      }
      if (error === null) {
        const rest = this.#restOf(bytes, written);
        if (rest.length > 0) return this.#writeAll(rest);
        this.#reportDropped();
      } else this.#drop(bytes, systemErrorText(error));
      this.#inFlight = null;
      this.#schedule();
    });
  }

  #restOf(bytes: Buffer, written: number): Buffer {
    if (written > 0) this.#isInLine = bytes[written - 1] !== lineFeed;
    return bytes.subarray(written);
  }

  /** Begins with the end of a line that an error has cut. */
  #takeBuffered(): Buffer {
    if (this.#isInLine && this.#inFlight === null && this.#bufferedBytes > 0)
      this.#buffered.unshift(Buffer.of(lineFeed));
    const bytes = Buffer.concat(this.#buffered);
    this.#buffered = [];
    this.#bufferedBytes = 0;
    return bytes;
  }

  #drop(bytes: Buffer, reason: string): void {
    let lines = this.#dropped?.lines ?? 0;
    // A line feed at the start ends a line that is counted or complete.
    for (const byte of bytes.subarray(1)) if (byte === lineFeed) lines += 1;
    if (lines > 0) this.#dropped = { lines, reason };
  }

  #reportDropped(): void {
    const dropped = this.#dropped;
    this.#dropped = null;
    if (dropped !== null) this.#options.onResumed?.(dropped.lines, dropped.reason);
  }
}

/** Whether the pipe is only full at the moment. */
function isFull(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EAGAIN' || code === 'EBUSY' || code === 'EINTR';
}

/** Pause before the next attempt to write to a full pipe, ms. */
const pauseMs = 20;
const lineFeed = 0x0a;
