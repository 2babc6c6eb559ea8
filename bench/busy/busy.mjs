// Saturates three healthy members of this clone and of the newest release, and counts the
// connections that clients with the shortest session timeout lose meanwhile.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildRelease, newestRelease } from '../../tests/support/releases.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { openHolders, takeLocks } from '../shared/holders.mjs';
import { meerkatLibrary } from '../shared/libraries.mjs';
import { measure } from '../shared/load.mjs';
import { startEnsemble, withDirectory } from '../shared/servers.mjs';
import { fixed, median, printTable, whole } from '../shared/table.mjs';
import { turnsOf } from '../shared/turns.mjs';

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */

/** Two ticks. */
const sessionTimeoutMs = 4000;
const loads = [
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50 },
  { name: 'setData of 100 KB, 5 pipelined', mix: 'set', depth: 5, bytes: 100_000, keys: 100 },
];

/** @param {BenchSettings} settings */
export async function busy(settings) {
  const { rounds, seconds, connections, logs } = settings;
  const builds = [
    { name: 'meerkat', executable: meerkatPath },
    { name: 'release', executable: (await buildRelease()).at(-1) },
  ];
  if (logs !== undefined) mkdirSync(logs, { recursive: true });
  const rows = [];
  for (const [index, load] of loads.entries()) {
    const series = builds.map((build) => ({
      ...build,
      rates: /** @type {number[]} */ ([]),
      closed: 0,
      failed: 0,
    }));
    for (const { subject, round } of turnsOf(series, 0, rounds)) {
      console.error(`round ${round + 1} of ${rounds}: ${load.name}`);
      const result = await measureBuild(subject.executable, load, settings);
      const logName = `load${index + 1}-${subject.name}-round${round + 1}.log`;
      if (logs !== undefined) writeFileSync(join(logs, logName), result.log);
      subject.rates.push(result.operationsPerSecond);
      subject.closed += result.disconnections;
      subject.failed += result.errors;
    }
    const [own = 0, other = 0] = series.map(({ rates }) => median(rates));
    const figures = series.flatMap(({ rates, closed, failed }) => [median(rates), closed, failed]);
    rows.push([load.name, ...figures.map(whole), fixed(own / other, 2)]);
  }
  printTable(
    `Three members, ${connections} connections, ${rounds} rounds of ${seconds} s: median of ` +
      'operations per second; in all rounds, disconnections of idle clients and failed requests',
    ['', ...['this', newestRelease].flatMap((name) => [name, 'disconnections', 'failed']), 'speed'],
    rows,
  );
}

/**
 * @param {string | undefined} build
 * @param {(typeof loads)[number]} load
 * @param {BenchSettings} settings
 */
function measureBuild(build, load, { data, connections, seconds }) {
  return withDirectory(data, async (directory) => {
    const ensemble = await startEnsemble('meerkat', directory, undefined, { executable: build });
    const address = ensemble.members.map(({ connectString }) => connectString).join();
    /** @type {import('../shared/holders.mjs').Holder[]} */
    let holders = [];
    try {
      const library = meerkatLibrary(address);
      holders = await openHolders('Meerkat', library, sessionTimeoutMs, ensemble.members.length);
      await takeLocks(holders);
      const result = await measure({ ...load, address, connections, seconds, warmUpSeconds: 1 });
      const events = holders.flatMap((holder) => holder.events);
      const disconnections = events.filter(({ type }) => type === 'disconnected').length;
      const log = [JSON.stringify(holders), ...ensemble.members.map((each) => each.log)].join('\n');
      return { ...result, disconnections, log };
    } finally {
      for (const holder of holders) holder.close();
      await ensemble.kill();
    }
  });
}
