import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { simulateBackups } from './backup/simulate-backups.ts';
import { chosenSettings } from './ensemble/chosen-settings.ts';
import { EnsembleSimulation } from './ensemble/ensemble-simulation.ts';
import type { SeedRuns } from './ensemble/seed-runs.ts';
import { runSeries, type SeedOutcome } from './ensemble/seed-series.ts';
import { summarize } from './ensemble/series-summary.ts';
import { traceTraffic } from './ensemble/traffic-trace.ts';
import { simulateLiveness } from './liveness/liveness-simulation.ts';
import { isOfSubtrees } from './mutants/mutant.ts';
import { mutants } from './mutants/mutants.ts';
import { MutationRun } from './mutants/mutation-run.ts';
import { simulateRecipe, simulateRecipes } from './recipes/simulate-recipes.ts';
import { simulateOptions } from './simulate-options.ts';
import { simulateSubtrees } from './subtree/simulate-subtrees.ts';

// `npm run simulate -- --seed N` runs one ensemble and prints its trace; `--seeds 1000 --from K`
// runs many.
const { values } = parseArgs({ options: simulateOptions });

const usage = `npm run simulate -- --seed N              runs one seed and prints what happens
  --open                                   then shows it in a browser
  --hashes                                 also prints every packet and disk operation
npm run simulate -- --seeds 1000 --from K  runs many, with a line for each that fails and a summary
  --jobs N                                 so many seeds at a time; as many as there are cores by default
  --hashes                                 prints only a hash for each seed, to compare two builds
  --recipes                                processes that use recipes, each seed one of them
  --recipe NAME                            all seeds this one
  --backup                                 with archivers and their store
  --subtree                                restore --path and undo, beside other clients
  --liveness                               permanent faults outside of a healthy quorum, which has to serve in time
  --until-failure                          ends with the first that fails
  --voters N                               so many voting members; 1 is a server that is alone
  --spares N                               members that may be added; 0 where the members never change
  --plain                                  three voters and three clients with the usual settings
  --linearizable                           every seed with linearizable reads
  --keeper                                 every seed with the operations of ClickHouse Keeper
  --fault NAME                             with a deliberate fault of packages/simulator/src/mutants/`;

const overrides = chosenSettings(values);
const jobs = Number(values.jobs ?? availableParallelism());
const isTraced = values.seed !== undefined;
const runs: SeedRuns = {
  from: Number(values.seed ?? values.from),
  count: isTraced ? 1 : Number(values.seeds),
  untilFailure: values['until-failure'],
  isTraced,
  print: console.log,
};

if (values.help) console.log(usage);
else if (values.fault !== undefined) process.exitCode = runWithFault(values.fault);
else if (!(await simulate())) process.exitCode = 1;

function runWithFault(name: string): number {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) {
    console.error(
      `Cannot simulate: --fault is ${name}, expected a name from packages/simulator/src/mutants/`,
    );
    return 2;
  }
  const subtree = values.subtree || isOfSubtrees(mutant);
  const backup = values.backup || (mutant.file.startsWith('archive/') && !subtree);
  const liveness = values.liveness || mutant.isOfLiveness;
  const options = { recipe: mutant.recipe, ...values, backup, subtree, liveness, fault: undefined };
  const args = Object.entries(options).flatMap(([key, value]) => {
    if (typeof value === 'string') return `--${key}=${value}`;
    return value === true ? `--${key}` : [];
  });
  return MutationRun.simulate(mutant, args);
}

/** Returns whether all seeds have passed. */
async function simulate(): Promise<boolean> {
  const { recipe } = values;
  if (
    values.hashes &&
    (values.subtree || values.backup || values.liveness || values.recipes || recipe !== undefined)
  ) {
    console.error(
      'Cannot simulate: --hashes is only for ensembles, without recipes, backups, subtrees or --liveness',
    );
    return false;
  }
  if (values.liveness) return (await simulateLiveness(runs, overrides)) === 0;
  if (values.subtree) return (await simulateSubtrees(runs)).failed === 0;
  if (values.backup) return (await simulateBackups(runs, overrides)) === 0;
  if (values.recipes || recipe !== undefined) {
    if (isTraced) return simulateRecipe(runs.from, recipe, runs.print);
    return (await simulateRecipes(runs, recipe)) === 0;
  }
  if (isTraced) return runOne(runs.from);
  return values.hashes ? printHashes(runs.from, runs.count) : runMany(runs.from, runs.count);
}

function runOne(seed: number): boolean {
  const simulation = new EnsembleSimulation(seed, overrides);
  if (values.hashes) traceTraffic(simulation);
  simulation.trace.follow(console.log);
  try {
    const report = simulation.run();
    const faults = [...report.faults].map(([kind, count]) => `${count} ${kind}`).join(', ');
    console.log(
      `seed ${seed} keeps all promises: ${report.transactions} transactions, ${report.replies} replies, ` +
        `${report.events} watch events, ${report.epochs} epochs, healed after ${report.healedAfterMs} ms; ` +
        `faults: ${faults}; hash ${report.hash}`,
    );
    return true;
  } catch (error) {
    console.log(`seed ${seed} fails: ${error instanceof Error ? error.stack : String(error)}`);
    console.log(`hash ${simulation.trace.hash}`);
    return false;
  }
}

async function runMany(from: number, count: number): Promise<boolean> {
  const beganMs = performance.now();
  const secondsPassed = (): number => (performance.now() - beganMs) / 1000;
  const untilFailure = values['until-failure'];
  let failed = 0;
  const onDone = ({ seed, failure }: SeedOutcome, done: number): void => {
    if (failure !== undefined) {
      failed += 1;
      console.log(`seed ${seed} fails: ${failure.message}`);
    }
    progress(done, count, failed, secondsPassed());
  };
  const outcomes = await runSeries({ from, count, overrides, jobs, untilFailure, onDone });
  for (const line of summarize(outcomes)) console.log(line);
  const simulatedMs = outcomes.reduce((sum, { report }) => sum + (report?.simulatedMs ?? 0), 0);
  const seconds = secondsPassed();
  const ratio = (simulatedMs / 1000 / seconds).toFixed(0);
  console.log(`${ratio} x real time: ${seconds.toFixed(0)} s, jobs: ${jobs}`);
  return failed === 0;
}

/** Prints `seed hash` for each seed, in their order. Progress goes to the standard error. */
async function printHashes(from: number, count: number): Promise<boolean> {
  const beganMs = performance.now();
  let failed = 0;
  const onDone = ({ failure }: SeedOutcome, done: number): void => {
    if (failure !== undefined) failed += 1;
    progress(done, count, failed, (performance.now() - beganMs) / 1000);
  };
  const outcomes = await runSeries({ from, count, overrides, jobs, tracesTraffic: true, onDone });
  for (const { seed, report, failure } of outcomes) {
    console.log(`${seed} ${failure === undefined ? report.hash : `${failure.hash} fails`}`);
  }
  return failed === 0;
}

function progress(done: number, count: number, failed: number, seconds: number): void {
  if (!process.stderr.isTTY && done % 100 !== 0) return;
  const end = process.stderr.isTTY ? '\r' : '\n';
  process.stderr.write(
    `${done} of ${count} seeds, ${failed} failed, ${seconds.toFixed(0)} s${end}`,
  );
}
