import assert from 'node:assert/strict';
import { NoAuthError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import {
  closeAndCheck,
  createFollowed,
  open,
  type Rules,
  recoveryMs,
  setFollowed,
} from './steps.ts';
import { observe } from './trial.ts';

/** How a recipe follows znodes. */
export const followRules: Rules = {
  'a recipe finds a change that an ACL has hidden from it': async (trial, entry) => {
    const { seen, claims, running } = await open(trial, entry);
    if (seen === undefined) return;
    const allow = await trial.forbid();
    await setFollowed(trial, entry, '', 2);
    await allow();
    await trial.pass(trial.hidesChanges ? recipeLimits.cacheComparePauseMs + 1000 : 1000);
    assert.deepEqual([seen(), claims?.() ?? true, running?.problem], [2, true, null]);
    await setFollowed(trial, entry, '', 3);
    await trial.pass(1000);
    assert.equal(seen(), 3, 'it has lost its watch');
  },

  'a recipe gives up its claim when an ACL forbids its znodes, and resumes after addAuth': async (
    trial,
    entry,
  ) => {
    const { seen, claims, running } = await open(trial, entry);
    if (seen === undefined) return;
    await trial.forbid();
    await setFollowed(trial, entry, '', 2);
    await trial.pass(trial.hidesChanges ? recipeLimits.cacheComparePauseMs + 1000 : 0);
    assert.ok(claims?.() !== true, 'it still claims');
    assert.ok(running?.problem instanceof NoAuthError, 'it does not show the error');
    await trial.run(trial.zk.addAuth('digest', 'other:secret'));
    await trial.pass(recoveryMs);
    assert.deepEqual([seen(), claims?.() ?? true, running.problem], [2, true, null]);
  },

  'a waiting call of a recipe fails when an ACL hides its events': async (trial, entry) => {
    if (trial.hidesChanges || entry.obstruct === undefined) return;
    await trial.run(entry.obstruct(trial.other, trial.path, {}));
    const outcome = observe(entry.open(trial.zk, trial.path, {}));
    await trial.pass(1000);
    await trial.forbid();
    await trial.pass(1000);
    assert.ok(outcome.error instanceof NoAuthError, 'it waits in silence');
  },

  'a recipe claims no znode whose deletion an ACL has hidden': async (trial, entry) => {
    if (trial.hidesChanges) return;
    const { claims } = await open(trial, entry);
    const own = await trial.ephemerals();
    if (claims === undefined || own.length === 0) return;
    await trial.forbid();
    for (const path of own) await trial.other.delete(path);
    await trial.pass(1000);
    assert.ok(!claims(), 'it still claims');
  },

  'a new identity ends neither the wait nor the claim of a recipe': async (trial, entry) => {
    const obstacle = await trial.run(entry.obstruct?.(trial.other, trial.path, {}));
    const opening = entry.open(trial.zk, trial.path, {});
    await trial.pass(1000);
    await trial.run(trial.zk.addAuth('digest', 'first:secret'));
    await trial.run(obstacle?.close?.());
    const opened = await trial.run(opening);
    await trial.run(trial.zk.addAuth('digest', 'second:secret'));
    await trial.pass(1000);
    assert.ok(opened.claims?.() !== false, 'it has given up');
    await closeAndCheck(trial, opened);
  },

  'a recipe does not poll a server that has access notices': async (trial, entry) => {
    if (trial.hidesChanges) return;
    await open(trial, entry);
    await trial.pass(1000);
    trial.requests = 0;
    await trial.other.setData(trial.root, 'unrelated');
    await trial.pass(2 * recipeLimits.cacheComparePauseMs);
    assert.equal(trial.requests, 0);
  },

  'a recipe starts and reports changes on a busy tree': async (trial, entry) => {
    if (entry.follows === undefined) return;
    const suffixes = ['', '1', '2', '3', '4', '5', '6'];
    for (const suffix of suffixes.slice(1)) await createFollowed(trial, entry, suffix);
    const writesPerRoundTrip = 10;
    trial.link.delayMs = 100;
    const outcome = observe(entry.open(trial.zk, trial.path, {}));
    for (let number = 2; number < 22 * writesPerRoundTrip; number++) {
      await setFollowed(trial, entry, suffixes[number % suffixes.length] ?? '', number);
      await trial.pass(trial.link.delayMs / writesPerRoundTrip);
      if (number < 15 * writesPerRoundTrip) continue;
      assert.ok(outcome.value?.seen, 'it has not started');
      const roundTrips = (number - outcome.value.seen()) / writesPerRoundTrip;
      assert.ok(roundTrips <= 6, `it is ${roundTrips} round trips behind`);
    }
  },

  'each change of a cache is followed by inStep': async (trial, entry) => {
    const { lastEvent } = await open(trial, entry);
    if (lastEvent === undefined) return;
    const { other, path } = trial;
    for (const change of [
      () => setFollowed(trial, entry, '', 2),
      () => other.delete(path + entry.follows?.znode),
      () => createFollowed(trial, entry, ''),
      () => other.deleteTree(path),
    ]) {
      await trial.run(change());
      await trial.pass(1000);
      assert.equal(lastEvent(), 'inStep', `after ${String(change)}`);
    }
  },
};
