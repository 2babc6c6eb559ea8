import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { SimulationOptions } from '../series/seed-job.ts';
import { type BranchRecord, linesMaxOf, sumByFolder } from './branch-record.ts';
import { findUnexecuted } from './engine-coverage.ts';

// `npm run simulate:branches` lists the engine's code that no seed executes.
const recordedSeeds = 100;
/** The flag of `npm run simulate`, the share of the seeds, and the options of each series. */
const series: readonly [string, number, SimulationOptions][] = [
  ['', 1, { kind: 'ensemble' }],
  ['--voters 1', 0.1, { kind: 'ensemble', overrides: { voters: 1, observers: 0 } }],
  ['--liveness', 0.5, { kind: 'liveness' }],
  ['--harm', 0.5, { kind: 'harm' }],
  ['--crowd', 0.5, { kind: 'crowd' }],
  ['--handshakes', 0.2, { kind: 'handshakes' }],
  ['--files', 1, { kind: 'files' }],
  ['--backup', 0.1, { kind: 'backup' }],
  ['--subtree', 0.1, { kind: 'subtree' }],
  ['--recipes', 0.3, { kind: 'recipes' }],
];
const recordUrl = new URL('./unexecuted.json', import.meta.url);
const usage = `npm run simulate:branches [part of a path ...]  lists the engine's code that no seed executes
  --seeds N   seeds 1 to N; with the default of ${recordedSeeds}, fails if a folder has more than its record
  --record    writes the numbers to packages/simulator/src/branches/unexecuted.json, if their sum has not risen`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: `${recordedSeeds}` },
    record: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const seeds = Number(values.seeds);

if (values.help) console.log(usage);
else if (!Number.isInteger(seeds) || seeds < 1) {
  fail(`Cannot simulate: --seeds is ${values.seeds}, expected a positive integer`);
} else if (values.record && seeds !== recordedSeeds) {
  fail(`Cannot record: --seeds is ${seeds}, expected ${recordedSeeds}`);
} else await report();

async function report(): Promise<void> {
  const files = await findUnexecuted(runSeeds);
  for (const [file, places] of files) {
    if (positionals.length > 0 && !positionals.some((part) => file.includes(part))) continue;
    for (const { firstLine, lastLine, code } of places) {
      const lines = firstLine === lastLine ? firstLine : `${firstLine}-${lastLine}`;
      console.log(`packages/engine/src/${file}:${lines}  ${code}`);
    }
  }
  const record = JSON.parse(readFileSync(recordUrl, 'utf8')) as BranchRecord;
  const sums = [...sumByFolder(files)];
  console.log(`\nNot executed by seeds 1 to ${seeds}:`);
  for (const [folder, { places, lines }] of sums) {
    console.log(`${folder}: ${places} places in ${lines} lines. ${record[folder]?.reason ?? ''}`);
  }
  const total = totalLines(sums.map(([, sum]) => sum));
  const recorded = totalLines(Object.values(record));
  console.log(`All folders: ${total} lines, and ${recorded} in the record.`);
  if (values.record) {
    if (total > recorded)
      return fail('Cannot record: the sum may only fall. Extend the simulation, or delete code.');
    const rows = sums.map(([folder, { lines }]) => [
      folder,
      { reason: '', ...record[folder], lines },
    ]);
    return writeFileSync(recordUrl, `${JSON.stringify(Object.fromEntries(rows), null, 2)}\n`);
  }
  for (const [folder, { lines }] of seeds === recordedSeeds ? sums : []) {
    const linesMax = linesMaxOf(record, folder);
    if (lines <= linesMax) continue;
    fail(
      `No seed executes ${lines} lines in ${folder}, expected at most ${linesMax}. Extend the ` +
        'simulation. If the sum of all folders has not risen, --record accepts the new numbers.',
    );
  }
}

/** Runs each series. The engine is imported only now, when V8 counts. */
async function runSeeds(): Promise<void> {
  const { createSimulation } = await import('../series/simulations.ts');
  for (const [flag, share, options] of series) {
    for (let seed = 1; seed <= Math.ceil(seeds * share); seed++) {
      try {
        await createSimulation({ seed, options }).run();
      } catch (error) {
        fail(`seed ${seed}${flag && ` with ${flag}`} fails: ${String(error)}`);
      }
    }
  }
}

function totalLines(folders: readonly { readonly lines: number }[]): number {
  return folders.reduce((sum, { lines }) => sum + lines, 0);
}

function fail(message: string): void {
  console.error(message);
  process.exitCode = 1;
}
