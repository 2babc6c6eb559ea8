import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LaterEpochReports } from './later-epoch-reports.ts';

test('a report is believed after three times with an election in between', () => {
  const promises = new LaterEpochReports(1000);
  assert.equal(promises.report(1, 0), false);
  promises.onVoterLooking(1, false);
  promises.onVoterLooking(1, false);
  assert.equal(promises.report(1, 100), false);
  promises.onVoterLooking(1, false);
  assert.equal(promises.report(1, 200), true);
});

test('a report without elections in between is never believed', () => {
  const promises = new LaterEpochReports(1000);
  promises.onVoterLooking(1, false);
  for (let ms = 0; ms < 100; ms++) {
    assert.equal(promises.report(1, ms), false);
    promises.onVoterLooking(2, false);
  }
});

test('the reports of a voter end when it joins or is silent for long', () => {
  const promises = new LaterEpochReports(1000);
  for (let ms = 0; ms < 10_000; ms += 100) {
    assert.equal(promises.report(1, ms), false);
    promises.onVoterLooking(1, false);
    promises.onJoined(1);
  }
  for (let ms = 20_000; ms < 30_000; ms += 1001) {
    assert.equal(promises.report(1, ms), false);
    promises.onVoterLooking(1, false);
  }
});

test("a voter that is a candidate with a longer history than the leader's is never believed", () => {
  const promises = new LaterEpochReports(1000);
  for (let ms = 0; ms < 10_000; ms += 100) {
    assert.equal(promises.report(1, ms), false);
    promises.onVoterLooking(1, true);
  }
});
