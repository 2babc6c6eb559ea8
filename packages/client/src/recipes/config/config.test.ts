import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { openAcl } from '../../base/acl.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { adminOnlyAcl } from '../../testing/acls.ts';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import { ConfigCenter } from './config-center.ts';
import { ConfigFallback, type FallbackStore } from './config-fallback.ts';
import type { StandardResult, StandardSchema } from './validate-value.ts';

/** A Standard Schema validator, asynchronous on request. */
function schemaOf<T>(what: string, isGood: (value: unknown) => boolean): StandardSchema<T> {
  const validate = (value: unknown): StandardResult<T> =>
    isGood(value)
      ? { value: value as T }
      : { issues: [{ message: `not ${what}`, path: ['a', { key: 1 }] }] };
  const isSlow = what === 'a text';
  return {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => (isSlow ? Promise.resolve(validate(value)) : validate(value)),
    },
  };
}

const keys = {
  limit: { schema: schemaOf<number>('a number', (value) => typeof value === 'number'), default: 1 },
  greeting: { schema: schemaOf<string>('a text', (value) => typeof value === 'string') },
};

/** A fallback store in memory. */
function store(text?: string): FallbackStore & { text: string | undefined; isBroken: boolean } {
  const kept = {
    text,
    isBroken: false,
    read: async () => (kept.text === undefined ? null : new TextEncoder().encode(kept.text)),
    write: async (bytes: Uint8Array) => {
      if (kept.isBroken) throw new Error('no space');
      kept.text = textOf(bytes);
    },
  };
  return kept;
}

test('configuration values are typed, follow the server, and are published in order', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await other.create('/config');
  await other.create('/config/greeting', '"hello"');
  const config = await ConfigCenter.start(zk, '/config', { keys });
  const limit: number = config.values.limit;
  assert.equal(limit, 1);
  assert.deepEqual(config.current.versions, { limit: null, greeting: 0 });
  const published: string[] = [];
  const greetings: string[] = [];
  const stop = config.onChange(({ values }) => published.push(`${values.greeting}${values.limit}`));
  const following = (async () => {
    for await (const greeting of config.changesOf('greeting')) greetings.push(greeting);
  })();
  const written = await config.set({ limit: 2, greeting: 'hi' }, { comment: 'both' });
  assert.deepEqual(written, { limit: 0, greeting: 1 });
  await server.pass(0);
  assert.deepEqual(config.current.values, { limit: 2, greeting: 'hi' });
  assert.equal(config.isInStep, true);
  const before = config.values;
  await server.disconnect(zk);
  assert.equal(config.isInStep, false);
  await other.setData('/config/limit', '3');
  await server.pass(3000);
  assert.equal(config.values.limit, 3);
  assert.equal(before.limit, 2);
  stop();
  await server.remove('/config/limit/0000000000');
  await server.remove('/config/limit');
  await server.pass(0);
  assert.equal(config.values.limit, 1);
  await config.close();
  await following;
  assert.deepEqual(published, ['hi2', 'hi3']);
  assert.deepEqual(greetings, ['hello', 'hi']);
});

test('a value that its schema rejects is neither used nor stored', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await other.create('/c');
  assert.equal(await outcome(ConfigCenter.start(zk, '/c', { keys })), 'DataInconsistencyError');
  await other.create('/c/greeting', '"hello"');
  await other.create('/c/limit', '7');
  const config = await ConfigCenter.start(zk, '/c', { keys });
  await assert.rejects(config.set({ limit: 'x' as unknown as number }), /a\.1: not a number/);
  await assert.rejects(
    config.set({ other: 1 } as unknown as { limit: 1 }),
    /one of limit, greeting/,
  );
  for (const wrong of ['"x"', 'x', '']) {
    await other.setData('/c/limit', wrong);
    await server.pass(0);
    assert.equal(config.values.limit, 7);
    assert.deepEqual([...config.current.problems.keys()], ['limit']);
    assert.equal(config.current.versions.limit, 0);
  }
  await server.remove('/c/greeting');
  await server.pass(0);
  assert.equal(config.values.greeting, 'hello');
  assert.match(config.current.problems.get('greeting')?.message ?? '', /there is none/);
  await config.set({ limit: 8, greeting: 'again' });
  await server.pass(0);
  assert.deepEqual(config.current.values, { limit: 8, greeting: 'again' });
  assert.equal(config.current.problems.size, 0);
  await config.close();
});

test('a bounded number of versions is kept for a rollback', async () => {
  const [server, zk] = await serverAndClient();
  const config = await ConfigCenter.start(zk, '/deep/c', {
    keys: { limit: keys.limit },
    historyMax: 3,
  });
  assert.deepEqual(await config.history('limit'), []);
  await config.set({ limit: 10 });
  await config.set({ limit: 11 }, { comment: 'more' });
  await zk.setData('/deep/c/limit', '12');
  await config.set({ limit: 13 }, { versions: { limit: 2 } });
  assert.deepEqual(server.children('/deep/c/limit'), ['0000000001', '0000000002', '0000000003']);
  const kept = await config.history('limit');
  const shown = kept.map(({ version, stored, comment }) => [version, stored, comment]);
  assert.deepEqual(shown, [
    [3, 13, null],
    [2, 12, null],
    [1, 11, 'more'],
  ]);
  const stale = config.set({ limit: 14 }, { versions: { limit: 2 } });
  assert.equal(await outcome(stale), 'BadVersionError');
  assert.equal(
    await outcome(config.set({ limit: 14 }, { versions: { limit: null } })),
    'BadVersionError',
  );
  assert.equal(await config.rollBack('limit', 1), 4);
  await server.pass(0);
  assert.equal(config.values.limit, 11);
  assert.equal((await config.history('limit'))[0]?.comment, 'rolled back to version 1');
  await assert.rejects(config.rollBack('limit', 1), /\(4, 3, 2\)/);
  await config.close();
});

for (const ownValues of [[], [100], [100, 101, 102, 103]]) {
  test(`an import over ${ownValues.length} versions of a key adds none to roll back to`, async () => {
    const [server, zk] = await serverAndClient();
    const options = { keys: { limit: keys.limit } };
    await using staging = await ConfigCenter.start(zk, '/staging', options);
    await using production = await ConfigCenter.start(zk, '/production', options);
    for (const limit of [1, 2, 3]) await staging.set({ limit });
    for (const limit of ownValues) await production.set({ limit });
    for (const name of ['', ...server.children('/staging/limit').map((each) => `/${each}`)]) {
      const { data } = await zk.getData(`/staging/limit${name}`);
      const path = `/production/limit${name}`;
      if (server.exists(path)) await zk.setData(path, data);
      else await zk.create(path, data, { parents: 'persistent' });
    }
    const kept = async () => (await production.history('limit')).map(({ stored }) => stored);
    assert.deepEqual(await kept(), ownValues.slice(3));
    await assert.rejects(production.rollBack('limit', 0), /one that was kept/);
    await production.set({ limit: 4 });
    assert.deepEqual(await kept(), [4, 3, ...ownValues.slice(3)]);
  });
}

test('the versions that 0.8.0 has kept, without the identity of their key, still count', async () => {
  const [, zk] = await serverAndClient();
  await using config = await ConfigCenter.start(zk, '/c', { keys: { limit: keys.limit } });
  await config.set({ limit: 10 });
  await zk.setData('/c/limit', '11');
  await zk.create('/c/limit/0000000001', '{"value":11,"id":"x"}');
  await config.set({ limit: 12 });
  assert.deepEqual(
    (await config.history('limit')).map(({ stored }) => stored),
    [12, 11, 10],
  );
});

for (const loss of ['request', 'reply'] as const) {
  test(`a configuration is stored once if the ${loss} is lost`, async () => {
    const [server, zk] = await serverAndClient();
    const config = await ConfigCenter.start(zk, '/c', { keys: { limit: keys.limit } });
    await config.set({ limit: 1 });
    server.loseNext(OpCode.multi, loss);
    const setting = config.set({ limit: 2 });
    await server.pass(3000);
    assert.deepEqual(await setting, { limit: 1 });
    assert.equal((await config.history('limit')).length, 2);
    await config.close();
  });
}

test('concurrent writers each get a version', async () => {
  const server = new MemoryServer();
  const clients = await Promise.all([1, 2, 3].map(() => server.client()));
  const configs = await Promise.all(
    clients.map((zk) => ConfigCenter.start(zk, '/c', { keys: { limit: keys.limit } })),
  );
  const writing = configs.flatMap((config) => [1, 2].map((limit) => config.set({ limit })));
  const versions = (await Promise.all(writing)).map(({ limit }) => `${limit}`);
  assert.equal(versions.sort().join(), '0,1,2,3,4,5');
  await Promise.all(configs.map((config) => config.close()));
});

test('the fallback provides the last valid values until the server is reachable', async () => {
  const [server, first] = await serverAndClient();
  const fallback = store();
  await first.create('/c');
  await first.create('/c/greeting', '"hello"');
  const before = await ConfigCenter.start(first, '/c', { keys, fallback });
  await before.set({ limit: 5 });
  await server.pass(0);
  await first.setData('/c/limit', '"spoiled"');
  await server.pass(0);
  await before.close();
  assert.match(fallback.text ?? '', /"limit":\{"version":0,"value":5\}/);

  server.isDown = true;
  const zk = new ZooKeeper('one:1', { sessionTimeoutMs: 9000 }, server.ports());
  const starting = ConfigCenter.start(zk, '/c', { keys, fallback, fallbackAfterMs: 1000 });
  await server.pass(1000);
  const config = await starting;
  assert.equal(config.current.source, 'file');
  assert.deepEqual(config.values, { limit: 5, greeting: 'hello' });
  server.isDown = false;
  await first.setData('/c/limit', '6').catch(() => {});
  await server.pass(5000);
  assert.equal(config.current.source, 'service');
  await first.setData('/c/limit', '6');
  await server.pass(0);
  assert.equal(config.values.limit, 6);
  await config.close();
  assert.match(fallback.text ?? '', /"value":6/);
  await zk.close();
});

test('an unusable fallback is ignored and reported', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/c');
  await zk.create('/c/greeting', '"hello"');
  for (const text of ['no JSON', '{"path":"/other","values":{"greeting":{"value":"x"}}}', '{}']) {
    const fallback = store(text);
    fallback.isBroken = true;
    const config = await ConfigCenter.start(zk, '/c', { keys, fallback });
    assert.equal(config.values.greeting, 'hello');
    await config.close();
    assert.match(config.fallbackProblem?.message ?? '', /no space/);
  }
  server.isDown = true;
  const away = new ZooKeeper('one:1', { sessionTimeoutMs: 9000 }, server.ports());
  const spoiled = '{"path":"/c","values":{"greeting":{"value":7,"version":1},"x":{"value":1}}}';
  const starting = outcome(
    ConfigCenter.start(away, '/c', { keys, fallback: store(spoiled), timeoutMs: 5000 }),
  );
  await server.pass(5000);
  assert.equal(await starting, 'WaitTimeoutError');
  await away.close();
});

test('a fallback in a later format is not used, and the problem names the format', async () => {
  const text = '{"format":2,"path":"/c","values":{"greeting":{"value":"hello","version":1}}}';
  const fallback = new ConfigFallback(store(text), '/c');
  assert.equal((await fallback.load(keys)).size, 0);
  assert.match(fallback.problem?.message ?? '', /has format 2, but this release reads format 1/);
});

test('a configuration keeps its values after the session has ended', async () => {
  const [server, zk] = await serverAndClient();
  const config = await ConfigCenter.start(zk, '/c', { keys: { limit: keys.limit } });
  const following = outcome(
    (async () => {
      for await (const _ of config.changes());
    })(),
  );
  await server.expire(zk);
  await server.pass(3000);
  assert.equal(await following, 'SessionExpiredError');
  assert.equal(config.failed.aborted, true);
  assert.equal(config.values.limit, 1);
  await config.close();
});

test('a forbidden configuration does not read as its defaults, and recovers', async () => {
  const [server, zk] = await serverAndClient();
  const options = { keys: { limit: keys.limit } };
  await zk.create('/c');
  await zk.create('/c/foreign', '', { acl: adminOnlyAcl });
  const config = await ConfigCenter.start(zk, '/c', options);
  assert.equal(config.problem, null);
  await zk.create('/c/limit', '7', { acl: adminOnlyAcl });
  assert.equal(await outcome(ConfigCenter.start(zk, '/c', options)), 'NoAuthError');
  const state = (): unknown => [config.values.limit, config.current.problems.get('limit')?.name];
  assert.deepEqual(state(), [1, 'NoAuthError']);
  await server.run(zk.setAcl('/c/limit', openAcl), 5000);
  assert.deepEqual(state(), [7, undefined]);

  await zk.setAcl('/c', adminOnlyAcl);
  assert.equal(await outcome(ConfigCenter.start(zk, '/c', options)), 'NoAuthError');
  await server.run(server.disconnect(zk), 2000);
  assert.deepEqual(state(), [7, 'NoAuthError']);
  await server.run(zk.setAcl('/c', openAcl), 5000);
  assert.deepEqual(state(), [7, undefined]);
});

test('the timeout of a rollback covers its reads and its write together', async () => {
  const [server, zk] = await serverAndClient();
  const config = await ConfigCenter.start(zk, '/c', { keys: { limit: keys.limit } });
  await config.set({ limit: 2 });
  server.answerDelayMs = 100;
  const rollBack = outcome(config.rollBack('limit', 0, { timeoutMs: 250 }));
  assert.equal(await server.run(rollBack, 1000), 'WaitTimeoutError');
});

test('a change that arrives while the client closes is no problem of the keys', async () => {
  const [server, zk] = await serverAndClient();
  const config = await server.run(ConfigCenter.start(zk, '/app', { keys: { limit: keys.limit } }));
  await server.run(config.set({ limit: 2 }), 100);
  await server.run(Promise.all([zk.setData('/app/limit', '3'), zk.close()]), 100);
  assert.deepEqual([config.current.values, config.current.problems], [{ limit: 2 }, new Map()]);
});
