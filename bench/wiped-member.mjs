// Starts a member without data while the leader has a large tree and much load: measures the time
// until the member serves clients, and the effect on the leader's clients.
import { performance } from 'node:perf_hooks';
import { connect } from '../packages/client/dist/index.js';
import { measure } from './load.mjs';
import { untilAnswering, withEnsemble } from './servers.mjs';
import { milliseconds, printTable, targetResult, whole } from './table.mjs';

const servingSecondsMax = 10;
const p999UsMax = 30_000;
const znodes = 1_000_000;
const batch = 2000;
const loadSeconds = 12;

/** @param {import('./run.mjs').BenchSettings} settings */
export function wipedMember(settings) {
  return withEnsemble(settings.data, {}, async (members) => {
    const leader = await members.leader();
    await fill(leader.connectString);
    const load = {
      address: leader.connectString,
      connections: 20,
      mix: 'mix30',
      depth: 1,
      seconds: loadSeconds,
      warmUpSeconds: 1,
    };
    const quiet = await measure(load);
    const follower = await members.follower();
    await follower.kill();
    follower.wipe();
    const busy = measure(load);
    const startMs = performance.now();
    follower.start();
    await untilAnswering(follower, 20);
    const seconds = (performance.now() - startMs) / 1000;
    report(quiet, await busy, seconds);
  });
}

/** @param {string} address */
async function fill(address) {
  const zk = await connect(address, { sessionTimeoutMs: 30_000 });
  await zk.create('/tree', '');
  const data = 'x'.repeat(100);
  for (let from = 0; from < znodes; from += batch) {
    const paths = Array.from({ length: batch }, (_, i) => `/tree/n${from + i}`);
    await Promise.all(paths.map((path) => zk.create(path, data)));
  }
  await zk.close();
}

/**
 * @param {import('./load.mjs').Measured} quiet
 * @param {import('./load.mjs').Measured} busy
 * @param {number} seconds
 */
function report(quiet, busy, seconds) {
  printTable(
    `A member without data, behind a leader with ${whole(znodes)} znodes of 100 bytes and 20 clients`,
    ['', 'measured', 'without it', 'target', ''],
    [
      [
        'from its start until it serves, its process included',
        `${seconds.toFixed(1)} s`,
        '',
        `${servingSecondsMax} s`,
        targetResult(seconds <= servingSecondsMax),
      ],
      [
        "p99.9 of the leader's clients meanwhile",
        milliseconds(busy.p999Us),
        milliseconds(quiet.p999Us),
        milliseconds(p999UsMax),
        targetResult(busy.p999Us <= p999UsMax),
      ],
      [
        'operations per second',
        whole(busy.operationsPerSecond),
        whole(quiet.operationsPerSecond),
        '',
        '',
      ],
    ],
  );
}
