import assert from 'node:assert/strict';
import { BadArgumentsError, NoAuthError, QuotaExceededError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import * as recipes from '../../recipes/index.ts';
import { type WaitOptions, WaitTimeoutError } from '../../recipes/index.ts';
import { type Entry, entries, type Opened, times } from './entries.ts';
import { optionTakers } from './option-takers.ts';
import { type ContractServer, hasEnded, observe, sessionTimeoutMs, Trial } from './trial.ts';

/** Checks one recipe. Returns early if it has nothing to which the rule applies. */
type Rule = (trial: Trial, entry: Entry, name: string) => Promise<void>;

/** Runs a rule over all recipes, and reports every one that breaks it. */
export async function assertRule(rule: Rule, server: ContractServer): Promise<void> {
  const failures: string[] = [];
  for (const [name, entry] of Object.entries(entries)) {
    const trial = new Trial(server);
    try {
      await trial.start();
      await trial.run(entry.supply?.(trial.other, trial.path));
      await createFollowed(trial, entry, '');
      await rule(trial, entry, name);
    } catch (error) {
      failures.push(`${name}: ${(error as Error).message}`);
    } finally {
      await trial.close();
    }
  }
  assert.ok(failures.length === 0, failures.join('\n'));
}

/** Longer than a reconnection, and than the longest pause before a request is repeated. */
const recoveryMs = 8000;

/** The promises of every recipe: see `docs/reference/recipes.md`. */
export const rules: Readonly<Record<string, Rule>> = {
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

  'a recipe finds a change that an ACL has hidden from it': async (trial, entry) => {
    const { seen, claims, running } = await open(trial, entry);
    if (seen === undefined) return;
    const allow = await trial.forbid();
    await setFollowed(trial, entry, '', 2);
    await allow();
    await trial.pass(recipeLimits.cacheComparePauseMs + 1000);
    assert.deepEqual([seen(), claims?.() ?? true, running?.problem], [2, true, null]);
    await setFollowed(trial, entry, '', 3);
    await trial.pass(1000);
    assert.equal(seen(), 3, 'it has lost its watch');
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

  'the results of a recipe can be copied and compared': async (trial, entry) => {
    const { result, reads = [] } = await open(trial, entry);
    if (result === undefined && reads.length === 0) return;
    const results = [result, ...(await trial.run(Promise.all(reads.map((read) => read({})))))];
    assert.deepEqual(fieldsOf(structuredClone(results)), fieldsOf(results));
  },
};

function open(trial: Trial, entry: Entry): Promise<Opened> {
  return trial.run(entry.open(trial.zk, trial.path, {}));
}

async function closeAndCheck(trial: Trial, opened: Opened): Promise<void> {
  await trial.run(opened.close?.());
  await trial.assertNothingLeft('closing');
}

/** Creates the znode that a recipe follows, or with a suffix a sibling. Its number is 1. */
async function createFollowed(
  { other, path }: Trial,
  { follows }: Entry,
  suffix: string,
): Promise<void> {
  if (follows)
    await other.create(path + follows.znode + suffix, follows.encode(1), { parents: 'persistent' });
}

async function setFollowed(
  { other, path }: Trial,
  { follows }: Entry,
  suffix: string,
  number: number,
): Promise<void> {
  if (follows) await other.setData(path + follows.znode + suffix, follows.encode(number));
}

function losesClaim(fault: (trial: Trial) => Promise<void> | void): Rule {
  return async (trial, entry) => {
    const { claims } = await open(trial, entry);
    if (claims === undefined) return;
    assert.ok(claims(), 'it claims nothing at first');
    await fault(trial);
    assert.ok(!claims(), 'it still claims');
  };
}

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

const limitMs = 1000;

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
