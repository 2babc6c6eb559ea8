import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { mutants } from './mutants.ts';
import { sourceUrlOf } from './mutation.ts';

test('there are enough deliberate faults, and their names are unique', () => {
  assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
  assert.ok(mutants.length >= 25);
});

test('every deliberate fault applies to its source file', () => {
  for (const mutant of mutants) {
    const source = readFileSync(sourceUrlOf(mutant), 'utf8');
    assert.equal(source.split(mutant.find).length - 1, 1, mutant.name);
  }
});

test('every deliberate fault names the violation or the test that detects it', () => {
  for (const { name, detectedBy } of mutants) {
    if ('script' in detectedBy) assert.match(detectedBy.script, /^[\w-]+\.test\.ts$/, name);
    assert.notEqual('script' in detectedBy ? detectedBy.test : detectedBy.violation, '', name);
  }
});
