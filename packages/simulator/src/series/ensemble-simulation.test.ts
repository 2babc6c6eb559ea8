import assert from 'node:assert/strict';
import test from 'node:test';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';
import { runSeries, type SeedOutcome } from '../ensemble/seed-series.ts';
import { summarize } from '../ensemble/series-summary.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first, last } = seedRange('ENSEMBLE_SEEDS', 100);
const operatorSteps = [
  'its first files',
  'run as a standalone server',
  'a run of 0.3.0',
  'another list',
  'an accepted loss',
];

test(`ensembles keep every guarantee under faults, and serve after them: seeds ${first} to ${last}`, async (t) => {
  const outcomes = await runSeries({ from: first, count: last - first + 1 });
  for (const line of summarize(outcomes)) t.diagnostic(line);
  assertKept(outcomes);
  assert.ok(outcomes.length > 0);
  for (const { seed, report } of outcomes) assert.ok((report?.transactions ?? 0) > 0, `${seed}`);
  if (outcomes.length < 100) return;
  const drawn = new Set(outcomes.flatMap(({ report }) => [...(report?.faults.keys() ?? [])]));
  for (const step of operatorSteps) assert.ok(drawn.has(step), `no seed has drawn ${step}`);
});

test('a standalone server keeps every guarantee under faults', async () => {
  const count = Math.max(5, Math.ceil((last - first + 1) / 10));
  assertKept(await runSeries({ from: first, count, overrides: { voters: 1, observers: 0 } }));
});

test("a standalone server's own deletion of a container is no request left by a client", () => {
  const simulation = new EnsembleSimulation(283031, { voters: 1, observers: 0 });
  simulation.run();
  assert.equal(simulation.history.last.tree.has('/locks'), false);
});

/** Lists the failed seeds, with the end of the trace for the first few. */
function assertKept(outcomes: readonly SeedOutcome[]): void {
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  const told = failed.slice(0, failuresTold).map(({ seed, failure }) => {
    return `seed ${seed}: ${failure?.message}\n${failure?.tail.join('\n')}`;
  });
  const seeds = failed.map(({ seed }) => seed).join(' ');
  assert.equal(failed.length, 0, `${failed.length} seeds fail: ${seeds}\n${told.join('\n\n')}`);
}

/** Each comes with the end of its trace. */
const failuresTold = 3;

test('the same seed produces the same run, bit for bit', () => {
  const [one, two] = [new EnsembleSimulation(7), new EnsembleSimulation(7)];
  assert.deepEqual(one.run(), two.run());
  assert.deepEqual(one.trace.lines, two.trace.lines);
});
