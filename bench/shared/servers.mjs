// Starts the servers of the tests' harness as they run in production, and measures their processes.
import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { OpCode, writeExistsRequest } from '@meerkat/protocol';
import { Ensemble } from '../../tests/support/ensemble.ts';
import { freePort } from '../../tests/support/ports.ts';
import { ServerProcess } from '../../tests/support/server-process.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { connectFrame, requestFrame } from './frames.mjs';

/** @typedef {import('../../tests/support/server-process.ts').Target} Target */
/** @typedef {import('../../tests/support/server-process.ts').Config} Config */

/**
 * @typedef {object} ServerOptions
 * @property {Target} target
 * @property {string} dataDirectory made when it does not exist
 * @property {Config} [config] keys of zoo.cfg, beside those that all servers have
 * @property {string[]} [nodeArguments] for Meerkat
 * @property {string | undefined} [executable] a single executable, or the script of another
 * build, to run instead of this clone's
 * @property {Record<string, string>} [environment] additional variables
 * @property {string | undefined} [heap] for Java, as -Xmx takes it
 */

/** Clock ticks per second in /proc, fixed by Linux's interface. */
const ticksPerSecond = 100;
const connectAndExists = Buffer.concat([
  connectFrame(),
  requestFrame(1, OpCode.exists, (writer) =>
    writeExistsRequest(writer, { path: '/', watch: false }),
  ),
]);
/** The response to a connect request has 41 bytes, that to `exists` of the root 88. */
const bothAnswersBytes = 41 + 88;
const attemptsMax = 20;
/** Long enough to load a large tree. */
const startMsMax = 300_000;

/**
 * Starts a server and waits until it has replied to a request.
 * @param {ServerOptions} options
 * @returns {Promise<ServerProcess & { startMs: number }>} with the time until that reply
 */
export async function startServer(options) {
  const server = new ServerProcess(await freePort(), asInProduction(options));
  const startedAtMs = performance.now();
  server.start();
  await untilAnswering(server);
  return Object.assign(server, { startMs: performance.now() - startedAtMs });
}

/**
 * Starts the voters, by default three, and the observers, and waits until all of them serve.
 * @param {Target} target
 * @param {string} directory gets a data directory for each member, named by its id
 * @param {(id: number) => Config} [configOf] further keys of zoo.cfg
 * @param {Pick<ServerOptions, 'heap' | 'executable' | 'environment'> &
 * { voters?: number, observers?: number }} [options]
 */
export async function startEnsemble(target, directory, configOf = () => ({}), options = {}) {
  const { voters = 3, observers = 0, ...ofMembers } = options;
  const limits = { initLimit: 10, syncLimit: 5, maxSessionTimeout: undefined };
  const ensemble = await Ensemble.create({
    voters: Array.from({ length: voters }, () => target),
    observers: Array.from({ length: observers }, () => target),
    // An admin server asks the other members at these.
    hasClientAddresses: configOf(1)['admin.enableServer'] === 'true',
    memberOptions: (id) => {
      const config = { ...limits, ...configOf(id) };
      const dataDirectory = join(directory, `${id}`);
      return asInProduction({ target, dataDirectory, config, ...ofMembers });
    },
  });
  for (const member of ensemble.members) member.start();
  await Promise.all(ensemble.members.map((member) => untilAnswering(member, 50)));
  return ensemble;
}

/**
 * Calls `use` with a server, and stops it afterwards.
 * @template T
 * @param {ServerOptions} options
 * @param {(server: Awaited<ReturnType<typeof startServer>>) => T | Promise<T>} use
 */
export async function withServer(options, use) {
  const server = await startServer(options);
  try {
    return await use(server);
  } finally {
    await server.stop();
  }
}

/**
 * Like `withServer`, with a data directory inside a temporary one. The default target is Meerkat.
 * @template T
 * @param {string} parent on the disk to measure
 * @param {Partial<ServerOptions>} options
 * @param {Parameters<typeof withServer<T>>[1]} use
 */
export function withEmptyServer(parent, options, use) {
  return withDirectory(parent, (directory) =>
    withServer({ target: 'meerkat', dataDirectory: join(directory, 'data'), ...options }, use),
  );
}

/**
 * Calls `use` with three members in a temporary directory, and stops them afterwards.
 * @template T
 * @param {string} parent on the disk to measure
 * @param {{ target?: Target, configOf?: (id: number) => Config }} options
 * @param {(ensemble: Ensemble) => Promise<T>} use
 */
export function withEnsemble(parent, { target = 'meerkat', configOf }, use) {
  return withDirectory(parent, async (directory) => {
    const ensemble = await startEnsemble(target, directory, configOf);
    try {
      return await use(ensemble);
    } finally {
      await ensemble.stop();
    }
  });
}

/**
 * Like `withEnsemble`, with an ensemble for each variant.
 * @template T
 * @param {string} parent
 * @param {readonly Parameters<typeof withEnsemble>[1][]} variants
 * @param {(ensembles: Ensemble[]) => Promise<T>} use
 * @returns {Promise<T>}
 */
export function withEnsembles(parent, [variant, ...others], use) {
  if (variant === undefined) return use([]);
  return withEnsemble(parent, variant, (first) =>
    withEnsembles(parent, others, (rest) => use([first, ...rest])),
  );
}

/**
 * Replaces the harness's settings for quick tests by the defaults of the servers.
 * @param {ServerOptions} options
 * @returns {import('../../tests/support/server-process.ts').ServerOptions}
 */
export function asInProduction({ config, nodeArguments = [], executable, heap = '1g', ...others }) {
  const program = executable ?? meerkatPath;
  return {
    ...others,
    config: { tickTime: 2000, preAllocSize: undefined, forceSync: 'yes', ...config },
    command: program.endsWith('.js') ? [process.execPath, ...nodeArguments, program] : [program],
    meerkatOptions: [],
    javaOptions: [`-Xmx${heap}`, '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'],
  };
}

/**
 * Connects repeatedly without waiting for earlier attempts: a server that listens before it serves
 * may never reply to these.
 * @param {ServerProcess} server
 * @returns {Promise<void>}
 */
export function untilAnswering(server, attemptEveryMs = 5) {
  const endMs = performance.now() + startMsMax;
  let attempts = 0;
  return new Promise((resolve, reject) => {
    const timer = setInterval(() => {
      if (!server.isRunning || performance.now() > endMs) {
        clearInterval(timer);
        reject(new Error(`Cannot measure: ${server.name} does not answer\n${server.logTail()}`));
      }
      if (attempts >= attemptsMax) return;
      attempts++;
      void answers(server.port).then((isServing) => {
        attempts--;
        if (!isServing) return;
        clearInterval(timer);
        resolve();
      });
    }, attemptEveryMs);
  });
}

/**
 * Runs a command of Meerkat, and shows its output.
 * @param {string[]} args
 */
export async function runCommand(...args) {
  const startMs = performance.now();
  const { stdout } = await promisify(execFile)(process.execPath, [meerkatPath, ...args]);
  console.error(stdout.trimEnd());
  return { stdout, elapsedMs: performance.now() - startMs };
}

/**
 * Returns the resident memory of a server, bytes.
 * @param {ServerProcess} server
 */
export function residentBytes({ pid }) {
  return Number(execFileSync('ps', ['-o', 'rss=', '-p', `${pid}`], { encoding: 'utf8' })) * 1024;
}

/**
 * Returns the processor time of a server so far, ms.
 * @param {ServerProcess} server
 * @param {'process' | 'main thread'} [of]
 */
export function cpuMs({ pid }, of = 'process') {
  return processorMs(`/proc/${pid}${of === 'process' ? '' : `/task/${pid}`}/stat`);
}

/**
 * Returns the processor time of a process or thread so far, ms.
 * @param {string} file its `stat` in /proc
 */
export function processorMs(file) {
  const fields = readFileSync(file, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond;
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
    socket.once('connect', () => socket.write(connectAndExists));
    socket.on('data', (chunk) => {
      received += chunk.length;
      if (received < bothAnswersBytes) return;
      resolve(true);
      socket.end(requestFrame(2, OpCode.closeSession));
    });
    socket.once('error', () => {});
    socket.once('close', () => resolve(false));
    socket.setTimeout(2_000, () => socket.destroy());
  });
}
