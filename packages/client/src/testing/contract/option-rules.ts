import assert from 'node:assert/strict';
import { BadArgumentsError } from '../../base/errors.ts';
import { type WaitOptions, WaitTimeoutError } from '../../recipes/index.ts';
import { optionTakers } from './option-takers.ts';
import { limitMs, open, type Rules } from './steps.ts';
import { observe } from './trial.ts';

/** Which options a recipe rejects. */
export const optionRules: Rules = {
  'a call of a recipe rejects the time limit of another library': async (trial, entry) => {
    const { reads = [], waits = [] } = await open(trial, entry);
    const openAgain = (limits: WaitOptions) => entry.open(trial.zk, trial.path, limits);
    for (const call of [...reads, ...waits, openAgain])
      await assert.rejects(
        async () => trial.run(call({ timeout: 200 } as never)),
        BadArgumentsError,
      );
    for (const call of [...reads, ...waits])
      await assert.rejects(async () => trial.run(call(200 as never)), BadArgumentsError);
  },

  'a recipe obeys or rejects a time limit and a signal, wherever it takes options': async (
    trial,
    _,
    name,
  ) => {
    const signal = AbortSignal.abort(new WaitTimeoutError('aborted'));
    for (const [call, required] of optionTakers[name] ?? []) {
      // A call that reads the time limit rejects this one.
      for (const limits of [{ timeoutMs: -5 }, { signal }]) {
        const options = { ...required, ...limits } as never;
        const outcome = observe((async () => call(trial.zk, trial.path, options))());
        await trial.pass(0);
        const { error, value } = outcome;
        const hasEndedChanges = (value as IteratorResult<unknown> | undefined)?.done === true;
        const isRight = error instanceof BadArgumentsError || error === signal.reason;
        assert.ok(
          isRight || hasEndedChanges,
          `${String(call)} ignores ${Object.keys(limits).join()}`,
        );
      }
    }
  },

  'the changes of a recipe reject a time limit': async (trial, entry) => {
    const { running } = await open(trial, entry);
    if (running === undefined || !('changes' in running)) return;
    const recipe = running as { changes(options: object): AsyncIterator<unknown> };
    await assert.rejects(
      async () => recipe.changes({ timeoutMs: limitMs }).next(),
      /expected signal/,
    );
  },

  'a recipe rejects a misspelling of each option that it reads': async (trial, entry, name) => {
    const { zk, path } = trial;
    const rejects = (call: (options: never) => unknown, key: string): Promise<void> =>
      assert.rejects(
        async () => trial.run(call({ [key.toUpperCase()]: 1 } as never)),
        { name: 'BadArgumentsError', message: new RegExp(`expected ${key}$`) },
        `it accepts a misspelt ${key}`,
      );
    const { reads = [], waits = [] } = await open(trial, entry);
    for (const call of [...reads, ...waits, (limits: WaitOptions) => entry.open(zk, path, limits)])
      for (const key of ['signal', 'timeoutMs']) await rejects(call, key);
    if (name.includes(' ')) return;
    for (const [call, required = {}] of optionTakers[name] ?? assert.fail('no option takers')) {
      const keys = new Set<string | symbol>();
      const get = (target: object, key: string | symbol): unknown => {
        keys.add(key);
        return Reflect.get(target, key);
      };
      observe(call(zk, `${path}-options`, new Proxy(required, { get }) as never));
      await trial.pass(0);
      for (const key of keys) {
        if (typeof key === 'symbol' || key in Object.prototype) continue;
        const others = Object.fromEntries(Object.entries(required).filter(([one]) => one !== key));
        await rejects((wrong: object) => call(zk, path, { ...others, ...wrong } as never), key);
      }
    }
  },
};
