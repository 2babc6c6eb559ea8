// Measures what the audit log costs in pipelined write throughput.
import { join } from 'node:path';
import { measure } from './load.mjs';
import { ServerProcess, withDirectory } from './servers.mjs';
import { fixed, median, printTable, targetResult, whole } from './table.mjs';

const lossPercentMax = 3;

/** With `pause`, an audit log that does not keep up cannot look fast by dropping events. */
const audited = { 'audit.enable': 'true', 'audit.overflow': 'pause', 'audit.maxFiles': 3 };

/** The second server without an audit log shows the noise of the measurement. */
const variants = [
  { name: 'none', config: {} },
  { name: "ZooKeeper's format", config: audited },
  { name: 'JSON', config: { ...audited, 'audit.format': 'json' } },
  { name: 'none (control)', config: {} },
];

/** @typedef {{ perSecond: number, engineNs: number, allNs: number }} Round */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function audit(settings) {
  const results = variants.map((variant) => ({ ...variant, rounds: /** @type {Round[]} */ ([]) }));
  for (let round = 0; round < settings.rounds; round++) {
    for (const { name, config, rounds } of round % 2 === 0 ? results : [...results].reverse()) {
      const result = await measureRound(config, settings);
      console.error(`round ${round + 1}, ${name}: ${whole(result.perSecond)}/s`);
      rounds.push(result);
    }
  }
  const base = median(results[0]?.rounds.map(({ perSecond }) => perSecond) ?? []);
  printTable(
    `setData with an audit log: ${settings.connections} connections, 50 pipelined, median of ${settings.rounds} rounds of ${settings.seconds} s`,
    [
      'audit log',
      'per second',
      'loss',
      `under ${lossPercentMax} %`,
      'ns per write, main thread',
      'other threads',
    ],
    results.map(({ name, config, rounds }) => {
      const perSecond = median(rounds.map((round) => round.perSecond));
      const loss = 100 * (1 - perSecond / base);
      return [
        name,
        whole(perSecond),
        `${fixed(loss, 1)} %`,
        'audit.enable' in config ? targetResult(loss < lossPercentMax) : '',
        whole(median(rounds.map(({ engineNs }) => engineNs))),
        whole(median(rounds.map(({ engineNs, allNs }) => allNs - engineNs))),
      ];
    }),
  );
}

/**
 * @param {Record<string, string | number>} config
 * @param {import('./run.mjs').BenchSettings} settings
 * @returns {Promise<Round>}
 */
function measureRound(config, { data, connections, seconds, warmUpSeconds, generator }) {
  return withDirectory(data, async (directory) => {
    const dataDirectory = join(directory, 'data');
    const server = await ServerProcess.start({ target: 'meerkat', dataDirectory, config });
    const load = { address: server.address, mix: 'set', depth: 50, connections, warmUpSeconds: 0 };
    const sample = async () => ({
      requests: await server.monitored('zk_packets_received'),
      engineMs: server.cpuMs('main thread'),
      allMs: server.cpuMs(),
    });
    try {
      await measure({ ...load, seconds: warmUpSeconds }, generator);
      const before = await sample();
      const { operationsPerSecond, errors } = await measure({ ...load, seconds }, generator);
      if (errors > 0) throw new Error(`Cannot measure: ${errors} requests have failed`);
      const after = await sample();
      const millions = (after.requests - before.requests) / 1e6;
      return {
        perSecond: operationsPerSecond,
        engineNs: (after.engineMs - before.engineMs) / millions,
        allNs: (after.allMs - before.allMs) / millions,
      };
    } finally {
      await server.stop();
    }
  });
}
