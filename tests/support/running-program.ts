import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { track } from './child-processes.ts';
import { outputFile } from './paths.ts';
import { meerkatPath } from './shipped-command.ts';
import { patienceMs, until } from './until.ts';

/** A program and its first arguments. */
export type Command = readonly [string, ...string[]];

/** The command `meerkat`, bundled from the sources of this clone. */
export const meerkatCommand: Command = [process.execPath, meerkatPath];

/** A child process that runs until it is stopped, with all of its output. */
export class RunningProgram {
  readonly #child: ChildProcessWithoutNullStreams;
  /** Standard output and standard error. */
  output = '';
  /** Resolves when the process has exited and its output has been read. */
  readonly exitCode: Promise<number | null>;

  /** @param environment additional variables */
  constructor(
    args: readonly string[],
    cwd: string,
    [program, ...firstArgs]: Command = meerkatCommand,
    environment: Readonly<Record<string, string>> = {},
  ) {
    const env = { ...process.env, ...environment };
    this.#child = track(spawn(program, [...firstArgs, ...args], { cwd, env }));
    const copy = outputFile(`${[program, ...firstArgs, ...args].join(' ')}\n`);
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        if (copy !== undefined) appendFileSync(copy, text);
      });
    }
    this.exitCode = new Promise((resolve) => this.#child.once('close', resolve));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** The exit code or the signal that ended the process; null while it runs. */
  get ending(): number | NodeJS.Signals | null {
    return this.#child.exitCode ?? this.#child.signalCode;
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
    const directory = `/proc/${this.pid}`;
    const descriptors = spawnSync('ls', ['-l', `${directory}/fd`], { encoding: 'utf8' }).stdout;
    const tables = [`${directory}/net/tcp`, `${directory}/net/tcp6`].filter(existsSync);
    const rows = tables.flatMap((table) => readFileSync(table, 'utf8').split('\n'));
    return rows.flatMap((row) => {
      const { 1: address = '', 3: state, 9: inode } = row.trim().split(/\s+/);
      const isListening = state === '0A' && descriptors.includes(`socket:[${inode}]`);
      return isListening ? [Number.parseInt(address.slice(-4), 16)] : [];
    });
  }

  /** Whether all threads are stopped by a signal. Without /proc, they are assumed to be. */
  isPaused(): boolean {
    const tasks = `/proc/${this.pid}/task`;
    if (!existsSync(tasks)) return true;
    return readdirSync(tasks).every((task) =>
      /\) [Tt] /.test(readFileSync(`${tasks}/${task}/stat`, 'latin1')),
    );
  }

  /** Writes a line to standard input. */
  type(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends a signal and waits until the process has exited. */
  async close(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.signal(signal);
    await this.exitCode;
  }
}
