// Causes the same faults for Meerkat, its newest release and ZooKeeper, and counts the harm to
// their clients. bench/README.md has the method.
import { join } from 'node:path';
import { choose } from '../shared/choose.mjs';
import { writeBlocks } from '../shared/pages.mjs';
import { Results } from './results.mjs';
import { runTrials } from './runner.mjs';
import { situations } from './situations.mjs';
import { systems } from './systems.mjs';
import { formatResults, formatSummary, formatWorst } from './tables.mjs';

/** @import { BenchSettings } from '../run.mjs' */

const usualSystems = ['meerkat', 'release', 'java'];

/** @param {BenchSettings} settings */
export async function failures(settings) {
  const { rounds, parallel, only, logs } = settings;
  for (const [name, value] of Object.entries({ rounds, parallel })) {
    if (value === undefined || (Number.isInteger(value) && value >= 1)) continue;
    throw new Error(`Cannot measure: --${name} is ${value}, expected a whole number from 1`);
  }
  const rows = choose('--rows', situations, settings.rows);
  const columns = choose('--systems', systems, settings.systems ?? (only ? [only] : usualSystems));
  const results = new Results(settings.results);
  const pairs = rows
    .flatMap((situation) => columns.map((system) => ({ situation, system })))
    .filter(({ situation, system }) => system.hasSessions || !situation.needsSessions);
  const jobs = Array.from({ length: rounds }, (_, index) => index + 1).flatMap((round) =>
    pairs.map(({ situation, system }) => ({
      situation,
      system,
      logPrefix: logs && join(logs, `${situation.name}-${system.name}-round${round}`),
    })),
  );
  await runTrials(jobs, settings, results);
  console.log(`\n${formatResults(results, rows)}`);
  if (rounds > 1) console.log(`\nThe worst of each figure:\n\n${formatWorst(results, rows)}`);
}

/** @param {BenchSettings} settings */
export async function failuresPage(settings) {
  const results = new Results(settings.results);
  for (const system of ['meerkat', 'java']) {
    const missing = situations
      .map(({ name }) => name)
      .filter((row) => results.of(system, row).length === 0);
    if (missing.length === 0) continue;
    const rows = missing.length < situations.length ? ` --rows ${missing.join()}` : '';
    throw new Error(
      `Cannot write the page: ${settings.results} lacks trials. Run npm run bench -- failures --systems ${system}${rows}`,
    );
  }
  writeBlocks('bench/failures/results.md', { failures: formatSummary(results, situations) });
}
