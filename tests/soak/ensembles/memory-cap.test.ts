import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { Ensemble } from '../../harness/ensemble.ts';
import { runMeerkat } from '../../harness/meerkat.ts';
import { freePort } from '../../harness/ports.ts';
import type { ServerProcess } from '../../harness/server-process.ts';
import { until } from '../../harness/until.ts';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { withClient } from '../../support/clients.ts';
import { encodeRequest } from '../../support/requests.ts';
import { WireClient } from '../../support/wire-client.ts';

/* A client of the leader leaks. A follower has the least memory, so its limit has to count. */

const { acl, create, exists, getData, multi, onPathWith, remove, setData } = operations;
const capBytes = 400 * 2 ** 20;

async function start(t: TestContext, smallId: number) {
  const adminPort = await freePort();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat'],
    config: {
      forceSync: 'no',
      tickTime: 2000,
      maxClientCnxns: 0,
      // The leaking clients send no pings.
      minSessionTimeout: 600_000,
      maxSessionTimeout: 600_000,
      maxEphemeralsPerSession: 0,
    },
    memberOptions: (id) => ({
      config:
        id === smallId ? { ...adminKeys(adminPort), memoryLimit: `${capBytes / 2 ** 20}M` } : {},
      environment: id === smallId ? { NODE_OPTIONS: '--max-old-space-size=200' } : {},
    }),
  });
  await ensemble.start();
  const status = () => runMeerkat(['status', '--url', `127.0.0.1:${adminPort}`]);
  return { ensemble, small: ensemble.member(smallId), leader: await ensemble.leader(), status };
}

function assertWithinCap(t: TestContext, { pid }: ServerProcess): void {
  const peakKb = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  t.diagnostic(`the peak was ${Math.round((100 * 1024 * peakKb) / capBytes)} % of the cap`);
  assert.ok(1024 * peakKb < capBytes, `${peakKb} KB`);
}

const name = (n: number): string => `/leak/${n}`;
const leaks: readonly (readonly [string, batch: number, (n: number) => operations.Operation])[] = [
  ['large values', 20, (n) => create(name(n), { data: new Uint8Array(500_000) })],
  ['small znodes', 2000, (n) => create(name(n), { data: new Uint8Array(400) })],
  [
    'ephemerals',
    2000,
    (n) => create(name(n), { data: new Uint8Array(400), flags: CreateFlag.ephemeral }),
  ],
  [
    'ACLs',
    1000,
    (n) =>
      create(name(n), {
        acl: [...acl('world', 'anyone'), ...acl('digest', `user${n}:${'h'.repeat(28)}`)],
      }),
  ],
];

for (const [kind, batch, leak] of leaks) {
  test(`a leak of ${kind} ends in refusals, and the smallest member starts again`, async (t) => {
    const { ensemble, small, leader, status } = await start(t, 1);
    assert.notEqual(leader, small);
    const client = await WireClient.open(leader.port);
    t.after(() => client.connection.destroy());
    await client.succeed(create('/leak'), create('/counter'));
    let count = 0;
    for (let isRefused = false; !isRefused; ) {
      const answers = await client.pipeline(Array.from({ length: batch }, () => leak(count++)));
      isRefused = answers.some(({ err }) => err === ErrorCode.apiError);
    }
    assert.match(leader.log, /of server 1 has no room/);
    await until('status warns', async () =>
      /of server\.1 is (7\d|80) % full/.test((await status()).stdout),
    );
    assertWithinCap(t, small);
    await withClient(small, async (zk) => {
      await zk.setData('/counter', 'y');
      await zk.getData(name(0));
    });

    await small.kill();
    small.start();
    await ensemble.untilServing();
    await withClient(small, async (zk) => {
      await zk.sync('/');
      assert.ok(((await zk.exists('/leak'))?.numChildren ?? 0) >= count - batch);
      await zk.multi(Array.from({ length: batch }, (_, n) => ({ op: 'delete', path: name(n) })));
      await zk.create('/after', 'room again');
    });
    assertWithinCap(t, small);
  });
}

test('the memory of deleted znodes counts until it is used again or given up', async (t) => {
  const { small, leader, status } = await start(t, 1);
  const client = await WireClient.open(leader.port);
  t.after(() => client.connection.destroy());
  await client.succeed(create('/leak'));
  let [count, kept] = [0, [] as string[]];
  for (const size of [4000, 6000, 9000]) {
    const first = count;
    const data = new Uint8Array(size);
    const fill = () =>
      client.pipeline(Array.from({ length: 500 }, () => create(name(count++), { data })));
    while ((await fill()).every(({ err }) => err === ErrorCode.ok));
    const paths = Array.from({ length: count - first }, (_, at) => name(first + at));
    // One znode stays in each page.
    kept = [...kept, ...paths.filter((_, at) => at % 7 === 0)];
    await client.pipeline(paths.filter((_, at) => at % 7 !== 0).map((path) => remove(path)));
    await delay(2500);
  }
  assertWithinCap(t, small);
  await client.pipeline(kept.map((path) => remove(path)));
  await until('status is content', async () => !/% full/.test((await status()).stdout));
  const large = create('/large', { data: new Uint8Array(900_000) });
  await until('there is room', async () => (await client.call(large)).err === ErrorCode.ok);
});

test('a leak of watches stops only the client that has them', async (t) => {
  const { small } = await start(t, 1);
  const client = await WireClient.open(small.port);
  let count = 0;
  const leak = () => exists(`/${'w'.repeat(200)}/${count++}`, true);
  while (!/watch/.test(small.log))
    await client.pipeline(Array.from({ length: 2000 }, leak)).catch(() => {});
  await withClient(small, async (zk) => {
    await zk.create('/other', new Uint8Array(500_000));
    await zk.addWatch('/other', () => {});
  });
  client.connection.destroy();
  assertWithinCap(t, small);
});

test('clients that read neither replies nor events are cut', async (t) => {
  const { small } = await start(t, 1);
  const writer = await WireClient.open(small.port);
  const path = `/${'e'.repeat(100)}`;
  await writer.succeed(create('/large', { data: new Uint8Array(900_000) }), create(path));
  const stalled: WireClient[] = [];
  t.after(() => {
    for (const { connection } of [writer, ...stalled]) connection.destroy();
  });
  for (let i = 0; i < 300; i++) {
    const client = await WireClient.open(small.port);
    stalled.push(client);
    await client.succeed(onPathWith(OpCode.addWatch, path, 0));
    client.connection.pause();
    client.connection.send(
      ...Array.from({ length: 20 }, (_, xid) => encodeRequest(xid + 9, ...getData('/large'))),
    );
  }
  for (let i = 0; i < 100; i++)
    await writer.succeed(multi(Array.from({ length: 100 }, () => setData(path, ''))));
  assert.match(small.log, /it has not read \d+ bytes/);
  await writer.succeed(remove('/large'));
  assertWithinCap(t, small);
});
