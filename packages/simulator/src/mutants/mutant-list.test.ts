import assert from 'node:assert/strict';
import test from 'node:test';
import { documentedFaults } from './documented-faults.ts';
import { mutants } from './mutants.ts';
import { MutationRun } from './mutation-run.ts';

test('there are enough deliberate faults, and their names are unique', () => {
  assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
  assert.ok(mutants.length >= 25);
});

test('every deliberate fault applies to the compiled packages', () => {
  const run = new MutationRun();
  try {
    for (const mutant of mutants) {
      assert.equal(run.placesOf(mutant), 1, mutant.name);
    }
  } finally {
    run.close();
  }
});

test('docs/proof.md says of every deliberate fault which seed or script notices it', () => {
  assert.deepEqual([...documentedFaults().keys()].sort(), mutants.map(({ name }) => name).sort());
});
