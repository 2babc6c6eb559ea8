import assert from 'node:assert/strict';
import { times } from './entries.ts';
import { createFollowed, open, type Rules, recoveryMs } from './steps.ts';
import { observe } from './trial.ts';

/** How the work of a recipe grows. */
export const costRules: Rules = {
  'a recipe repeats no request that is in flight': async (trial, entry) => {
    const count = async (delayMs: number): Promise<number> => {
      trial.link.delayMs = delayMs;
      trial.requests = 0;
      await trial.run((await open(trial, entry)).close?.());
      await trial.pass(5 * delayMs);
      await trial.run(entry.supply?.(trial.other, trial.path));
      return trial.requests;
    };
    // The first use creates the parents. The last is slower than the client's `requestTimeoutMs`.
    await count(0);
    assert.equal(await count(100), await count(700));
  },

  'a new znode costs a recipe no more among many others': async (trial, entry) => {
    if (entry.follows === undefined || entry.listsChildren) return;
    await open(trial, entry);
    const bytesAmong = async (count: number): Promise<number> => {
      await trial.run(times(count, (index) => createFollowed(trial, entry, `-${count}-${index}`)));
      await trial.pass(0);
      trial.link.receivedBytes = 0;
      await trial.run(createFollowed(trial, entry, '-new'));
      await trial.run(trial.other.delete(`${trial.path}${entry.follows?.znode}-new`));
      await trial.pass(0);
      return trial.link.receivedBytes;
    };
    const [few, many] = [await bytesAmong(5), await bytesAmong(50)];
    assert.ok(many <= few, `it gets ${few} bytes among 5, and ${many} among 55`);
  },

  'a waiter of a recipe costs no more among many of its client': async (trial, entry) => {
    const { zk, other, path } = trial;
    if (entry.obstruct === undefined || entry.crowd !== undefined) return;
    const bytesOfEach = async (count: number): Promise<number> => {
      const obstacle = await trial.run(entry.obstruct?.(other, path, {}));
      trial.link.receivedBytes = 0;
      const turns = times(count, async () => (await entry.open(zk, path, {})).close?.());
      await trial.pass(0);
      await trial.run(Promise.all([turns, obstacle?.close?.()]));
      return trial.link.receivedBytes / count;
    };
    const [few, many] = [await bytesOfEach(6), await bytesOfEach(36)];
    assert.ok(many <= 1.2 * few, `each of 6 gets ${few} bytes, and each of 36 gets ${many}`);
  },

  'several recipes on one znode come to rest': async (trial, entry) => {
    const { zk, other, path } = trial;
    for (const client of [zk, other, zk]) {
      observe(entry.open(client, path, {}));
      await trial.pass(1000);
    }
    await trial.pass(recoveryMs);
    trial.requests = 0;
    await trial.pass(recoveryMs);
    assert.equal(trial.requests, 0);
  },

  'the requests of a recipe grow no faster than its participants': async (trial, entry) => {
    const { zk, other, path } = trial;
    // The pause after a lost race is measured in round trips.
    trial.link.delayMs = 5;
    const use = async (): Promise<unknown> => (await entry.open(zk, path, {})).close?.();
    const requestsOfEach = async (count: number): Promise<number> => {
      await trial.run(times(count, () => entry.supply?.(other, path)));
      await times(count, (index) => createFollowed(trial, entry, `-${count}-${index}`));
      trial.requests = 0;
      // The participants of a recipe that follows znodes are these znodes.
      await trial.run(entry.crowd?.(zk, path, count) ?? times(entry.follows ? 1 : count, use));
      return trial.requests / count;
    };
    const [few, many] = [await requestsOfEach(6), await requestsOfEach(24)];
    assert.ok(many <= 1.5 * few, `each of 6 takes ${few} requests, and each of 24 takes ${many}`);
  },
};
