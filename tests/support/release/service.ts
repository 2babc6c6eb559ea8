import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { inTime, until } from '../until.ts';

/** A running command in a process group of its own, as a terminal starts it. */
export class Service {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<void>;
  #isClosed = false;
  #output = '';

  constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output += text;
      });
    }
    const kill = () => this.#signal('SIGKILL');
    process.once('exit', kill);
    this.#closed = new Promise((resolve) => {
      child.once('close', () => {
        this.#isClosed = true;
        process.off('exit', kill);
        resolve();
      });
    });
  }

  /**
   * Waits until the output matches, and returns the first group.
   *
   * @throws Error when the command ends before
   */
  printed(pattern: RegExp): Promise<string> {
    const find = () => {
      const found = pattern.exec(this.#output)?.[1];
      if (found !== undefined || !this.#isClosed) return found;
      throw new Error(`The command has ended without printing ${pattern}:\n${this.#output}`);
    };
    return until(`prints ${pattern}`, find, { detail: () => this.#output });
  }

  /** Presses Ctrl-C, and waits until all processes have closed the output. */
  close(): Promise<void> {
    this.#signal('SIGINT');
    return inTime('the command ends after Ctrl-C', this.#closed);
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.#isClosed || this.#child.pid === undefined) return;
    try {
      process.kill(-this.#child.pid, signal);
    } catch {
      // The last process of the group has just exited.
    }
  }
}
