import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeSeedLink, encodeSeedLink } from './seed-link.ts';
import { commandOf } from './seed-run.ts';

test('a link keeps the options, the hash and the moment of a run', () => {
  const options = {
    seed: 7,
    recipe: 'mutex',
    fault: 'done-perhaps',
    plain: true,
    voters: '5',
    spares: '0',
  };
  const link = {
    options,
    hash: '12-04d16fc2',
    version: '0.2.0',
    language: 'zh',
    timeMs: 91_200.5,
    eventCount: 3,
  };
  assert.deepEqual(decodeSeedLink(encodeSeedLink(link)), link);
});

test('a link leads to the command that repeats its run', () => {
  const link = decodeSeedLink('#seed=7&plain&spares=0&t=5');
  assert.equal(link && commandOf(link.options), 'npm run simulate -- --seed 7 --plain --spares 0');
});

test('a link with an invalid field is refused', () => {
  const fields = [
    'seed=',
    'seed=1.5',
    'voters=0',
    'spares=1000',
    'fault=a;rm',
    'recipe=../a',
    't=-1',
    'e=0.5',
    'hash=x',
  ];
  assert.deepEqual(
    fields.filter((field) => decodeSeedLink(`#seed=7&${field}`) !== null),
    [],
  );
});
