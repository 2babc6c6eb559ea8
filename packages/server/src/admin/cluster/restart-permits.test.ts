import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberState } from '@meerkat/api';
import { permitHolder } from './restart-permits.ts';
import type { Survey } from './survey.ts';

/** Whether a permit holds that member 2 got when it had started at 7. */
function holds(state: MemberState, startTimeMs: number | null, ageMs: number): boolean {
  const figures = new Map(
    startTimeMs === null ? [] : [['meerkat_start_time_seconds', startTimeMs / 1000]],
  );
  const permit = { member: 2, startTimeMs: 7, grantedMs: 1e12, version: 0 };
  const survey = {
    timeMs: 1e12 + ageMs,
    operations: { permit },
    members: [{ id: 2, state, figures }],
  };
  return permitHolder(survey as unknown as Survey) !== null;
}

test('a permit ends when its member serves after a restart, but not before', () => {
  assert.equal(holds('follower', 7, 1000), true);
  assert.equal(holds('looking', 9, 1000), true);
  assert.equal(holds('follower', 9, 1000), false);
});

test('an abandoned permit runs out, also after a change of a clock', () => {
  assert.deepEqual([holds('follower', 7, 59_000), holds('follower', 7, 61_000)], [true, false]);
  assert.deepEqual(
    [599_000, 601_000, -601_000].map((ageMs) => holds('unreachable', null, ageMs)),
    [true, false, false],
  );
});
