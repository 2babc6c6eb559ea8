// Thousands of sessions on Meerkat and ZooKeeper in turns, under load and after faults.
// bench/README.md has the method.
import { readFileSync } from 'node:fs';
import { systems } from '../failures/systems.mjs';
import { choose } from '../shared/choose.mjs';
import { withDirectory } from '../shared/servers.mjs';
import { writePages } from './page.mjs';
import { idleRow, idleStopRow, rows } from './rows.mjs';
import { crowdRules } from './rules.mjs';
import { runJob } from './runner.mjs';
import { buildTools } from './stage.mjs';
import { formatResults, titleOf } from './tables.mjs';

/** @import { BenchSettings } from '../run.mjs' */
/** @import { Row } from './rows.mjs' */
/** @import { Configuration } from './stage.mjs' */

/** @typedef {{ configuration: Configuration, rows: readonly Row[] }} Plan */

export const crowdScenarios = { crowd, 'crowd-idle': crowdIdle, 'crowd-rules': crowdRules };

/** @type {Configuration['timeoutsMs']} */
export const usualTimeoutsMs = [10_000, 18_000];
/** The least that a member is supported with. */
export const usualCores = 0.5;
const largestTlsCrowd = 20_000;
const candidates = systems.filter(({ hasSessions }) => hasSessions);
/** For files, other members, lock holders, and the uneven spread of the sessions that move. */
const spareDescriptors = 1000;

/** @param {BenchSettings} settings */
async function crowd(settings) {
  const { sizes = [1000, 10_000], transports = ['plain', 'tls'] } = settings;
  const { limits = [0, usualCores] } = settings;
  const chosen = choose('--rows', rows, settings.rows);
  const configurations = configurationsOf(sizes, transports, limits, usualTimeoutsMs);
  if (settings.sizes === undefined && transports.includes('tls') && fits(largestTlsCrowd, 2))
    configurations.push(...configurationsOf([largestTlsCrowd], ['tls'], limits, usualTimeoutsMs));
  const plans = configurations.map((configuration) => ({ configuration, rows: chosen }));
  await run(plans, settings, 'crowd');
}

/** @param {BenchSettings} settings */
async function crowdIdle(settings) {
  const { sizes = [50_000], transports = ['plain'], limits = [0] } = settings;
  const plans = configurationsOf(sizes, transports, limits, [30_000, 30_000]).flatMap((three) =>
    fits(three.sessions, 2)
      ? [{ configuration: three, rows: [idleRow, idleStopRow] }]
      : [
          { configuration: three, rows: [idleRow] },
          { configuration: { ...three, members: 5 }, rows: [idleStopRow] },
        ],
  );
  await run(plans, { ...settings, warmUpSeconds: 0 }, 'crowd-idle');
}

/**
 * @param {number[]} sizes
 * @param {string[]} transports
 * @param {number[]} limits
 * @param {Configuration['timeoutsMs']} timeoutsMs
 * @returns {Configuration[]}
 */
function configurationsOf(sizes, transports, limits, timeoutsMs) {
  if (!sizes.every((size) => Number.isInteger(size) && size >= 3)) {
    throw new Error(`Cannot measure: --sizes is ${sizes.join()}, expected whole numbers from 3`);
  }
  if (!limits.every((cores) => cores >= 0)) {
    throw new Error(`Cannot measure: --limits is ${limits.join()}, expected cores, or 0 for none`);
  }
  const chosen = choose('--transports', [{ name: 'plain' }, { name: 'tls' }], transports);
  return sizes.flatMap((sessions) =>
    chosen.flatMap(({ name }) =>
      limits.map((cores) => ({ members: 3, sessions, timeoutsMs, hasTls: name === 'tls', cores })),
    ),
  );
}

/**
 * Whether so many members have descriptors for all sessions.
 * @param {number} sessions
 * @param {number} members
 */
function fits(sessions, members) {
  const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
  return sessions / members + spareDescriptors <= Number(limit ?? Number.POSITIVE_INFINITY);
}

/**
 * @param {Plan[]} plans
 * @param {BenchSettings} settings
 * @param {'crowd' | 'crowd-idle'} scenario
 */
async function run(plans, settings, scenario) {
  const names = settings.systems ?? (settings.only ? [settings.only] : ['meerkat', 'java']);
  const chosen = choose('--systems', candidates, names);
  for (const { configuration, rows: own } of plans) {
    const { sessions, members } = configuration;
    if (fits(sessions, own.every((row) => row === idleRow) ? members : members - 1)) continue;
    throw new Error(`Cannot measure ${sessions} sessions: raise the limit of ulimit -n`);
  }
  for (const system of chosen) await system.version();
  /** @type {import('./runner.mjs').Result[]} */
  const results = [];
  await withDirectory(settings.data, async (directory) => {
    const tools = await buildTools(directory);
    for (const plan of plans) {
      for (const { name } of chosen) {
        try {
          results.push(await runJob({ ...plan, system: name }, tools, settings));
        } catch (error) {
          // One ensemble that does not recover must not cost the other figures.
          console.error(`${titleOf(plan.configuration)}: ${name} has failed:`, error);
          process.exitCode = 1;
        }
      }
    }
  });
  console.log(`\n${formatResults(results, candidates, scenario)}`);
  if (scenario === 'crowd-idle') return;
  if (settings.systems !== undefined || settings.only || settings.rows !== undefined) return;
  writePages(results, `npm run bench -- ${process.argv.slice(2).join(' ')}`);
}
