import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { track } from './child-processes.ts';
import { fourLetterWord, pollTimeoutMs } from './four-letter-words.ts';
import { javaServerArguments } from './java-server.ts';
import { meerkatPath } from './paths.ts';
import { until } from './until.ts';

/** The implementation of a member. */
export type MemberKind = 'java' | 'meerkat';

/** The mode in the reply to `srvr`; `none` while the member does not serve. */
export type MemberMode = 'leader' | 'follower' | 'observer' | 'read-only' | 'none';

/** The log messages of a learner about its synchronization: Java's, then ours. */
const syncTexts =
  /Getting a diff from|Getting a snapshot from|Truncating log to get in sync|sync="?(DIFF|TRUNC|SNAP)/g;

/** The files and the configuration of a member. */
export interface MemberPlace {
  readonly id: number;
  readonly role: 'participant' | 'observer';
  /** The directory with zoo.cfg and the folder `data`. */
  readonly directory: string;
  readonly clientPort: number;
  /** The address for clients. Default 127.0.0.1. */
  readonly host?: string;
  /** A command that executes the member's command, for instance in a network namespace. */
  readonly launcher?: readonly [string, ...string[]];
  /** The lines of zoo.cfg without the directories and the client port. */
  readonly lines: readonly string[];
}

/** One member of an ensemble: a directory, ports, and a process of either kind. */
export class EnsembleMember {
  readonly place: MemberPlace;
  /** Changes the configuration for the next start. */
  kind: MemberKind;
  #process: ChildProcess | null = null;
  #log = '';

  constructor(kind: MemberKind, place: MemberPlace) {
    this.kind = kind;
    this.place = place;
    mkdirSync(this.dataDirectory, { recursive: true });
    writeFileSync(join(this.dataDirectory, 'myid'), `${place.id}\n`);
    const lines = [
      `dataDir=${this.dataDirectory}`,
      `clientPort=${place.clientPort}`,
      `clientPortAddress=${this.host}`,
      ...place.lines,
    ];
    writeFileSync(this.#configurationPath, `${lines.join('\n')}\n`);
  }

  get id(): number {
    return this.place.id;
  }

  get name(): string {
    return `${this.kind} member ${this.id}`;
  }

  get host(): string {
    return this.place.host ?? '127.0.0.1';
  }

  get connectString(): string {
    return `${this.host}:${this.place.clientPort}`;
  }

  get dataDirectory(): string {
    return join(this.place.directory, 'data');
  }

  get isRunning(): boolean {
    const child = this.#process;
    return child !== null && child.exitCode === null && child.signalCode === null;
  }

  /** The exit code or signal of the last process. */
  get ending(): number | NodeJS.Signals | null {
    return this.#process?.exitCode ?? this.#process?.signalCode ?? null;
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Starts the process. Use `untilMode` to wait until it serves. */
  start(): void {
    if (this.isRunning) throw new Error(`Cannot start ${this.name}: it is running`);
    const [command, args] = launched(this.place.launcher, this.#commandLine());
    const child = track(
      spawn(command, args, { cwd: this.place.directory, stdio: ['ignore', 'pipe', 'pipe'] }),
    );
    this.#log += startLine(this.name);
    const append = (chunk: Buffer): void => {
      this.#log += chunk.toString('utf8');
    };
    child.stdout.on('data', append);
    child.stderr.on('data', append);
    child.once('exit', (code, signal) => {
      this.#log += `--- ${this.name} ended: ${signal ?? code}\n`;
    });
    this.#process = child;
  }

  /** Stops the process with SIGTERM and waits until it has exited. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  /** Kills the process with SIGKILL and waits until it has exited. */
  kill(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** Waits until the process has exited. */
  async ended(): Promise<void> {
    await until(`${this.name} ends`, () => !this.isRunning, { detail: () => this.logTail() });
  }

  /** Pauses the process with SIGSTOP and waits until all its threads are stopped. */
  async pause(): Promise<void> {
    this.#process?.kill('SIGSTOP');
    await until(`${this.name} is paused`, () => isStopped(this.pid));
  }

  /** Resumes a paused process. */
  resume(): void {
    this.#process?.kill('SIGCONT');
  }

  /** Deletes logs, snapshots and epochs, but not the id. */
  wipe(): void {
    if (this.isRunning) throw new Error(`Cannot wipe ${this.name}: it is running`);
    rmSync(join(this.dataDirectory, 'version-2'), { recursive: true, force: true });
  }

  /** The names of the files in version-2. */
  dataFiles(): readonly string[] {
    return readdirSync(join(this.dataDirectory, 'version-2')).sort();
  }

  /** The reply to a four-letter word; empty when there is none. */
  word(word: string, timeoutMs?: number): Promise<string> {
    return fourLetterWord(this.place.clientPort, word, timeoutMs, this.host).catch(() => '');
  }

  /** The current mode of the member. */
  async mode(timeoutMs?: number): Promise<MemberMode> {
    const mode = /^Mode: (.*)$/m.exec(await this.word('srvr', timeoutMs))?.[1];
    return (mode as MemberMode | undefined) ?? 'none';
  }

  /** The zxid of the last applied transaction; -1 while the member does not serve. */
  async zxid(timeoutMs?: number): Promise<number> {
    return Number(/^Zxid: (0x[0-9a-f]+)$/m.exec(await this.word('srvr', timeoutMs))?.[1] ?? -1);
  }

  /** Waits until the process replies to four-letter words. */
  untilUp(): Promise<unknown> {
    return this.until('is up', async () => (await this.word('ruok', pollTimeoutMs)) === 'imok');
  }

  /** Waits until the member serves in one of these modes. */
  untilMode(...modes: readonly MemberMode[]): Promise<MemberMode> {
    return this.until(`serves as ${modes.join(' or ')}`, async () => {
      const mode = await this.mode(pollTimeoutMs);
      return modes.includes(mode) && mode;
    });
  }

  /** Waits until the member serves in a mode of its role. */
  untilServing(): Promise<MemberMode> {
    return this.untilMode(
      ...(this.place.role === 'observer'
        ? ['observer' as const]
        : ['leader' as const, 'follower' as const]),
    );
  }

  /** Waits for a condition of this member. Fails immediately when its process has exited. */
  until<T>(what: string, condition: () => Promise<T | false | undefined>): Promise<T> {
    return until(
      `${this.name} ${what}`,
      async () => {
        const result = await condition();
        if (result === false && !this.isRunning) {
          throw new Error(`${this.name} has ended (${this.ending})\n${this.logTail()}`);
        }
        return result;
      },
      { detail: () => this.logTail() },
    );
  }

  /** The output of all processes. */
  get log(): string {
    return this.#log;
  }

  /** Waits until the current process has logged how it was synchronized by a leader. */
  untilSync(): Promise<'DIFF' | 'TRUNC' | 'SNAP'> {
    // It may serve before its log output has been received.
    return this.until('tells of its synchronisation', async () => {
      const life = this.#log.slice(this.#log.lastIndexOf(startLine(this.name)));
      const found = [...life.matchAll(syncTexts)].at(-1)?.[0];
      if (found === undefined) return false;
      if (/snapshot|SNAP/.test(found)) return 'SNAP';
      return /Truncating|TRUNC/.test(found) ? 'TRUNC' : 'DIFF';
    });
  }

  /** The end of the log, for error messages. */
  logTail(charactersMax = 6000): string {
    return `--- log of ${this.name}\n${this.#log.slice(-charactersMax)}`;
  }

  async #end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.#process;
    if (child === null || !this.isRunning) return;
    const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    await ended;
  }

  get #configurationPath(): string {
    return join(this.place.directory, 'zoo.cfg');
  }

  #commandLine(): [string, string[]] {
    if (this.kind === 'meerkat') {
      const options = ['--log-format', 'pretty', '--log-level', 'info'];
      return [process.execPath, [meerkatPath, 'server', ...options, this.#configurationPath]];
    }
    return ['java', [...javaServerArguments(), this.#configurationPath]];
  }
}

function launched(
  launcher: readonly [string, ...string[]] | undefined,
  [command, args]: [string, string[]],
): [string, string[]] {
  if (launcher === undefined) return [command, args];
  const [first, ...rest] = launcher;
  return [first, [...rest, command, ...args]];
}

/**
 * Whether all threads of a process are stopped. Systems without this information are assumed to be
 * fast.
 */
function isStopped(pid: number | undefined): boolean {
  const tasks = `/proc/${pid}/task`;
  if (pid === undefined || !existsSync(tasks)) return true;
  return readdirSync(tasks).every((task) => {
    const state = /\) (\w) /.exec(readFileSync(join(tasks, task, 'stat'), 'latin1'))?.[1];
    return state === 'T' || state === 't';
  });
}

function startLine(name: string): string {
  return `--- ${name} starts\n`;
}
