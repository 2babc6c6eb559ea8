// Measures a large tree: memory per znode, a full garbage collection, a restart, and reads while
// snapshots are written.

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { hasPeer } from '../tests/dist/harness/peers.js';
import { measureRestarts } from './footprint.mjs';
import { createZnodes, snapshotsIn, writeUntil } from './large-tree.mjs';
import { measure } from './load.mjs';
import { residentBytes, withDirectory, withServer } from './servers.mjs';
import { megabytes, milliseconds, printTable, targetResult, whole } from './table.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

const targetZnodeBytes = 180;
const targetRestartRatio = 0.25;
const gcOnSignal = new URL('gc-on-signal.mjs', import.meta.url).href;
const nodeArguments = ['--expose-gc', '--import', gcOnSignal];

/** @param {import('./run.mjs').BenchSettings} settings */
export function memory(settings) {
  return measureLargeTree(settings, [timeRestarts, readWhileSnapshotting]);
}

/** @param {import('./run.mjs').BenchSettings} settings */
export function restart(settings) {
  return measureLargeTree(settings, [timeRestarts]);
}

/**
 * @param {import('./run.mjs').BenchSettings} settings
 * @param {(typeof timeRestarts)[]} steps the measurements after that of the memory
 */
function measureLargeTree(settings, steps) {
  return withDirectory(settings.data, async (directory) => {
    const dataDirectory = join(directory, 'data');
    const rows = await loadAndWeigh(dataDirectory, settings);
    for (const step of steps) rows.push(...(await step(dataDirectory, settings)));
    printTable(
      `${whole(settings.znodes)} znodes of 100 bytes`,
      ['', 'measured', 'target', ''],
      rows,
    );
  });
}

/**
 * @param {string} dataDirectory
 * @param {import('./run.mjs').BenchSettings} settings
 */
function loadAndWeigh(dataDirectory, { znodes }) {
  return withServer({ target: 'meerkat', dataDirectory, nodeArguments }, async (server) => {
    const empty = (await collect(server)).residentBytes;
    console.error(`empty server: ${megabytes(empty)} resident`);
    await createZnodes(server, znodes);
    // Waits for a snapshot that the last creates have started, since it uses memory too.
    await delay(5_000);
    const asItIs = residentBytes(server);
    const { residentBytes: collectedBytes, gcMs } = await collect(server);
    console.error(
      `loaded: ${megabytes(asItIs)} resident, ${megabytes(collectedBytes)} after a collection`,
    );
    return [
      ['resident, as loaded', megabytes(asItIs), '400 MB', targetResult(asItIs <= 400e6)],
      [
        'resident, after a collection',
        megabytes(collectedBytes),
        '400 MB',
        targetResult(collectedBytes <= 400e6),
      ],
      growthRow('as loaded', (asItIs - empty) / znodes),
      growthRow('after a collection', (collectedBytes - empty) / znodes),
      ['a full collection', `${gcMs.toFixed(0)} ms`, '100 ms', targetResult(gcMs <= 100)],
    ];
  });
}

/**
 * @param {string} name
 * @param {number} bytes
 */
function growthRow(name, bytes) {
  const result = targetResult(bytes <= targetZnodeBytes);
  return [
    `growth per znode, ${name}`,
    `${whole(bytes)} bytes`,
    `${targetZnodeBytes} bytes`,
    result,
  ];
}

/**
 * @param {string} dataDirectory
 * @param {import('./run.mjs').BenchSettings} settings
 */
async function timeRestarts(dataDirectory, { rounds, only }) {
  const withJava = hasPeer('zookeeper.jar') && only !== 'meerkat';
  const { java, meerkat } = await measureRestarts(
    dataDirectory,
    withJava ? ['meerkat', 'java'] : ['meerkat'],
    rounds,
  );
  const ours = ['restart to the first answer, Meerkat', `${whole(meerkat.restartMs)} ms`, '', ''];
  if (!withJava) return [ours];
  const ratio = meerkat.restartMs / java.restartMs;
  return [
    ours,
    ['restart to the first answer, Java', `${whole(java.restartMs)} ms`, '', ''],
    ['ratio', ratio.toFixed(2), `${targetRestartRatio}`, targetResult(ratio <= targetRestartRatio)],
  ];
}

/**
 * Measures reads with a small snapCount, which causes continuous snapshots with few writes.
 * @param {string} dataDirectory
 * @param {import('./run.mjs').BenchSettings} settings
 */
function readWhileSnapshotting(dataDirectory, { connections, seconds }) {
  const config = { snapCount: 2000 };
  return withServer({ target: 'meerkat', dataDirectory, config }, async (server) => {
    const quiet = {
      address: server.connectString,
      mix: 'get',
      depth: 1,
      connections,
      seconds,
      warmUpSeconds: 2,
    };
    const before = await measure(quiet);
    const snapshotsBefore = snapshotsIn(dataDirectory).size;
    const reads = measure({ ...quiet, seconds: Math.max(seconds, 15) });
    await writeUntil(server, reads);
    const during = await reads;
    const written = snapshotsIn(dataDirectory).size - snapshotsBefore;
    return [
      ['p99.9 of reads, no snapshot', milliseconds(before.p999Us), '', ''],
      [
        `p99.9 of reads, ${written} snapshots written meanwhile`,
        milliseconds(during.p999Us),
        '5 ms',
        written === 0 ? 'no snapshot' : targetResult(during.p999Us <= 5000),
      ],
      ['the slowest of these reads', milliseconds(during.maxUs), '', ''],
    ];
  });
}

/**
 * Runs a garbage collection in the server.
 * @param {ServerProcess} server
 */
async function collect(server) {
  const before = server.log.split('collected ').length;
  server.signal('SIGUSR2');
  while (server.log.split('collected ').length === before) await delay(20);
  await delay(200);
  const text = server.log.split('collected ').at(-1)?.split('\n')[0] ?? '{}';
  const { gcMs } = /** @type {{ gcMs: number }} */ (JSON.parse(text));
  return { gcMs, residentBytes: residentBytes(server) };
}
