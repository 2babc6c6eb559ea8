import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { CreateFlag, OpCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { asSuperuser } from '../../support/admin/superuser.ts';
import { withClient } from '../../support/clients.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { encodeRequest } from '../../support/requests.ts';
import {
  assertOthersContinue,
  assertWithinCap,
  capBytes,
  fill,
  removeAll,
  sharesOf,
  start,
  untilRefused,
} from '../../support/small-member.ts';
import { until } from '../../support/until.ts';
import { WireClient } from '../../support/wire-client.ts';

const { acl, create, exists, getData, multi, onPathWith, remove, setData } = operations;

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
  test(`a leak of ${kind} stops only its client, and the smallest member starts again`, async (t) => {
    const { ensemble, small, leader, status } = await start(t, 1);
    assert.notEqual(leader, small);
    const client = await WireClient.open(leader.port);
    t.after(() => client.connection.destroy());
    await client.succeed(create('/leak'));
    const count = await fill(client, small, batch, leak);
    await until('the leader names the member', () => /of server 1 has no room/.test(leader.log));
    await assertOthersContinue(t, small);
    await until('status warns', async () =>
      /of the memory quota.*of server\.1 is \d+ % full/s.test((await status()).stdout),
    );
    assertWithinCap(t, small);

    await small.kill();
    small.start();
    await ensemble.untilServing();
    await withClient(small, async (zk) => {
      await zk.sync('/');
      assert.ok(((await zk.exists('/leak'))?.numChildren ?? 0) >= count - batch);
    });
    assertWithinCap(t, small);
  });

  test(`a leader has room again after a leak of ${kind} is deleted`, async (t) => {
    const { small, status } = await start(t, 2);
    const [first, second] = [await WireClient.open(small.port), await WireClient.open(small.port)];
    t.after(() => second.connection.destroy());
    await first.succeed(create('/leak'));
    const count = await fill(first, small, batch, leak);
    await first.close();
    if (kind !== 'ephemerals')
      await removeAll(
        second,
        Array.from({ length: count }, (_, n) => name(n)),
      );
    await until(
      'status is content',
      async () => !/limit is near|are refused/.test((await status()).stdout),
    );
    // Their deletion is one step, after which nothing else causes a collection.
    if (kind === 'ephemerals')
      await until('the memory is given back', () => sharesOf(small).now < 0.7);
    const again = await fill(second, small, batch, leak);
    assert.ok(again > count / 2, `${again} after ${count}`);
    assertWithinCap(t, small);
  });
}

for (const [sizes, keptEach] of [
  [[4000, 6000, 9000], 7],
  [[20_000, 50_000, 120_000, 500_000], 2],
] as const) {
  test(`the gaps of deleted values of ${sizes[0]} bytes fill no memory, also after a restart`, async (t) => {
    const { ensemble, small, leader } = await start(t, 1);
    const client = await WireClient.open(leader.port);
    t.after(() => client.connection.destroy());
    await client.succeed(create('/leak'));
    for (const size of sizes) {
      const data = new Uint8Array(size);
      const count = await fill(client, small, Math.ceil(2e6 / size), (n) =>
        create(`/leak/${size}-${n}`, { data }),
      );
      const paths = Array.from({ length: count }, (_, n) => `/leak/${size}-${n}`);
      await removeAll(
        client,
        paths.filter((_, n) => n % keptEach !== 0),
      );
    }
    await fill(client, small, 4, (n) => create(name(n), { data: new Uint8Array(500_000) }));
    assertWithinCap(t, small);
    await small.kill();
    small.start();
    await ensemble.untilServing();
    await assertOthersContinue(t, small);
    assertWithinCap(t, small);
  });
}

test('the memory of deleted small znodes holds large values', async (t) => {
  const { small } = await start(t, 2);
  const client = await WireClient.open(small.port);
  t.after(() => client.connection.destroy());
  await client.succeed(create('/leak'));
  const count = await fill(client, small, 500, (n) =>
    create(name(n), { data: new Uint8Array(4000) }),
  );
  await removeAll(
    client,
    Array.from({ length: count }, (_, n) => name(n)),
  );
  await fill(client, small, 4, (n) => create(name(n), { data: new Uint8Array(500_000) }));
  assertWithinCap(t, small);
});

test('a snapshot follows the deletion of a million znodes, and not that of large values', async (t) => {
  const { small } = await start(t, 2);
  const client = await WireClient.open(small.port);
  t.after(() => client.connection.destroy());
  await client.succeed(create('/leak'));
  const data = new Uint8Array(500_000);
  const paths = Array.from({ length: 300 }, (_, n) => name(n));
  for (const path of paths) await client.succeed(create(path, { data }));
  const snapshots = () =>
    readdirSync(join(small.dataDirectory, 'version-2')).filter((file) =>
      /^snapshot\.\w+$/.test(file),
    );
  const { length } = snapshots();
  await removeAll(client, paths);
  // The server looks every two seconds.
  await delay(7000);
  assert.equal(snapshots().length, length);
  // These are too few transactions for the usual snapshot.
  for (const operation of [create, remove]) {
    for (let at = 0; at < 1_200_000; at += 4000)
      await client.succeed(multi(Array.from({ length: 4000 }, (_, n) => operation(name(at + n)))));
  }
  await until('there is a further snapshot', () => snapshots().length === length + 1);
});

test('a leak of watches stops only its client, and leaves room when it ends', async (t) => {
  const { small } = await start(t, 2);
  const [client, other] = [await WireClient.open(small.port), await WireClient.open(small.port)];
  t.after(() => other.connection.destroy());
  const watches = await untilRefused(client, 2000, (n) => exists(`/${'w'.repeat(240)}/${n}`, true));
  // Half of the share is an eighth of the memory, and a watch takes under 400 bytes.
  assert.ok(watches > capBytes / 8 / 400, `${watches}`);
  const data = new Uint8Array(500_000);
  await other.succeed(create('/leak', { data }), exists('/leak', true));
  await assertOthersContinue(t, small);
  await client.close();
  await fill(other, small, 4, (n) => create(name(n), { data }));
  assertWithinCap(t, small);
});

test('a leak of sessions stops only its address, where an operator can still block it', async (t) => {
  const { small, adminPort } = await start(t, 2);
  const client = await WireClient.open(small.port);
  t.after(() => client.connection.destroy());
  const data = new Uint8Array(500_000);
  await fill(client, small, 4, (n) => create(`/${n}`, { data }));
  let count = 0;
  // They leave their sessions behind: connections would need too many descriptors.
  await assert.rejects(async () => {
    for (; count < 20_000; count++) (await WireClient.open(small.port)).connection.destroy();
  });
  assert.ok(count > 1000, `${count}`);
  await until('the log has the reason', () => /memory is short, and its address/.test(small.log));
  await assertOthersContinue(t, small);
  const url = `127.0.0.1:${adminPort}`;
  await runMeerkatOk(['rules', 'block', '127.0.0.1', '--url', url], {
    env: { MEERKAT_AUTH: asSuperuser.authorization },
  });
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
  await until('a client is cut', () => /has (not read|read none of) \d+ bytes/.test(small.log));
  await writer.succeed(remove('/large'));
  assertWithinCap(t, small);
});
