import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/**
 * Compiles a program of `programs/`, and returns its path. Needs gcc and libssl-dev.
 * @param {string} name
 * @param {string} directory
 * @param {string[]} options of gcc, behind the source
 */
export function compile(name, directory, options = ['-lssl', '-lcrypto']) {
  const source = fileURLToPath(new URL(`./programs/${name}.c`, import.meta.url));
  const program = join(directory, name);
  execFileSync('gcc', ['-std=gnu23', '-O2', '-o', program, source, ...options]);
  return program;
}

/**
 * @typedef {object} SteadyLoad
 * @property {string} identity a PEM file with a key and its certificate; `-` for no TLS
 * @property {'get' | 'set'} mix
 * @property {number} connections
 * @property {number} warmUpMs
 * @property {number} seconds
 * @property {readonly number[]} ports the connections take them in turn
 */

/**
 * Runs the compiled `load`.
 * @param {string} directory that of `compile`
 * @param {SteadyLoad} load
 * @param {() => void} onMeasuring called at the start and the end of the measured time
 */
export async function runSteadyLoad(directory, load, onMeasuring = () => {}) {
  const { identity, mix, connections, warmUpMs, seconds, ports } = load;
  const args = [identity, mix, connections, warmUpMs, 1000 * seconds, ...ports].map(String);
  const running = promisify(execFile)(join(directory, 'load'), args);
  running.child.stdout?.on('data', onMeasuring);
  const { stdout } = await running;
  const [perSecond = 0, medianMs = 0, p99Ms = 0] = stdout.trim().split(' ').map(Number);
  return { perSecond, medianMs, p99Ms };
}

/** A value of 100 bytes with its length and Stat, and about the record of its setData. */
export const bodyBytes = 172;

/**
 * Runs the server that sends fixed replies.
 * @template T
 * @param {string} directory
 * @param {string} identity a PEM file with a key and its certificate; `-` for no TLS
 * @param {(port: number, pid: number | undefined) => Promise<T>} use
 */
export async function withCannedServer(directory, identity, use) {
  const server = spawn(compile('canned_server', directory), [`${bodyBytes}`, identity], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    return await use(Number(await once(server.stdout, 'data')), server.pid);
  } finally {
    server.kill();
  }
}
