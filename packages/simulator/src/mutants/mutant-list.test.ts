import assert from 'node:assert/strict';
import test from 'node:test';
import { documentedFaults } from './documented-faults.ts';
import { mutants } from './mutants.ts';
import { MutationRun } from './mutation-run.ts';

test('deliberate faults have names of their own, and are enough', () => {
  assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
  assert.ok(mutants.length >= 25);
});

test('every deliberate fault has its place in the compiled packages', () => {
  const run = new MutationRun();
  try {
    for (const mutant of mutants) {
      assert.equal(run.placesOf(mutant), 1, mutant.name);
    }
  } finally {
    run.close();
  }
});

test('docs/proof.md says of every deliberate fault how many seeds it takes', () => {
  assert.deepEqual([...documentedFaults().keys()].sort(), mutants.map(({ name }) => name).sort());
});
