import assert from 'node:assert/strict';
import { open, type Rule, type Rules } from './steps.ts';
import { observe, sessionTimeoutMs, type Trial } from './trial.ts';

/** When a recipe may say that it holds, leads or is in step. */
export const claimRules: Rules = {
  'a recipe keeps its claim while nothing fails': async (trial, entry) => {
    const { claims } = await open(trial, entry);
    if (claims === undefined) return;
    trial.clock.skipTo(trial.clock.nowMs() + sessionTimeoutMs / 4);
    await trial.pass(2 * sessionTimeoutMs, () => !claims());
    assert.ok(claims(), 'it has given up');
  },

  'a recipe claims nothing in a blocked event loop': losesClaim(({ clock }) => {
    clock.skipTo(clock.nowMs() + sessionTimeoutMs);
  }),

  'an old reply does not renew the claim of a recipe': losesClaim(async (trial) => {
    trial.link.framesLeft = 0;
    observe(trial.zk.exists('/'));
    await trial.pass(0);
    trial.clock.skipTo(trial.clock.nowMs() + sessionTimeoutMs);
    trial.link.restore();
  }),

  'the claim of a recipe ends with its connection, unless an overlap is harmless': async (
    trial,
    entry,
  ) => {
    const { claims } = await open(trial, entry);
    if (claims === undefined) return;
    trial.link.cut();
    await trial.pass(0);
    assert.equal(claims(), entry.outlastsConnection === true);
  },

  'a recipe claims nothing when its server is silent': losesClaim(async (trial) => {
    trial.link.framesLeft = 0;
    await trial.pass(sessionTimeoutMs);
  }),

  'a recipe claims no znode that its client has seen deleted': async (trial, entry) => {
    // The first lock node of a parent takes a shorter way.
    await trial.run((await open(trial, entry)).close?.());
    await trial.run(entry.supply?.(trial.other, trial.path));
    const { claims, running } = await open(trial, entry);
    const own = await trial.ephemerals();
    if (claims === undefined || running !== undefined || own.length === 0) return;
    trial.link.delayMs = 100;
    for (const path of own) await trial.other.delete(path);
    const claimsAfterRead = trial.zk.exists(own[0] ?? '').then((stat) => stat === null && claims());
    assert.equal(await trial.run(claimsAfterRead), false);
  },
};

function losesClaim(fault: (trial: Trial) => Promise<void> | void): Rule {
  return async (trial, entry) => {
    const { claims } = await open(trial, entry);
    if (claims === undefined) return;
    assert.ok(claims(), 'it claims nothing at first');
    await fault(trial);
    assert.ok(!claims(), 'it still claims');
  };
}
