import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Compiles a program of `programs/`, and returns its path. Needs gcc and libssl-dev.
 * @param {string} name
 * @param {string} directory
 */
export function compile(name, directory) {
  const source = fileURLToPath(new URL(`./programs/${name}.c`, import.meta.url));
  const program = join(directory, name);
  execFileSync('gcc', ['-O2', '-o', program, source, '-lssl', '-lcrypto']);
  return program;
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
