import assert from 'node:assert/strict';
import test from 'node:test';
import { chosenSettings } from '../ensemble/chosen-settings.ts';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';

test("a standalone server's own deletion of a container is no request left by a client", () => {
  // Short runs with a slow disk, until one ends in the middle of a deletion, as one in 100 does.
  const settings = {
    ...chosenSettings({ plain: true, voters: '1' }),
    stormMs: 0,
    diskLatencyMs: 10,
    thinkMs: 500,
    containerCheckMs: 5000,
  };
  for (let seed = 145; seed <= 1000; seed++) {
    const simulation = new EnsembleSimulation(seed, settings);
    simulation.run();
    assert.equal(simulation.history.last.tree.has('/locks'), false);
    if (simulation.trace.lines.some((line) => line.includes('waits for a deletion'))) return;
  }
  assert.fail('no seed has ended during a deletion');
});

test('the same seed produces the same run, bit for bit', () => {
  const [one, two] = [new EnsembleSimulation(7), new EnsembleSimulation(7)];
  assert.deepEqual(one.run(), two.run());
  assert.deepEqual(one.trace.lines, two.trace.lines);
});
