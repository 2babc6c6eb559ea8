import assert from 'node:assert/strict';
import test from 'node:test';
import { ScriptedEnsemble } from './scripted-ensemble.ts';

for (const [file, rule] of [
  ['historyId', /what a member has to remember is durable/],
  ['currentEpoch', /an epoch is durable before it is promised/],
] as const) {
  test(`the checkers report the vote of a member whose ${file} is not durable`, () => {
    const ensemble = new ScriptedEnsemble().begin();
    ensemble.runFor(ensemble.tickTimeMs);
    const [{ disk, snapshotDirectory }] = ensemble.theFollowers();
    const durableContent = disk.durableContent.bind(disk);
    disk.durableContent = (path) =>
      path === `${snapshotDirectory}/${file}` ? undefined : durableContent(path);
    ensemble.crash(ensemble.theLeader(), 'kill');
    assert.throws(() => ensemble.runFor(ensemble.tickTimeMs), rule);
  });
}
