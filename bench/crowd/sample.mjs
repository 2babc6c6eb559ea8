// The soak's sample of the benchmark. Exits with 1 if Meerkat has an election without a fault of
// its leader, gives a lock two holders, or loses sessions that ZooKeeper keeps.
// Its argument is the folder for the figures and the logs.
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withDirectory } from '../shared/servers.mjs';
import { usualCores, usualTimeoutsMs } from './crowd.mjs';
import { rows } from './rows.mjs';
import { runJob } from './runner.mjs';
import { buildTools } from './stage.mjs';

/** @import { Figures } from './rows.mjs' */

const configuration = {
  members: 3,
  sessions: 6000,
  timeoutsMs: usualTimeoutsMs,
  hasTls: false,
  cores: usualCores,
};
const sample = ['reads', 'large', 'list', 'follower', 'leader'];
/** A session can be lost by chance, so a loss has to come in each round. */
const roundsMax = 4;

const folder = process.argv[2];
if (folder === undefined) {
  throw new Error('Cannot run the sample without a folder: use npm run soak crowd');
}
const faults = await withDirectory(tmpdir(), async (directory) =>
  findFaults(await buildTools(directory), folder),
);
for (const fault of faults) console.log(fault);
if (faults.length > 0) process.exitCode = 1;

/**
 * @param {import('./stage.mjs').Tools} tools
 * @param {string} parent of the results
 */
async function findFaults(tools, parent) {
  let names = sample;
  for (let round = 1; round <= roundsMax; round++) {
    const results = join(parent, `round-${round}`);
    const settings = { data: tmpdir(), results, seconds: 8, warmUpSeconds: 20 };
    const measure = async (/** @type {string} */ system) => {
      const chosen = rows.filter(({ name }) => names.includes(name));
      return (await runJob({ system, configuration, rows: chosen }, tools, settings)).rows;
    };
    const own = await measure('meerkat');
    const certain = Object.entries(own).flatMap(([name, figures]) => violationsOf(name, figures));
    if (certain.length > 0) return certain;
    names = names.filter((name) => lossesOf(own[name]) > 0);
    if (names.length === 0) return [];
    const java = await measure('java');
    names = names.filter((name) => lossesOf(own[name]) > lossesOf(java[name]));
    if (names.length === 0) return [];
  }
  return names.map((name) => `${name}: more sessions lost than on ZooKeeper, ${roundsMax} times`);
}

/**
 * @param {string} name of the row
 * @param {Figures} figures
 */
function violationsOf(name, { elections, twoHoldersMs, crashes }) {
  return [
    name !== 'leader' && elections > 0 && `${name}: ${elections} elections under load alone`,
    twoHoldersMs > 0 && `${name}: a lock had two holders for ${twoHoldersMs} ms`,
    crashes > 0 && `${name}: ${crashes} members have ended by themselves`,
  ].filter((text) => text !== false);
}

/** @param {Figures | undefined} figures */
function lossesOf(figures) {
  return figures === undefined ? 0 : figures.lost + figures.lostHolderTimeoutsMs.length;
}
