import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { track } from './child-processes.ts';
import { isServing } from './four-letter-words.ts';
import { javaServerArguments } from './java-server.ts';
import { meerkatPath, temporaryDirectory } from './paths.ts';

/** The implementation of the server: Java's or ours. */
export type Target = 'java' | 'meerkat';

/**
 * The server under test. `PEER_TARGET=java` runs the tests with the Java server, to verify the
 * tests themselves.
 */
export const defaultTarget: Target = process.env.PEER_TARGET === 'java' ? 'java' : 'meerkat';

/** Options of a server. */
export interface ServerOptions {
  /** Default: `defaultTarget`. */
  readonly target?: Target;
  /** Additional lines of zoo.cfg, which replace the default ones. */
  readonly config?: Readonly<Record<string, string | number>>;
  /** JVM properties of the Java server (-Dkey=value). For Meerkat, they are written to zoo.cfg. */
  readonly systemProperties?: Readonly<Record<string, string | number>>;
  /** Whether Meerkat moves connections between its threads at random moments. Default: false. */
  readonly movesConnections?: boolean;
  /** A directory with an existing `data` directory. Default: a new temporary one. */
  readonly directory?: string;
}

/** A running server of either kind. */
export class ServerUnderTest {
  readonly target: Target;
  readonly directory: string;
  /** The data directory, with version-2. */
  readonly dataDirectory: string;
  #options: ServerOptions;
  #port = 0;
  #process: ChildProcess | undefined;
  #log = '';

  private constructor(options: ServerOptions) {
    this.#options = options;
    this.target = options.target ?? defaultTarget;
    this.directory = options.directory ?? temporaryDirectory(this.target);
    this.dataDirectory = join(this.directory, 'data');
    mkdirSync(this.dataDirectory, { recursive: true });
  }

  /** Starts a server and waits until it serves requests. */
  static async start(options: ServerOptions = {}): Promise<ServerUnderTest> {
    const server = new ServerUnderTest(options);
    await server.restart();
    return server;
  }

  get port(): number {
    return this.#port;
  }

  /** The connect string, `127.0.0.1:port`. */
  get connectString(): string {
    return `127.0.0.1:${this.#port}`;
  }

  /** The process id; undefined while the server is not running. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** The output of the server since its first start. */
  get log(): string {
    return this.#log;
  }

  /**
   * Starts the server again on the same directory and, if it is free, the same port, and waits
   * until it serves. `options` replace the configuration.
   */
  async restart(options?: Pick<ServerOptions, 'config' | 'systemProperties'>): Promise<void> {
    if (this.#process !== undefined) throw new Error('Cannot start the server: it is running');
    if (options !== undefined) this.#options = { ...this.#options, ...options };
    if (this.#port === 0) this.#port = await freePort();
    writeFileSync(join(this.directory, 'zoo.cfg'), this.#configuration());
    const [command, args] = this.#commandLine();
    this.#log += `--- ${command} ${args.join(' ')}\n`;
    const moves = this.#options.movesConnections === true ? { MEERKAT_PLACEMENT: 'random' } : {};
    const env = { ...process.env, ...moves };
    const child = track(
      spawn(command, args, { cwd: this.directory, env, stdio: ['ignore', 'pipe', 'pipe'] }),
    );
    const append = (chunk: Buffer): void => {
      this.#log += chunk.toString('utf8');
    };
    child.stdout.on('data', append);
    child.stderr.on('data', append);
    child.once('exit', (code, signal) => {
      this.#log += `--- ended: ${signal ?? code}\n`;
      if (this.#process === child) this.#process = undefined;
    });
    this.#process = child;
    await this.#untilServing(child);
  }

  /** Stops the server with SIGTERM and waits until it has exited. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  /** Kills the server with SIGKILL and waits until it has exited. */
  kill(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** The end of the log, for error messages. */
  logTail(charactersMax = 12_000): string {
    return this.#log.slice(-charactersMax);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#process;
    if (child === undefined) return;
    const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    await ended;
  }

  async #untilServing(child: ChildProcess): Promise<void> {
    const deadlineMs = performance.now() + 60_000;
    while (performance.now() < deadlineMs) {
      if (child.exitCode !== null || child.signalCode !== null) {
        throw new Error(`The ${this.target} server ended while starting\n${this.logTail()}`);
      }
      if (await isServing(this.#port)) return;
      // Polls the port, because the Java server does not report when it serves.
      await delay(20);
    }
    await this.kill();
    throw new Error(`The ${this.target} server did not serve within 60 s\n${this.logTail()}`);
  }

  #configuration(): string {
    const lines: Record<string, string | number> = {
      dataDir: this.dataDirectory,
      clientPort: this.#port,
      clientPortAddress: '127.0.0.1',
      tickTime: 2000,
      maxClientCnxns: 0,
      '4lw.commands.whitelist': '*',
      'admin.enableServer': 'false',
      preAllocSize: 256,
      ...this.#options.config,
      ...(this.target === 'meerkat' ? this.#options.systemProperties : {}),
    };
    return Object.entries(lines)
      .map(([key, value]) => `${key}=${value}\n`)
      .join('');
  }

  #commandLine(): [string, string[]] {
    if (this.target === 'meerkat') {
      return [process.execPath, [meerkatPath, 'server', join(this.directory, 'zoo.cfg')]];
    }
    const properties = Object.entries(this.#options.systemProperties ?? {});
    return [
      'java',
      [
        ...properties.map(([key, value]) => `-D${key}=${value}`),
        ...javaServerArguments(512),
        join(this.directory, 'zoo.cfg'),
      ],
    ];
  }
}

/**
 * Runs `use` with a server and stops it afterwards. When `use` fails, the error has the server's
 * log.
 */
export async function withServer<T>(
  options: ServerOptions,
  use: (server: ServerUnderTest) => Promise<T>,
): Promise<T> {
  const server = await ServerUnderTest.start(options);
  try {
    return await use(server);
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    throw new Error(`${text}\n--- log of the ${server.target} server\n${server.logTail()}`, {
      cause: error,
    });
  } finally {
    await server.stop();
  }
}

/** Finds a free TCP port on 127.0.0.1. */
export function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once('error', reject);
    probe.listen(0, '127.0.0.1', () => {
      const address = probe.address();
      const port = typeof address === 'object' && address !== null ? address.port : 0;
      probe.close(() => resolve(port));
    });
  });
}
