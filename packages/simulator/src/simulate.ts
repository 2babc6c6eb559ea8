import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { errorText } from '@meerkat/protocol';
import { withheldBy } from './allowances/withheld.ts';
import { chosenSettings } from './ensemble/chosen-settings.ts';
import { simulationOf } from './mutants/mutant.ts';
import { mutantNamed } from './mutants/mutants.ts';
import { simulateWithFault } from './mutants/mutation-run.ts';
import { factoryOf, scenarioOf } from './recipes/recipe-scenarios.ts';
import type { SeedOutcome, SimulationOptions } from './series/seed-job.ts';
import { runSeries, wholeNumber } from './series/seed-series.ts';
import { describeReport, summarize } from './series/series-summary.ts';
import { createSimulation } from './series/simulations.ts';
import { simulateOptions } from './simulate-options.ts';

// `npm run simulate -- --seed N` runs one ensemble and prints its trace; `--seeds 1000 --from K`
// runs many.
const { values } = parseArgs({ options: simulateOptions });

const usage = `npm run simulate -- --seed N              runs one seed and prints what happens
  --open                                   then shows it in a browser
  --hashes                                 also prints every packet and disk operation
npm run simulate -- --seeds 1000 --from K  runs many, with a line for each that fails and a summary
  --seconds N                              begins no seed after this time; without --seeds, runs that long
  --jobs N                                 so many seeds at a time; as many as there are cores by default
  --hashes                                 prints only a hash for each seed, to compare two builds
  --recipes                                processes that use recipes, each seed one of them
  --recipe NAME                            all seeds this one
  --backup                                 with archivers and their store
  --subtree                                delete, copy, move, import and undo, beside other clients
  --liveness                               permanent faults outside of a healthy quorum, which has to serve in time
  --harm                                   one fault, which may cost no session, election or time needlessly
  --crowd                                  the same for more input than a member can handle, and for late timers
  --handshakes                             hundreds of clients that return through handshakes which take time
  --files                                  files that another program takes from running and stopped servers
  --strict                                 without the allowances for known faults
  --without ID,ID                          without these allowances of packages/simulator/src/allowances/
  --until-failure                          ends with the first that fails
  --voters N                               so many voting members; 1 is a server that is alone
  --spares N                               members that may be added; 0 where the members never change
  --plain                                  three voters and three clients with the usual settings
  --early-commits                          every seed with early commits
  --linearizable                           every seed with linearizable reads
  --keeper                                 every seed with the operations of ClickHouse Keeper
  --fault NAME                             with a deliberate fault of packages/simulator/src/mutants/`;

try {
  if (values.help) console.log(usage);
  else if (values.fault !== undefined) process.exitCode = runWithFault(values.fault);
  else if (values.seed === undefined) process.exitCode = await runMany(chosenSimulation());
  else process.exitCode = await runOne(chosenSimulation(), wholeNumber('seed', values.seed, 0));
} catch (error) {
  console.error(errorText(error));
  process.exitCode = 2;
}

function runWithFault(name: string): number {
  const mutant = mutantNamed(name, '--fault');
  const { kind, recipe } = simulationOf(mutant);
  const options = { recipe, ...values, [kind]: kind !== 'ensemble', fault: undefined };
  const args = Object.entries({ ...options, ...mutant.choices }).flatMap(([key, value]) => {
    if (typeof value === 'string') return `--${key}=${value}`;
    return value === true ? `--${key}` : [];
  });
  return simulateWithFault(mutant, args);
}

function chosenSimulation(): SimulationOptions {
  const { recipe, hashes } = values;
  const flags = [
    'liveness',
    'harm',
    'crowd',
    'handshakes',
    'subtree',
    'backup',
    'files',
    'recipes',
  ] as const;
  const flag = flags.find((name) => values[name]);
  const kind = flag ?? (recipe === undefined ? 'ensemble' : 'recipes');
  // Refuses an unknown name once, instead of in each seed.
  if (recipe !== undefined) factoryOf(recipe);
  if (hashes && kind !== 'ensemble') {
    throw new Error(
      'Cannot simulate: --hashes is only for ensembles, without recipes, backups, subtrees, --files, --liveness, --harm, --crowd or --handshakes',
    );
  }
  const withheld = withheldBy(values);
  return { kind, recipe, overrides: chosenSettings(values), tracesTraffic: hashes, withheld };
}

/** Prints the trace of a seed. Returns the exit code. */
async function runOne(options: SimulationOptions, seed: number): Promise<number> {
  const simulation = createSimulation({ options, seed });
  if (options.kind === 'recipes') console.log(`recipe ${options.recipe ?? scenarioOf(seed)}`);
  simulation.trace.follow(console.log);
  try {
    const report = describeReport(await simulation.run());
    for (const [id, count] of Object.entries(simulation.allowances.counts))
      console.log(`allowance ${id}: ${count} x`);
    console.log(`seed ${seed} keeps all promises: ${report}; hash ${simulation.trace.hash}`);
    return 0;
  } catch (error) {
    console.log(`seed ${seed} fails: ${error instanceof Error ? error.stack : String(error)}`);
    console.log(`hash ${simulation.trace.hash}`);
    return 1;
  }
}

/** Prints the failures and a summary, or the hashes. Returns the exit code. */
async function runMany(options: SimulationOptions): Promise<number> {
  const { seeds, seconds, hashes } = values;
  const defaultCount = seconds === undefined ? 100 : Infinity;
  const series = {
    from: wholeNumber('from', values.from, 0),
    count: seeds === undefined ? defaultCount : wholeNumber('seeds', seeds),
    secondsMax: seconds === undefined ? Infinity : wholeNumber('seconds', seconds),
    jobs: wholeNumber('jobs', values.jobs ?? `${availableParallelism()}`),
    untilFailure: values['until-failure'],
  };
  const elapsed = (): string => `${process.uptime().toFixed(0)} s`;
  let failed = 0;
  const onDone = ({ seed, failure }: SeedOutcome, done: number): void => {
    if (failure !== undefined) failed += 1;
    const recipe = options.kind === 'recipes' ? ` (${options.recipe ?? scenarioOf(seed)})` : '';
    if (failure !== undefined && !hashes)
      console.log(`seed ${seed}${recipe} fails: ${failure.message}`);
    const progress = `${done} seeds, ${failed} failed, ${elapsed()}`;
    if (process.stderr.isTTY) process.stderr.write(`${progress}\r`);
    else if (done % 100 === 0) console.error(progress);
  };
  const outcomes = await runSeries(options, { ...series, onDone });
  const lines = hashes
    ? outcomes.map(({ seed, hash, failure }) => `${seed} ${hash}${failure ? ' fails' : ''}`)
    : [...summarize(outcomes), `${elapsed()}, jobs: ${series.jobs}`];
  console.log(lines.join('\n'));
  return failed === 0 ? 0 : 1;
}
