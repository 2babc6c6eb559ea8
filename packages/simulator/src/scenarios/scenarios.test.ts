import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { replay, scenarioFolder, scenarioNames } from './testing/scenario-files.ts';

const read = (name: string): string => readFileSync(new URL(name, scenarioFolder), 'utf8');

// After an intended change, run `npm run scenarios`, and check the explanations against the diff.
for (const name of scenarioNames()) {
  test(`the engine behaves as ${name} shows`, () => {
    assert.deepEqual(replay(read(name)).split('\n'), read(name).split('\n'));
  });
}

test('the README of the scenarios links each of them', () => {
  const linked = [...read('README.md').matchAll(/\]\(([\w-]+\.txt)\)/g)].map(([, name]) => name);
  assert.deepEqual(linked, scenarioNames());
});

test('a scenario fails if a line that it waits for does not come', () => {
  assert.throws(() => replay('> ensemble\n> start 1\n> until leading'), /a line with "leading"/);
});
