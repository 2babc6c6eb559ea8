import assert from 'node:assert/strict';
import { NoAuthError, QuotaExceededError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { Opened } from './entries.ts';
import { closeAndCheck, limitMs, open, type Rules, recoveryMs, setFollowed } from './steps.ts';
import { hasEnded, observe, sessionTimeoutMs, type Trial } from './trial.ts';

/** What a recipe does when a server refuses or forbids its requests. */
export const refusalRules: Rules = {
  'a recipe claims no deleted znode, and a running one creates it when there is room': async (
    trial,
    entry,
  ) => {
    const opened = await open(trial, entry);
    const own = await trial.ephemerals();
    if (own.length === 0) return;
    const makeRoom = await trial.fill();
    for (const path of own) await trial.other.delete(path);
    await assertPauses(trial);
    assert.ok(opened.claims?.() !== true, 'it claims a deleted znode');
    if (opened.running === undefined) return;
    assert.ok(opened.running.problem instanceof QuotaExceededError, 'it does not show the refusal');
    await makeRoom();
    await assertRecovers(trial, opened, own.length);
  },

  'a call of a recipe waits for room, with growing pauses': async (trial, entry) => {
    const makeRoom = await trial.fill();
    const opening = entry.open(trial.zk, trial.path, {});
    const outcome = observe(opening);
    await assertPauses(trial);
    assert.ifError(outcome.error);
    assert.equal(hasEnded(outcome), entry.needsNoRoom === true);
    await makeRoom();
    await closeAndCheck(trial, await trial.run(opening, recoveryMs));
  },

  'a call of a recipe says once why a refusal lasts, and nothing of a short one': async (
    trial,
    entry,
  ) => {
    if (entry.needsNoRoom) return;
    await trial.fill();
    observe(entry.open(trial.zk, trial.path, {}));
    await trial.pass(3000);
    assert.equal(trial.warnings.length, 0, 'it warns early');
    await trial.pass(25_000);
    assert.equal(trial.warnings.length, 1, 'it does not warn once');
    assert.match(trial.warnings.join(), /quota/i);
  },

  'a call of a recipe says that it waits for its own client, and gets its turn': async (
    trial,
    entry,
  ) => {
    if (entry.waitsForLease !== true) return;
    const { zk, other, path } = trial;
    const warningsOf = async (
      holder: typeof zk,
      waitMs: number,
      limits = {},
    ): Promise<string[]> => {
      const obstacle = await trial.run(entry.obstruct?.(holder, path, {}));
      const opening = entry.open(zk, path, limits);
      await trial.pass(waitMs);
      await trial.run(obstacle?.close?.());
      await closeAndCheck(trial, await trial.run(opening));
      return trial.warnings;
    };
    const longMs = recipeLimits.silentWaitMsMax + 1000;
    assert.deepEqual(await warningsOf(other, longMs), []);
    assert.deepEqual(await warningsOf(zk, longMs - 2000), []);
    assert.deepEqual(await warningsOf(zk, longMs, { timeoutMs: 2 * longMs }), []);
    assert.match((await warningsOf(zk, longMs)).join(), /its own client has not released/);
  },

  'a forbidden call of a recipe fails, and works when it is allowed': async (trial, entry) => {
    const obstacle = await trial.run(entry.obstruct?.(trial.other, trial.path, {}));
    const allow = await trial.forbid();
    await assert.rejects(open(trial, entry), NoAuthError);
    await allow();
    await trial.run(obstacle?.close?.());
    await trial.pass(recoveryMs);
    await closeAndCheck(trial, await open(trial, entry));
  },

  'a forbidden read of a recipe is no empty result': async (trial, entry) => {
    const { reads = [] } = await open(trial, entry);
    if (reads.length === 0) return;
    await trial.forbid();
    for (const read of reads) await assert.rejects(trial.run(read({})), NoAuthError);
  },

  'a running recipe reports that it is forbidden, and recovers': async (trial, entry) => {
    const opened = await open(trial, entry);
    if (opened.running === undefined) return;
    const own = await trial.ephemerals();
    // A server sends no event to a client that may not read, so that learns it only by connecting.
    trial.link.cut();
    const allow = await trial.forbid();
    for (const path of own) await trial.other.delete(path);
    await setFollowed(trial, entry, '', 2);
    trial.link.restore();
    await assertPauses(trial);
    assert.ok(opened.running.problem instanceof NoAuthError, 'it does not show the error');
    assert.ok(opened.claims?.() !== true, 'it still claims');
    if (opened.seen) assert.equal(opened.seen(), 1);
    await allow();
    await assertRecovers(trial, opened, own.length);
    if (opened.seen) assert.equal(opened.seen(), 2);
  },

  'a forbidden release of a recipe is completed when it is allowed': async (trial, entry) => {
    const { close } = await open(trial, entry);
    if (close === undefined) return;
    const allow = await trial.forbid();
    const outcome = observe(close());
    await assertPauses(trial);
    assert.ok(hasEnded(outcome), 'it waits for a person');
    await allow();
    await trial.pass(recoveryMs);
    await trial.assertNothingLeft('the release');
  },

  'a call of a recipe says why no server accepts its client': async (trial, entry) => {
    const warnings: string[] = [];
    trial.link.cut();
    const zk = trial.newClient((message) => warnings.push(message));
    try {
      observe(entry.open(zk, trial.path, { signal: new AbortController().signal }));
      await trial.pass(sessionTimeoutMs + recoveryMs);
      const limited = entry.open(zk, trial.path, { timeoutMs: limitMs });
      await assert.rejects(trial.run(limited), /the link is down/);
      assert.equal(warnings.length, 1, 'it does not warn once');
      assert.match(warnings.join(), /the link is down/);
    } finally {
      await trial.run(zk.close());
    }
  },
};

/** Lets a refusal last, and asserts that the requests become rare. */
async function assertPauses(trial: Trial): Promise<void> {
  await trial.pass(10_000);
  trial.requests = 0;
  await trial.pass(10_000);
  assert.ok(trial.requests <= 25, `${trial.requests} requests in 10 s`);
}

async function assertRecovers(trial: Trial, opened: Opened, ephemerals: number): Promise<void> {
  await trial.pass(recoveryMs);
  assert.ifError(opened.running?.problem);
  assert.ok(opened.claims?.() !== false, 'it has not recovered');
  assert.equal((await trial.ephemerals()).length, ephemerals);
}
