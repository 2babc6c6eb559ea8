import assert from 'node:assert/strict';
import * as recipes from '../../recipes/index.ts';
import { type WaitOptions, WaitTimeoutError } from '../../recipes/index.ts';
import type { Entry } from './entries.ts';
import { closeAndCheck, limitMs, open, type Rules, recoveryMs } from './steps.ts';
import { hasEnded, observe, type Trial } from './trial.ts';

/** How a call ends, and what it leaves behind. */
export const callRules: Rules = {
  'the entry of a recipe leaves out nothing that its class has': async (trial, entry, name) => {
    const { prototype } = Reflect.get(recipes, name.replace(/ .*/, '')) as { prototype: object };
    const has = (...members: string[]): boolean => members.some((member) => member in prototype);
    const { close, claims, running, seen } = await open(trial, entry);
    if (has('close', 'acquire') || (await trial.ephemerals()).length > 0)
      assert.ok(close, 'no close');
    if (has('acquire', 'isHeld', 'isLeader', 'isRegistered', 'isInStep'))
      assert.ok(claims, 'no claims');
    if (has('problem', 'failed', 'changes')) assert.ok(running, 'no running');
    if (has('changes') && !has('isLeader')) assert.ok(seen && entry.follows, 'no seen or follows');
  },

  'a timeout ends a call of a recipe at each step, and leaves nothing': (trial, entry) =>
    cancelAtEachStep(trial, entry, 'timeoutMs', () => {}),

  'a signal ends a call of a recipe at each step, also if its reply is lost': (trial, entry) =>
    cancelAtEachStep(trial, entry, 'signal', () => trial.link.cut()),

  'a call of a recipe gets its result and loses no item, whichever reply is lost': async (
    trial,
    entry,
  ) => {
    for (let frames = 0; frames < 50; frames++) {
      trial.link.framesLeft = frames;
      const opening = entry.open(trial.zk, trial.path, {});
      const outcome = observe(opening);
      await trial.pass(0);
      if (outcome.value !== undefined) return;
      trial.link.cut();
      trial.link.restore();
      await trial.pass(recoveryMs, () => hasEnded(outcome));
      const isUnknown = (outcome.error as { mayHaveHappened?: boolean })?.mayHaveHappened === true;
      if (isUnknown && entry.mayNotKnow === true) continue;
      await trial.run((await trial.run(opening, 0)).close?.());
      await trial.pass(recoveryMs);
      await trial.assertNothingLeft(`a call that loses reply ${frames + 1}`);
      assert.equal((await entry.itemsLeft?.(trial.other, trial.path)) ?? 0, 0, 'an item is left');
      await trial.run(entry.supply?.(trial.other, trial.path));
    }
    assert.fail('it never succeeds');
  },

  'the calls of a recipe end on time in an outage': async (trial, entry) => {
    const { reads = [], waits = [] } = await open(trial, entry);
    const openAgain = (limits: WaitOptions) => entry.open(trial.zk, trial.path, limits);
    trial.link.cut();
    for (const call of [...reads, ...waits, openAgain]) {
      for (const by of ['timeoutMs', 'signal'] as const) {
        await assert.rejects(trial.run(call(limitsOf(trial, by)), limitMs), WaitTimeoutError);
      }
    }
  },

  'a cancelled waiter of a recipe leaves nothing, and the next one is woken': async (
    trial,
    entry,
  ) => {
    if (entry.obstruct === undefined) return;
    const obstacle = await trial.run(entry.obstruct(trial.other, trial.path, {}));
    const giveUp = (): Promise<void> =>
      assert.rejects(entry.open(trial.zk, trial.path, { timeoutMs: limitMs }), WaitTimeoutError);
    await trial.run(giveUp(), limitMs);
    await trial.assertNothingLeft('the waiter');
    const [first, second] = [giveUp(), entry.open(trial.zk, trial.path, {})];
    observe(second);
    await trial.run(first, limitMs);
    await trial.run(obstacle.close?.());
    await closeAndCheck(trial, await trial.run(second, 0));
  },

  'a closed recipe leaves no znode, watch or timer': async (trial, entry) => {
    const timers = trial.clock.pending;
    await closeAndCheck(trial, await open(trial, entry));
    assert.equal(trial.clock.pending, timers);
  },

  'no timer of a recipe outlives its client': async (trial, entry) => {
    await open(trial, entry);
    await trial.fill();
    const second = observe(entry.open(trial.zk, trial.path, { timeoutMs: 60_000 }));
    await trial.pass(1000);
    await trial.close();
    assert.ok(hasEnded(second), 'a call still waits');
    assert.equal(trial.clock.pending, 0);
  },

  'the results of a recipe can be copied and compared': async (trial, entry) => {
    const { result, reads = [] } = await open(trial, entry);
    if (result === undefined && reads.length === 0) return;
    const results = [result, ...(await trial.run(Promise.all(reads.map((read) => read({})))))];
    assert.deepEqual(fieldsOf(structuredClone(results)), fieldsOf(results));
  },
};

function limitsOf({ clock }: Trial, by: keyof WaitOptions): WaitOptions {
  if (by === 'timeoutMs') return { timeoutMs: limitMs };
  const controller = new AbortController();
  clock.startTimer(limitMs, () => controller.abort(new WaitTimeoutError('aborted')));
  return { signal: controller.signal };
}

/** Lets the server fall silent after no reply, after one, and so on, until the call succeeds. */
async function cancelAtEachStep(
  trial: Trial,
  entry: Entry,
  by: keyof WaitOptions,
  afterwards: () => void,
): Promise<void> {
  for (let frames = 0; frames < 50; frames++) {
    trial.link.framesLeft = frames;
    const outcome = observe(entry.open(trial.zk, trial.path, limitsOf(trial, by)));
    await trial.pass(limitMs);
    if (outcome.value !== undefined) return;
    const mayBeLate = entry.deletesItem === true && trial.link.isDeleting;
    assert.ok(hasEnded(outcome) || mayBeLate, `it is late after ${frames} replies`);
    afterwards();
    trial.link.restore();
    await trial.pass(recoveryMs);
    await trial.assertNothingLeft(`a call that is cancelled after ${frames} replies`);
    if (outcome.value !== undefined) return;
    if (!(outcome.error instanceof WaitTimeoutError)) throw outcome.error;
    assert.equal((await entry.itemsLeft?.(trial.other, trial.path)) ?? 1, 1, 'an item is lost');
  }
  assert.fail('it never succeeds');
}

/** Everything that a program can read from a value, also through the getters of its class. */
function fieldsOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Symbol.iterator in value) return Array.from(value as Iterable<unknown>, fieldsOf);
  const inherited = Object.entries(Object.getOwnPropertyDescriptors(Object.getPrototypeOf(value)));
  const getters = inherited.filter(([name, one]) => 'get' in one && name !== '__proto__');
  const names = [...Object.keys(value), ...getters.map(([name]) => name)];
  return Object.fromEntries(names.map((name) => [name, fieldsOf(Reflect.get(value, name))]));
}
