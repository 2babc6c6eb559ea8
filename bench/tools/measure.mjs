// Measures one use of a tool: the processor time of the tool and the server, memory, and the wait
// of another client.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { cpuMs } from '../shared/servers.mjs';

/** @import { ZooKeeper } from '@meerkat/client' */
/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/**
 * @typedef {object} Site
 * @property {ServerProcess} server
 * @property {ZooKeeper} zk
 * @property {string} directory for the files of commands
 * @property {string} adminUrl
 */

/**
 * @typedef {object} Figures
 * @property {number} seconds processor time of the commands and the server
 * @property {number} megabytes the peak of a command, or the growth of the server if that is more
 * @property {number} waitMs the longest read of another client
 */

/**
 * @typedef {(command: string, ...args: string[]) => Promise<string>} Run returns the path of the
 * output
 */

/**
 * @param {Site} site
 * @param {(run: Run) => Promise<unknown>} use
 * @returns {Promise<Figures>}
 */
export async function measure(site, use) {
  const { server, zk } = site;
  await untilIdle(server);
  const figures = { seconds: 0, megabytes: 0, waitMs: 0 };
  const [startMs, startMegabytes] = [cpuMs(server), residentMegabytes(server)];
  const work = use(async (command, ...args) => {
    const { seconds, megabytes, output } = await runTimed(site, command, args);
    figures.seconds += seconds;
    figures.megabytes = Math.max(figures.megabytes, megabytes);
    return output;
  });
  const hasEnded = work.then(() => true);
  do {
    const sentMs = performance.now();
    await zk.exists('/');
    figures.waitMs = Math.max(figures.waitMs, performance.now() - sentMs);
    figures.megabytes = Math.max(figures.megabytes, residentMegabytes(server) - startMegabytes);
  } while (!(await Promise.race([hasEnded, delay(20, false)])));
  return { ...figures, seconds: figures.seconds + (cpuMs(server) - startMs) / 1000 };
}

/**
 * Waits for the snapshots and indexes that earlier writes have caused.
 * @param {ServerProcess} server
 */
async function untilIdle(server) {
  for (let beforeMs = -Infinity; cpuMs(server) - beforeMs > 50; await delay(500))
    beforeMs = cpuMs(server);
}

/**
 * Runs a command under GNU time, with its output in a file.
 * @param {Site} site
 * @param {string} command
 * @param {string[]} args
 */
async function runTimed({ directory, server, adminUrl }, command, args) {
  const [output, errors, usage] = ['output', 'errors', 'usage'].map((name) =>
    join(directory, name),
  );
  const files = [output, errors].map((file) => openSync(`${file}`, 'w'));
  const env = {
    ...process.env,
    MEERKAT_SERVER: server.connectString,
    MEERKAT_ADMIN_URL: adminUrl,
    MEERKAT_AUTH: superuser,
    XDG_STATE_HOME: directory,
  };
  const timed = ['-f', '%U %S %M', '-o', `${usage}`, command, ...args];
  const child = spawn('/usr/bin/time', timed, { env, stdio: ['ignore', ...files] });
  await once(child, 'exit');
  const code = child.exitCode;
  for (const file of files) closeSync(file);
  if (code !== 0) {
    const problem = readFileSync(`${errors}`, 'utf8').slice(-1000);
    throw new Error(`Cannot measure: ${args.join(' ')} exits with ${code}\n${problem}`);
  }
  const [user = 0, system = 0, kilobytes = 0] = readFileSync(`${usage}`, 'utf8')
    .split(' ')
    .map(Number);
  return { seconds: user + system, megabytes: kilobytes / 1000, output: `${output}` };
}

/** The value of `MEERKAT_AUTH`, and of the header `Authorization`. */
export const superuser = 'digest super:s3';

/** @param {ServerProcess} server */
function residentMegabytes({ pid }) {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1000;
}
