import assert from 'node:assert/strict';
import { BadArgumentsError } from '../../base/errors.ts';
import type { WaitOptions } from '../../recipes/index.ts';
import { optionTakers } from './option-takers.ts';
import { open, type Rules } from './steps.ts';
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
