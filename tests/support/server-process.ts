import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fourLetterWord, pollTimeoutMs } from './four-letter-words.ts';
import { temporaryDirectory } from './paths.ts';
import { javaServerArguments, type PeerName } from './peers.ts';
import { freePort } from './ports.ts';
import { type Command, meerkatCommand, RunningProgram } from './running-program.ts';
import { until } from './until.ts';

/** The implementation of a server: Java's or ours. */
export type Target = 'java' | 'meerkat';

/** `PEER_TARGET=java` runs the tests with the Java server, to verify the tests themselves. */
export const defaultTarget: Target = process.env.PEER_TARGET === 'java' ? 'java' : 'meerkat';

/** The peers that a server of `defaultTarget` needs. */
export const serverPeers: readonly PeerName[] = peersOf([defaultTarget]);

/** Returns the peers that servers of these kinds need. */
export function peersOf(targets: readonly Target[]): readonly PeerName[] {
  return targets.includes('java') ? ['java', 'zookeeper.jar'] : [];
}

/** The mode in the reply to `srvr`; `none` while the server does not serve. */
export type Mode = 'standalone' | 'leader' | 'follower' | 'observer' | 'read-only' | 'none';

/** Keys of zoo.cfg. The value undefined leaves a key out. */
export type Config = Readonly<Record<string, string | number | undefined>>;

/** Options of a server. */
export interface ServerOptions {
  /** Default: `defaultTarget`. */
  readonly target?: Target;
  /** Makes the server a member of the ensemble whose `server.N` keys are in `config`. */
  readonly id?: number;
  /** Adds to the usual keys, or replaces them. */
  readonly config?: Config;
  /** JVM properties of the Java server (-Dkey=value). For Meerkat, they are written to zoo.cfg. */
  readonly systemProperties?: Readonly<Record<string, string | number>>;
  /** Whether Meerkat moves connections between its threads at random moments. Default: false. */
  readonly movesConnections?: boolean;
  /** The directory for zoo.cfg. Default: a new temporary one. */
  readonly directory?: string;
  /** Default: `data` in `directory`. */
  readonly dataDirectory?: string;
  /** The address for clients. Default: 127.0.0.1. */
  readonly host?: string;
  /** The command `meerkat`. Default: that of this clone. */
  readonly command?: Command;
  /** Options of `meerkat server`. Default: for a member, those for a log that is easy to search. */
  readonly meerkatOptions?: readonly string[];
  /** Options of the JVM. Default: those for a quick start. */
  readonly javaOptions?: readonly string[];
  /** A command that executes the server's command, for instance in a network namespace. */
  readonly launcher?: Command;
  /** Additional variables of the environment. */
  readonly environment?: Readonly<Record<string, string>>;
}

const usualConfig: Config = {
  tickTime: 2000,
  maxClientCnxns: 0,
  preAllocSize: 256,
  'admin.enableServer': 'false',
  '4lw.commands.whitelist': '*',
};

const usualMemberConfig: Config = {
  tickTime: 500,
  initLimit: 20,
  syncLimit: 10,
  maxSessionTimeout: 60_000,
};

/** The log messages of a learner about its synchronization: Java's, then ours. */
const syncTexts =
  /Getting a diff from|Getting a snapshot from|Truncating log to get in sync|sync="?(DIFF|TRUNC|SNAP)/g;

/** A standalone server or a member of an ensemble: its files, and one process at a time. */
export class ServerProcess {
  /** 0 for a standalone server. */
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly directory: string;
  /** The directory with version-2. */
  readonly dataDirectory: string;
  /** A change takes effect at the next start. */
  target: Target;
  /** The command `meerkat`. A change takes effect at the next start. */
  command: Command;
  #options: ServerOptions;
  #program: RunningProgram | undefined;
  /** The log up to the start of `#program`. */
  #earlierLog = '';

  /** Writes the server's files. Tests may edit zoo.cfg before a start. */
  constructor(port: number, options: ServerOptions) {
    this.#options = options;
    this.id = options.id ?? 0;
    this.host = options.host ?? '127.0.0.1';
    this.port = port;
    this.target = options.target ?? defaultTarget;
    this.command = options.command ?? meerkatCommand;
    this.directory = options.directory ?? temporaryDirectory(this.target);
    this.dataDirectory = options.dataDirectory ?? join(this.directory, 'data');
    for (const path of [this.directory, this.dataDirectory]) mkdirSync(path, { recursive: true });
    if (this.id !== 0) writeFileSync(join(this.dataDirectory, 'myid'), `${this.id}\n`);
    this.#writeConfig();
  }

  /** Starts a server on a free port and waits until it serves. */
  static async start(options: ServerOptions = {}): Promise<ServerProcess> {
    const server = new ServerProcess(await freePort(), options);
    await server.restart();
    return server;
  }

  get name(): string {
    return this.id === 0 ? `the ${this.target} server` : `${this.target} member ${this.id}`;
  }

  get connectString(): string {
    return `${this.host}:${this.port}`;
  }

  get configPath(): string {
    return join(this.directory, 'zoo.cfg');
  }

  /** The value of the member's own key `server.N`, as it was first written. */
  get memberAddress(): string {
    return String(this.#options.config?.[`server.${this.id}`] ?? '');
  }

  get isRunning(): boolean {
    return this.#program?.ending === null;
  }

  /** The exit code or signal of the last process. */
  get ending(): number | NodeJS.Signals | null {
    return this.#program?.ending ?? null;
  }

  /** The id of the last process. */
  get pid(): number | undefined {
    return this.#program?.pid;
  }

  /** The output of all processes. */
  get log(): string {
    const end = this.ending === null ? '' : `--- ended: ${this.ending}\n`;
    return this.#earlierLog + (this.#program?.output ?? '') + end;
  }

  /** The end of the log, for error messages. */
  logTail(charactersMax = 8000): string {
    return `--- log of ${this.name}\n${this.log.slice(-charactersMax)}`;
  }

  /** Starts the process, and does not wait until it serves. */
  start(): void {
    if (this.isRunning) throw new Error(`Cannot start ${this.name}: it is running`);
    const { launcher, movesConnections, environment } = this.#options;
    const command: Command = launcher ? [...launcher, ...this.#commandLine()] : this.#commandLine();
    const moves = movesConnections === true && { MEERKAT_PLACEMENT: 'random' };
    this.#earlierLog = `${this.log}--- ${this.name} starts\n`;
    this.#program = new RunningProgram([this.configPath], this.directory, command, {
      ...moves,
      ...environment,
    });
  }

  /** Starts the process and waits until it serves. With `options`, zoo.cfg is written again. */
  async restart(options?: Pick<ServerOptions, 'config' | 'systemProperties'>): Promise<void> {
    if (options !== undefined) {
      this.#options = { ...this.#options, ...options };
      this.#writeConfig();
    }
    this.start();
    try {
      await this.untilServing();
    } catch (error) {
      await this.kill();
      throw error;
    }
  }

  /** Stops the process with SIGTERM and waits until it has exited. */
  async stop(): Promise<void> {
    await this.#program?.close('SIGTERM');
  }

  /** Kills the process with SIGKILL and waits until it has exited. */
  async kill(): Promise<void> {
    await this.#program?.close('SIGKILL');
  }

  signal(signal: NodeJS.Signals): void {
    this.#program?.signal(signal);
  }

  /** Pauses the process with SIGSTOP and waits until all its threads are stopped. */
  async pause(): Promise<void> {
    this.signal('SIGSTOP');
    await until(`${this.name} is paused`, () => this.#program?.isPaused() ?? true);
  }

  resume(): void {
    this.signal('SIGCONT');
  }

  /** Deletes logs, snapshots and epochs, but not the id. */
  wipe(): void {
    if (this.isRunning) throw new Error(`Cannot wipe ${this.name}: it is running`);
    rmSync(join(this.dataDirectory, 'version-2'), { recursive: true, force: true });
  }

  /** Lets a standalone server read the files of this member, as `meerkat accept-loss` does. */
  allowStandalone(): void {
    writeFileSync(join(this.dataDirectory, 'accept-loss'), '');
  }

  /** The names of the files in version-2. */
  dataFiles(): readonly string[] {
    return readdirSync(join(this.dataDirectory, 'version-2')).sort();
  }

  /** The reply to a four-letter word; empty when there is none. */
  word(word: string, timeoutMs?: number): Promise<string> {
    return fourLetterWord(this.port, word, timeoutMs, this.host).catch(() => '');
  }

  /** A numeric metric of `mntr`; NaN when the server does not have it. */
  async monitored(name: string): Promise<number> {
    return Number(new RegExp(`^${name}\\t(.*)$`, 'm').exec(await this.word('mntr'))?.[1]);
  }

  async mode(timeoutMs?: number): Promise<Mode> {
    const mode = /^Mode: (.*)$/m.exec(await this.word('srvr', timeoutMs))?.[1];
    return (mode as Mode | undefined) ?? 'none';
  }

  /** The zxid of the last applied transaction; -1 while the server does not serve. */
  async zxid(timeoutMs?: number): Promise<number> {
    return Number(/^Zxid: (0x[0-9a-f]+)$/m.exec(await this.word('srvr', timeoutMs))?.[1] ?? -1);
  }

  /** Waits until the process replies to four-letter words. */
  untilUp(): Promise<unknown> {
    return this.until('is up', async () => (await this.word('ruok', pollTimeoutMs)) === 'imok');
  }

  /** Waits until the server serves in one of these modes. */
  untilMode(...modes: readonly Mode[]): Promise<Mode> {
    return this.until(`serves as ${modes.join(' or ')}`, async () => {
      const mode = await this.mode(pollTimeoutMs);
      return modes.includes(mode) && mode;
    });
  }

  /** Waits until the server serves in a mode of its role. */
  untilServing(): Promise<Mode> {
    if (this.id === 0) return this.untilMode('standalone', 'leader');
    if (this.memberAddress.includes(':observer')) return this.untilMode('observer');
    return this.untilMode('leader', 'follower');
  }

  /** Waits until the current process has logged how it was synchronized by a leader. */
  untilSync(): Promise<'DIFF' | 'TRUNC' | 'SNAP'> {
    // It may serve before its log output has been received.
    return this.until('tells of its synchronisation', async () => {
      const found = this.#program?.output.match(syncTexts)?.at(-1);
      if (found === undefined) return false;
      if (/snapshot|SNAP/.test(found)) return 'SNAP';
      return /Truncating|TRUNC/.test(found) ? 'TRUNC' : 'DIFF';
    });
  }

  /** Waits until the process has exited. */
  async ended(): Promise<void> {
    await until(`${this.name} ends`, () => !this.isRunning, { detail: () => this.logTail() });
    await this.#program?.exitCode;
  }

  /** Waits for a condition of this server. Fails immediately when its process has exited. */
  until<T>(what: string, condition: () => Promise<T | false | undefined>): Promise<T> {
    return until(
      `${this.name} ${what}`,
      async () => {
        const result = await condition();
        if (result !== false || this.isRunning) return result;
        await this.#program?.exitCode;
        throw new Error(`${this.name} has ended (${this.ending})\n${this.logTail()}`);
      },
      { detail: () => this.logTail() },
    );
  }

  #writeConfig(): void {
    const config: Config = {
      dataDir: this.dataDirectory,
      clientPort: this.port,
      clientPortAddress: this.host,
      ...usualConfig,
      ...(this.id !== 0 && usualMemberConfig),
      ...this.#options.config,
      ...(this.target === 'meerkat' && this.#options.systemProperties),
    };
    const entries = Object.entries(config).filter(([, value]) => value !== undefined);
    writeFileSync(this.configPath, entries.map(([key, value]) => `${key}=${value}\n`).join(''));
  }

  #commandLine(): Command {
    if (this.target === 'java') {
      const { systemProperties = {}, javaOptions } = this.#options;
      const properties = Object.entries(systemProperties).map(([key, v]) => `-D${key}=${v}`);
      return ['java', ...properties, ...javaServerArguments(javaOptions)];
    }
    const usual = this.id === 0 ? [] : ['--log-format', 'pretty', '--log-level', 'info'];
    return [...this.command, 'server', ...(this.#options.meerkatOptions ?? usual)];
  }
}

/** Converts lines of zoo.cfg to keys and values. */
export function parseConfig(lines: readonly string[]): Config {
  return Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2) as [string, string]));
}

/** Runs `use` with a server and stops it afterwards. An error of `use` gets the server's log. */
export async function withServer<T>(
  options: ServerOptions,
  use: (server: ServerProcess) => Promise<T>,
): Promise<T> {
  const server = await ServerProcess.start(options);
  try {
    return await use(server);
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    throw new Error(`${text}\n${server.logTail()}`, { cause: error });
  } finally {
    await server.stop();
  }
}
