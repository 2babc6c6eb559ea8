// Starts Meerkat and Java servers with the same configuration.
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';

/** @typedef {'java' | 'meerkat'} Target */

/**
 * @typedef {object} ServerOptions
 * @property {Target} target
 * @property {string} dataDirectory made when it does not exist
 * @property {Record<string, string | number>} [config] lines of zoo.cfg, beside those that all
 * servers have
 * @property {string[]} [nodeArguments] for Meerkat
 * @property {string | undefined} [executable] a single executable to run instead of this clone
 * @property {Record<string, string>} [environment] additional variables
 * @property {string} [heap] for Java, as -Xmx takes it
 */

export const meerkat = fileURLToPath(new URL('../packages/cli/bin/meerkat.js', import.meta.url));
/** Clock ticks per second in /proc, fixed by Linux's interface. */
const ticksPerSecond = 100;
/** The response to a connect request has 41 bytes, that to `exists` of the root 88. */
const bothAnswersBytes = 41 + 88;
const attemptEveryMs = 5;
const attemptsMax = 20;

/** The class path of Debian's packages zookeeper and libzookeeper-java. */
export const classPath =
  process.env.ZOOKEEPER_CLASSPATH ??
  ['zookeeper', 'zookeeper-jute', 'slf4j-simple', 'netty-codec', 'netty-resolver']
    .map((name) => `/usr/share/java/${name}.jar`)
    .join(':');

/** Child processes to kill at exit. @type {Set<import('node:child_process').ChildProcess>} */
const children = new Set();
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

/** A server in a child process. */
export class ServerProcess {
  /** @type {import('node:child_process').ChildProcess} */
  #child;
  #output = '';

  /**
   * @param {ServerOptions} options
   * @param {number} port
   */
  constructor(options, port) {
    this.target = options.target;
    this.port = port;
    this.dataDirectory = options.dataDirectory;
    /** Time from the start of the process to the first reply, ms. */
    this.startMs = Number.NaN;
    this.#child = this.#spawn(options);
  }

  /**
   * Starts a server and waits until it has replied to a request.
   * @param {ServerOptions} options
   */
  static async start(options) {
    const port = await freePort();
    const startedAtMs = performance.now();
    const server = new ServerProcess(options, port);
    await server.#untilAnswering();
    server.startMs = performance.now() - startedAtMs;
    return server;
  }

  get address() {
    return `127.0.0.1:${this.port}`;
  }

  get pid() {
    return /** @type {number} */ (this.#child.pid);
  }

  /** The output of the server to stdout and stderr. */
  get output() {
    return this.#output;
  }

  /** Resident memory, in bytes. */
  residentBytes() {
    return (
      Number(execFileSync('ps', ['-o', 'rss=', '-p', String(this.pid)], { encoding: 'utf8' })) *
      1024
    );
  }

  /**
   * Processor time used so far, ms.
   * @param {'process' | 'main thread'} [of]
   */
  cpuMs(of = 'process') {
    const file = `/proc/${this.pid}${of === 'process' ? '' : `/task/${this.pid}`}/stat`;
    return processorMs(file);
  }

  /**
   * Reads a numeric metric of `mntr`.
   * @param {string} name
   * @returns {Promise<number>}
   */
  async monitored(name) {
    return Number((await this.monitoredText(name)) ?? Number.NaN);
  }

  /**
   * Reads a metric of `mntr` as text; undefined when the server does not have it.
   * @param {string} name
   * @returns {Promise<string | undefined>}
   */
  async monitoredText(name) {
    const text = await fourLetterWord(this.port, 'mntr');
    return new RegExp(`^${name}\\t(.*)$`, 'm').exec(text)?.[1];
  }

  /** @param {NodeJS.Signals} signal */
  signal(signal) {
    this.#child.kill(signal);
  }

  /** Stops the server with SIGTERM. */
  async stop() {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGTERM');
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), 30_000);
    await ended;
    clearTimeout(timer);
  }

  /** @param {ServerOptions} options */
  #spawn(options) {
    const { target, dataDirectory, config = {}, nodeArguments = [], heap = '1g' } = options;
    mkdirSync(dataDirectory, { recursive: true });
    const file = join(dataDirectory, `${target}.cfg`);
    const lines = {
      dataDir: dataDirectory,
      clientPort: this.port,
      clientPortAddress: '127.0.0.1',
      tickTime: 2000,
      maxClientCnxns: 0,
      forceSync: 'yes',
      'admin.enableServer': 'false',
      '4lw.commands.whitelist': '*',
      ...config,
    };
    writeFileSync(
      file,
      Object.entries(lines)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
    const launcher = options.executable === undefined ? [...nodeArguments, meerkat] : [];
    /** @type {[string, string[]]} */
    const [command, args] =
      target === 'java'
        ? [
            'java',
            [
              `-Xmx${heap}`,
              '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
              '-cp',
              classPath,
              'org.apache.zookeeper.server.quorum.QuorumPeerMain',
              file,
            ],
          ]
        : [options.executable ?? process.execPath, [...launcher, 'server', file]];
    const child = spawn(command, args, {
      env: { ...process.env, ...options.environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const keep = (/** @type {Buffer} */ chunk) => {
      this.#output += chunk.toString('utf8');
      // Cutting copies the text, which is too slow for every line during a measurement.
      if (this.#output.length > 200_000) this.#output = this.#output.slice(-100_000);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    children.add(child);
    child.once('exit', () => children.delete(child));
    return child;
  }

  /**
   * Connects repeatedly without waiting for earlier attempts: a server that listens before it
   * serves may never reply to these.
   * @returns {Promise<void>}
   */
  #untilAnswering() {
    return new Promise((resolve, reject) => {
      const attempts = new Set();
      /** @param {Error} [failure] */
      const settle = (failure) => {
        clearInterval(timer);
        clearTimeout(deadline);
        if (failure === undefined) resolve();
        else reject(failure);
      };
      const attempt = () => {
        if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
          settle(new Error(`Cannot measure: the ${this.target} server ended\n${this.#output}`));
        }
        if (attempts.size >= attemptsMax) return;
        const answered = answers(this.port);
        attempts.add(answered);
        void answered.then((isServing) => {
          attempts.delete(answered);
          if (isServing) settle();
        });
      };
      const timer = setInterval(attempt, attemptEveryMs);
      const deadline = setTimeout(() => {
        settle(
          new Error(`Cannot measure: the ${this.target} server does not answer\n${this.#output}`),
        );
      }, 300_000);
    });
  }
}

/**
 * Returns the processor time of a process or thread so far, ms.
 * @param {string} file its `stat` in /proc
 */
export function processorMs(file) {
  const fields = readFileSync(file, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond;
}

/** Whether the Java server is installed. */
export function hasJava() {
  return classPath.split(':').every((jar) => existsSync(jar));
}

/**
 * Calls `use` with a temporary directory.
 * @template T
 * @param {string} parent on the disk to measure
 * @param {(directory: string) => Promise<T>} use
 * @returns {Promise<T>}
 */
export async function withDirectory(parent, use) {
  const directory = mkdtempSync(join(parent, 'meerkat-bench-'));
  try {
    return await use(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Whether the server opens a session and replies to a request. A server that listens before it
 * serves delays or closes the connection.
 * @param {number} port
 * @returns {Promise<boolean>}
 */
function answers(port) {
  return new Promise((resolve) => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    let received = 0;
    socket.once('connect', () => socket.write(Buffer.concat([connectRequest(), existsRequest()])));
    socket.on('data', (chunk) => {
      received += chunk.length;
      if (received < bothAnswersBytes) return;
      resolve(true);
      socket.end(closeRequest());
    });
    socket.once('error', () => {});
    socket.once('close', () => resolve(false));
    socket.setTimeout(2_000, () => socket.destroy());
  });
}

/**
 * @param {number} port
 * @param {string} word
 * @returns {Promise<string>}
 */
export function fourLetterWord(port, word) {
  return new Promise((resolve, reject) => {
    let text = '';
    const socket = connect({ port, host: '127.0.0.1' }, () => socket.write(word));
    socket.on('data', (chunk) => {
      text += chunk.toString('utf8');
    });
    socket.once('error', reject);
    socket.once('close', () => resolve(text));
  });
}

/** The frame that opens a session. */
export function connectRequest() {
  const frame = Buffer.alloc(4 + 45);
  frame.writeInt32BE(45, 0);
  frame.writeInt32BE(30_000, 16);
  frame.writeInt32BE(16, 28);
  return frame;
}

function existsRequest() {
  const frame = Buffer.alloc(4 + 14);
  frame.writeInt32BE(14, 0);
  frame.writeInt32BE(1, 4);
  frame.writeInt32BE(3, 8);
  frame.writeInt32BE(1, 12);
  frame.write('/', 16);
  return frame;
}

function closeRequest() {
  const frame = Buffer.alloc(12);
  frame.writeInt32BE(8, 0);
  frame.writeInt32BE(2, 4);
  frame.writeInt32BE(-11, 8);
  return frame;
}

/** @returns {Promise<number>} */
export function freePort() {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once('error', reject);
    probe.listen(0, '127.0.0.1', () => {
      const { port } = /** @type {import('node:net').AddressInfo} */ (probe.address());
      probe.close(() => resolve(port));
    });
  });
}
