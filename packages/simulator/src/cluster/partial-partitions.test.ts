/** Five voters, of which two reach only some. */
import { test } from 'node:test';
import { writeBesidePartition } from '../testing/partial-partition.ts';

/** Of the healthy voters, only 2 hears the faulty ones. */
const aroundVoter2 = '1>5 3>4 3>5 4>1 4>3 4>5 5>1 5>3';

test('a candidate that hears only another faulty voter does not win again and again', () => {
  const directions = '1>4 1>5 2>4 2>5 3>4 4>5 5>1 5>2 5>3';
  for (const leaderTimeoutMs of [0, 2000]) {
    for (let seed = 1; seed <= 5; seed++) writeBesidePartition(seed, directions, leaderTimeoutMs);
  }
});

test('voters give up a candidate together, although the lost leader was silent only to some', () => {
  for (let seed = 1; seed <= 5; seed++) writeBesidePartition(seed, aroundVoter2);
});
