// Measures the archiver: its own cost under steady writes, and reads during a full backup.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect } from '@meerkat/client';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { createZnodes } from './large-tree.mjs';
import { RawSession } from './raw-session.mjs';
import { processorMs, withEmptyServer } from './servers.mjs';
import { readUntil } from './steady-reads.mjs';
import {
  fixed,
  median,
  megabytes,
  milliseconds,
  printTable,
  targetResult,
  whole,
} from './table.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

const writesPerSecond = 5000;
const head = ['', 'measured', 'target', ''];

/** @param {import('./run.mjs').BenchSettings} settings */
export function archiver(settings) {
  return withEmptyServer(settings.data, {}, async (server) => {
    const data = server.dataDirectory;
    await backup('init', server);
    const child = spawn(process.execPath, [meerkatPath, 'backup', 'run', '--json', data], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const nextRound = async () => {
      const status = String(
        await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) }),
      );
      if (!status.includes('"archiving"')) throw new Error(`Cannot measure: ${status}`);
    };
    try {
      await nextRound();
      const stat = `/proc/${child.pid}/stat`;
      const [startMs, startCpuMs] = [performance.now(), processorMs(stat)];
      const count = await writeDuring(server, async () => {
        for (let round = 0; round < settings.rounds; round++) await nextRound();
      });
      const elapsedMs = performance.now() - startMs;
      const percent = (100 * (processorMs(stat) - startCpuMs)) / elapsedMs;
      const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
      const peakBytes = 1024 * Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]);
      printTable(`The archiver at ${whole((1000 * count) / elapsedMs)} writes per second`, head, [
        ['share of a core', `${fixed(percent, 1)} %`, '5 %', targetResult(percent < 5)],
        ['peak resident size', megabytes(peakBytes), '100 MB', targetResult(peakBytes <= 100e6)],
      ]);
    } finally {
      child.kill();
    }
  });
}

/** @param {import('./run.mjs').BenchSettings} settings */
export function fullBackup(settings) {
  return withEmptyServer(settings.data, {}, async (server) => {
    const data = server.dataDirectory;
    await createZnodes(server, settings.znodes);
    // The last creates may have started a snapshot.
    await delay(1000 * settings.warmUpSeconds);
    const session = new RawSession(server.port, 30_000);
    await session.connect();
    const tailUs = async (/** @type {Promise<unknown>} */ end) =>
      (await readUntil([session], end)).percentileUs(99.9);
    /** @type {Record<'ms' | 'duringUs' | 'withoutUs', number>[]} */
    const rounds = [];
    while (rounds.length < settings.rounds) {
      const startMs = performance.now();
      const duringUs = await tailUs(backup('now', server));
      const ms = performance.now() - startMs;
      rounds.push({ ms, duringUs, withoutUs: await tailUs(delay(ms)) });
      for (const path of [`${data}-store`, join(data, 'backup.id')])
        rmSync(path, { recursive: true });
    }
    session.cut();
    const of = (/** @type {keyof (typeof rounds)[0]} */ name) =>
      median(rounds.map((round) => round[name]));
    const isMet = of('duringUs') - of('withoutUs') <= 5000;
    printTable(`A full backup of ${whole(settings.znodes)} znodes, 1,000 reads per second`, head, [
      ['duration', `${fixed(of('ms') / 1000, 1)} s`, '', ''],
      ['p99.9 of reads without it', milliseconds(of('withoutUs')), '', ''],
      ['p99.9 of reads during it', milliseconds(of('duringUs')), '5 ms more', targetResult(isMet)],
    ]);
  });
}

/**
 * Sets values of 100 bytes at a fixed rate, and returns their number.
 * @param {ServerProcess} server
 * @param {() => Promise<void>} period
 */
async function writeDuring(server, period) {
  const zk = await connect(server.connectString);
  const startMs = performance.now();
  /** @type {Promise<unknown> | undefined} */
  let last;
  let count = 0;
  const timer = setInterval(() => {
    const dueCount = (writesPerSecond * (performance.now() - startMs)) / 1000;
    while (count < dueCount) last = zk.setData('/', String(count++).padEnd(100, 'x'));
  }, 10);
  await period().finally(() => clearInterval(timer));
  await last;
  await zk.close();
  return count;
}

/**
 * Runs a command of `meerkat backup`, with a store beside the data directory.
 * @param {string} command
 * @param {ServerProcess} server
 */
function backup(command, { dataDirectory: data, connectString }) {
  const args = [command, data, '--server', connectString, '--store', `${data}-store`];
  return promisify(execFile)(process.execPath, [meerkatPath, 'backup', ...args]);
}
