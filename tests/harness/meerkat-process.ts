import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { track } from './child-processes.ts';
import { meerkatPath } from './paths.ts';
import { patienceMs, until } from './until.ts';

/** The command `meerkat` in a child process, with all of its output. */
export class MeerkatProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  /** Standard output and standard error. */
  output = '';
  readonly exitCode: Promise<number | null>;

  /** @param command the program and its first arguments; by default those of this clone */
  constructor(
    args: readonly string[],
    cwd: string,
    command: readonly [string, ...string[]] = [process.execPath, meerkatPath],
  ) {
    this.#child = track(spawn(command[0], [...command.slice(1), ...args], { cwd }));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
      });
    }
    this.exitCode = new Promise((resolve) => this.#child.once('close', resolve));
  }

  /** Waits until the output matches. Rejects if the output ends before. */
  printed(pattern: RegExp, deadlineMs: number = patienceMs): Promise<RegExpExecArray> {
    const match = (): RegExpExecArray | false => {
      const found = pattern.exec(this.output);
      if (found === null && this.#child.stdout.closed && this.#child.stderr.closed) {
        throw new Error(`exited without printing ${pattern}\n${this.output}`);
      }
      return found ?? false;
    };
    return until(`printed ${pattern}`, match, { deadlineMs, detail: () => this.output });
  }

  /** The TCP ports on which the process listens. Only on Linux. */
  listeningPorts(): number[] {
    const directory = `/proc/${this.#child.pid}`;
    const descriptors = spawnSync('ls', ['-l', `${directory}/fd`], { encoding: 'utf8' }).stdout;
    const tables = [`${directory}/net/tcp`, `${directory}/net/tcp6`].filter(existsSync);
    const rows = tables.flatMap((table) => readFileSync(table, 'utf8').split('\n'));
    return rows.flatMap((row) => {
      const { 1: address = '', 3: state, 9: inode } = row.trim().split(/\s+/);
      const isListening = state === '0A' && descriptors.includes(`socket:[${inode}]`);
      return isListening ? [Number.parseInt(address.slice(-4), 16)] : [];
    });
  }

  /** Stops the process with SIGTERM. */
  async close(): Promise<void> {
    this.#child.kill();
    await this.exitCode;
  }
}
