import assert from 'node:assert/strict';
import test from 'node:test';
import { forEachSeed } from '../testing/seed-range.ts';
import { type ElectionReport, ElectionSimulation } from './election-simulation.ts';

function run(seed: number): ElectionReport {
  const simulation = new ElectionSimulation(seed);
  try {
    return simulation.run();
  } catch (error) {
    const lines = simulation.trace.slice(-60).join('\n');
    throw new Error(`seed ${seed}: ${String(error)}\n${lines}`, { cause: error });
  }
}

test('ensembles keep the rules of elections and find a leader after the faults', (t) => {
  const healedMs: number[] = [];
  let elections = 0;
  const seeds = forEachSeed('ELECTION_SEEDS', 500, (seed) => {
    const report = run(seed);
    healedMs.push(report.healedAfterMs);
    elections += report.elections;
  });
  healedMs.sort((a, b) => a - b);
  t.diagnostic(
    `${seeds} seeds, ${elections} decisions; healed after ${healedMs[seeds >> 1]} ms, at most ${healedMs.at(-1)}`,
  );
  assert.ok(elections > seeds);
});

test('the same seed produces the same run', () => {
  const [one, two] = [new ElectionSimulation(7), new ElectionSimulation(7)];
  assert.deepEqual(one.run(), two.run());
  assert.deepEqual(one.trace, two.trace);
});
