// Measures a large tree: memory per znode, a full garbage collection, a restart, and reads while
// snapshots are written.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createZnodes, snapshotsIn, writeUntil } from './large-tree.mjs';
import { measure } from './load.mjs';
import { hasJava, ServerProcess, withDirectory } from './servers.mjs';
import { median, megabytes, milliseconds, printTable, targetResult, whole } from './table.mjs';

const restarts = 3;
const gcOnSignal = new URL('gc-on-signal.mjs', import.meta.url).href;
const nodeArguments = ['--expose-gc', '--import', gcOnSignal];

/** @param {import('./run.mjs').BenchSettings} settings */
export function memory(settings) {
  return withDirectory(settings.data, async (directory) => {
    const dataDirectory = join(directory, 'data');
    const rows = await loadAndWeigh(dataDirectory, settings);
    rows.push(...(await restart(directory, dataDirectory)));
    rows.push(...(await readWhileSnapshotting(dataDirectory, settings)));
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
async function loadAndWeigh(dataDirectory, { znodes }) {
  const server = await ServerProcess.start({ target: 'meerkat', dataDirectory, nodeArguments });
  try {
    const empty = (await collect(server)).residentBytes;
    console.error(`empty server: ${megabytes(empty)} resident`);
    await createZnodes(server, znodes);
    // Waits for a snapshot that the last creates have started, since it uses memory too.
    await delay(5_000);
    const asItIs = server.residentBytes();
    const { residentBytes, gcMs } = await collect(server);
    const perZnode = (residentBytes - empty) / znodes;
    console.error(
      `loaded: ${megabytes(asItIs)} resident, ${megabytes(residentBytes)} after a collection`,
    );
    return [
      ['resident, as loaded', megabytes(asItIs), '400 MB', targetResult(asItIs <= 400e6)],
      [
        'resident, after a collection',
        megabytes(residentBytes),
        '400 MB',
        targetResult(residentBytes <= 400e6),
      ],
      [
        'growth per znode, as loaded',
        `${whole((asItIs - empty) / znodes)} bytes`,
        '280 bytes',
        targetResult((asItIs - empty) / znodes <= 280),
      ],
      [
        'growth per znode, after a collection',
        `${whole(perZnode)} bytes`,
        '280 bytes',
        targetResult(perZnode <= 280),
      ],
      ['a full collection', `${gcMs.toFixed(0)} ms`, '100 ms', targetResult(gcMs <= 100)],
    ];
  } finally {
    await server.stop();
  }
}

/**
 * Starts both servers one after the other from copies of the same directory.
 * @param {string} directory
 * @param {string} dataDirectory
 */
async function restart(directory, dataDirectory) {
  /** @type {import('./servers.mjs').Target[]} */
  const targets = hasJava() ? ['meerkat', 'java'] : ['meerkat'];
  /** @type {Record<string, number[]>} */
  const timesMs = { java: [], meerkat: [] };
  for (let i = 0; i < restarts; i++) {
    for (const target of targets) {
      const copy = join(directory, `${target}-${i}`);
      // The socket of the directory lock cannot be copied.
      const filter = (/** @type {string} */ path) => !path.includes('meerkat.lock');
      cpSync(dataDirectory, copy, { recursive: true, filter });
      const server = await ServerProcess.start({ target, dataDirectory: copy, heap: '4g' });
      timesMs[target]?.push(server.startMs);
      console.error(`restart of ${target}: ${whole(server.startMs)} ms`);
      await server.stop();
    }
  }
  const ours = median(timesMs.meerkat ?? []);
  const java = median(timesMs.java ?? []);
  return [
    [
      'restart to the first answer, Java',
      Number.isFinite(java) ? `${whole(java)} ms` : '-',
      '',
      '',
    ],
    [
      'restart to the first answer, Meerkat',
      `${whole(ours)} ms`,
      'half of it',
      Number.isFinite(java) ? targetResult(ours <= java / 2) : '-',
    ],
  ];
}

/**
 * Measures reads with a small snapCount, which causes continuous snapshots with few writes.
 * @param {string} dataDirectory
 * @param {import('./run.mjs').BenchSettings} settings
 */
async function readWhileSnapshotting(dataDirectory, { connections, seconds }) {
  const server = await ServerProcess.start({
    target: 'meerkat',
    dataDirectory,
    config: { snapCount: 2000 },
  });
  try {
    const quiet = {
      address: server.address,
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
  } finally {
    await server.stop();
  }
}

/**
 * Runs a garbage collection in the server.
 * @param {ServerProcess} server
 */
async function collect(server) {
  const before = server.output.split('collected ').length;
  server.signal('SIGUSR2');
  while (server.output.split('collected ').length === before) await delay(20);
  await delay(200);
  const text = server.output.split('collected ').at(-1)?.split('\n')[0] ?? '{}';
  const { gcMs } = /** @type {{ gcMs: number }} */ (JSON.parse(text));
  return { gcMs, residentBytes: server.residentBytes() };
}
