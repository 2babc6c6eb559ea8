/** The series of `npm run simulate`. They are in one file, so that they share their threads. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seedRange } from '../testing/seed-range.ts';
import type { SimulationOptions } from './seed-job.ts';
import { runSeries, type SeedRange } from './seed-series.ts';
import { summarize, totalOf } from './series-summary.ts';

const operatorSteps = [
  'its first files',
  'run as a standalone server',
  'a run of 0.3.0',
  'another list',
  'an accepted loss',
];

/** Each comes with the end of its trace. */
const failuresTold = 3;

test('ensembles keep every guarantee under faults, and serve after them', async (t) => {
  const range = seedRange('ENSEMBLE_SEEDS', 100);
  const outcomes = await assertPasses(t, { kind: 'ensemble' }, range);
  for (const { seed, report } of outcomes) assert.ok(report?.counts.transactions, `${seed}`);
  // A few hundred new seeds can miss a rare step by chance.
  if (outcomes.length < (range.from === 1 ? 100 : 500)) return;
  const { faults } = totalOf(outcomes);
  for (const step of operatorSteps) assert.ok(step in faults, `no seed has drawn ${step}`);
});

test('a standalone server keeps every guarantee under faults', async (t) => {
  const overrides = { voters: 1, observers: 0 };
  await assertPasses(t, { kind: 'ensemble', overrides }, seedRange('STANDALONE_SEEDS', 10));
});

test('a healthy quorum takes writes in time beside permanent faults', async (t) => {
  await assertPasses(t, { kind: 'liveness' }, seedRange('LIVENESS_SEEDS', 30));
});

test('a single fault does no needless harm', async (t) => {
  await assertPasses(t, { kind: 'harm' }, seedRange('HARM_SEEDS', 320));
});

test('a crowd and late timers do no needless harm, and extend no lease', async (t) => {
  await assertPasses(t, { kind: 'crowd' }, seedRange('CROWD_SEEDS', 80));
});

test('the wait for a handshake costs no session, and a dead client gets no needless grace', async (t) => {
  await assertPasses(t, { kind: 'handshakes' }, seedRange('HANDSHAKE_SEEDS', 30));
});

test('files that are lost beside running servers cost no write', async (t) => {
  await assertPasses(t, { kind: 'files' }, seedRange('FILE_LOSS_SEEDS', 40));
});

test('backups keep their guarantees under faults', async (t) => {
  await assertPasses(t, { kind: 'backup' }, seedRange('BACKUP_SEEDS', 20));
});

test('changes of subtrees keep their guarantees beside other writers', async (t) => {
  const outcomes = await assertPasses(t, { kind: 'subtree' }, seedRange('SUBTREE_SEEDS', 10));
  if (outcomes.length < 10) return;
  for (const ending of ['written at once', 'written in parts', 'resumed', 'rolled back'])
    assert.ok(`plans ${ending}` in totalOf(outcomes).counts, `a plan is ${ending}`);
  // Ten seeds can miss the end of the rarer kinds.
  const rare = outcomes.length < 50 ? [] : ['of delete', 'of copy', 'of move', 'stopped halfway'];
  for (const kind of ['of deleteall', 'of import', ...rare])
    assert.ok(`series ${kind}` in totalOf(outcomes).counts, `there is a series ${kind}`);
});

test('recipes keep their guarantees under faults', async (t) => {
  await assertPasses(t, { kind: 'recipes' }, seedRange('RECIPE_SIMULATION_SEEDS', 100));
});

test('a series stops after its time, and without a gap in its seeds', async () => {
  const series = { from: 3, count: Infinity, secondsMax: 0.01, jobs: 2 };
  const outcomes = await runSeries({ kind: 'recipes', recipe: 'counter' }, series);
  assert.equal(outcomes[0]?.seed, 3);
  assert.equal(outcomes.at(-1)?.seed, 2 + outcomes.length);
});

test('a seed that ends its thread fails, and the series goes on unless it is to stop', async () => {
  const options = { kind: 'recipes', recipe: 'soup' } as const;
  const all = await runSeries(options, { from: 1, count: 2, jobs: 1 });
  assert.equal(summarize(all)[1], '2 x Cannot simulate a recipe: 1 2');
  const first = await runSeries(options, { from: 1, count: 9, jobs: 2, untilFailure: true });
  assert.equal(summarize(first)[1], '1 x Cannot simulate a recipe: 1');
});

async function assertPasses(t: TestContext, options: SimulationOptions, range: SeedRange) {
  const outcomes = await runSeries(options, range);
  t.diagnostic(`from seed ${range.from}: ${summarize(outcomes).join('\n')}`);
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  const told = failed.slice(0, failuresTold).map(({ seed, failure }) => {
    return `seed ${seed}: ${failure?.message}\n${failure?.tail.join('\n')}`;
  });
  const seeds = failed.map(({ seed }) => seed).join(' ');
  assert.equal(failed.length, 0, `${failed.length} seeds fail: ${seeds}\n${told.join('\n\n')}`);
  return outcomes;
}
