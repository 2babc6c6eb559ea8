// The soak's sample of the benchmark. Exits with 1 if Meerkat loses sessions that ZooKeeper keeps.
// Its argument is the folder for the trials and the logs.
import { tmpdir } from 'node:os';
import { groupOf, hadNoQuorumToGoTo, worseGroups } from './comparison.mjs';
import { Results } from './results.mjs';
import { runTrials } from './runner.mjs';
import { situations } from './situations.mjs';
import { systems } from './systems.mjs';

/** @import { Situation } from './scene.mjs' */

const sample = ['leader-dead-forever', 'leader-paused-6', 'follower-isolated-12', 'links-down-6'];
/**
 * A group fails if it is worse in each round. With equal systems, it is worse in at most one round
 * of three, however its sessions depend on each other. So chance fails it at most once in 2,187
 * runs.
 */
const roundsMax = 7;

const folder = process.argv[2];
if (folder === undefined) {
  throw new Error('Cannot run the sample without a folder: use npm run soak failures');
}
const results = new Results(folder);
const both = systems.filter(({ name }) => name === 'meerkat' || name === 'java');
let rows = situations.filter(({ name }) => sample.includes(name));
for (let round = 1; round <= roundsMax && rows.length > 0; round++) {
  const jobs = rows.flatMap((situation) => both.map((system) => ({ situation, system })));
  await runTrials(jobs, { data: tmpdir() }, results);
  rows = rows.filter((row) => alwaysWorseGroups(row).length > 0);
}
for (const row of rows) {
  console.log(`${row.name}: Meerkat lost sessions that ZooKeeper kept, in ${roundsMax} rounds`);
  for (const group of alwaysWorseGroups(row)) console.log(`  ${group}`);
  process.exitCode = 1;
}

/** @param {Situation} row */
function alwaysWorseGroups(row) {
  const references = results.of('java', row.name);
  return results
    .of('meerkat', row.name)
    .map(({ holders }, round) =>
      worseGroups(holders, references[round]?.holders ?? [], (holder) =>
        hadNoQuorumToGoTo(row, holder),
      ).map(groupOf),
    )
    .reduce((earlier, groups) => earlier.filter((group) => groups.includes(group)));
}
