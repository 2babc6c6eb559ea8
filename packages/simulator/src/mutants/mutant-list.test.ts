import assert from 'node:assert/strict';
import test from 'node:test';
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

test('every deliberate fault names a seed or a script that detects it', () => {
  for (const { name, detectedBy } of mutants) {
    if ('script' in detectedBy) assert.match(detectedBy.script, /^[\w-]+\.test\.ts$/, name);
    else assert.ok(Number.isInteger(detectedBy.seed) && detectedBy.seed > 0, name);
  }
});
