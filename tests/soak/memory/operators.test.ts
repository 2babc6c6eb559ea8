import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { asSuperuser } from '../../support/admin/superuser.ts';
import { peerTest } from '../../support/peers.ts';
import {
  assertOthersContinue,
  assertWithinCap,
  fill,
  sharesOf,
  start,
} from '../../support/small-member.ts';
import { until } from '../../support/until.ts';
import { WireClient } from '../../support/wire-client.ts';

const { create, exists, getChildren, remove } = operations;

async function startWithClient(t: TestContext) {
  const started = await start(t, 2);
  const client = await WireClient.open(started.small.port);
  t.after(() => client.connection.destroy());
  await client.succeed(create('/leak'));
  const ask = async (
    method: string,
    route: string,
    body: string | Uint8Array<ArrayBuffer> | null = null,
  ) => {
    const type = typeof body === 'string' ? 'application/json' : 'application/octet-stream';
    const headers = { ...asSuperuser, 'if-match': '*', ...(body && { 'content-type': type }) };
    const url = `http://127.0.0.1:${started.adminPort}${route}`;
    const text = await (await fetch(url, { method, headers, body })).text();
    t.diagnostic(`${route}: ${JSON.stringify(sharesOf(started.small))}`);
    return text;
  };
  return { ...started, client, ask };
}

test('an operator deletes a leak whose list of children has no room', async (t) => {
  const { small, client, ask, status } = await startWithClient(t);
  await fill(client, small, 2000, (n) => create(`/leak/${'n'.repeat(1000)}${n}`));
  assert.equal((await client.call(getChildren('/leak'))).err, ErrorCode.marshallingError);
  assert.match(await ask('DELETE', '/api/v1/znodes/leak?recursive&inParts'), /^{"deleted":\d{6}}/);
  assert.equal((await client.call(exists('/leak'))).err, ErrorCode.noNode);
  await until(
    'status is content',
    async () => !/limit is near|are refused/.test((await status()).stdout),
  );
  assertWithinCap(t, small);
});

test('a full member refuses a past state whose names have no room, and goes on', async (t) => {
  const { small, client, ask } = await startWithClient(t);
  // The names fill the quota, so a second copy of them exceeds the cap with any Node.js.
  await fill(client, small, 2000, (n) => create(`/leak/${'n'.repeat(1000)}${n}`));
  const past = await ask('GET', `/api/v1/past/znodes/leak?at=${new Date().toISOString()}`);
  assert.match(past, /"code":"TOOLARGE".*too much memory; the memory has no room for a second/);
  await until('the memory is free again', () => sharesOf(small).now < 0.855);
  await assertOthersContinue(t, small);
  assertWithinCap(t, small);
});

for (const size of [4000, 500_000]) {
  test(`a full member does a small undo, and builds no second tree of values of ${size} bytes`, async (t) => {
    const { small, client, ask } = await startWithClient(t);
    await client.succeed(create('/lost', { data: 'old' }), remove('/lost'));
    const data = new Uint8Array(size).fill(1);
    await fill(client, small, 2e6 / size, (n) => create(`/leak/${n}`, { data }));
    assert.match(
      await ask('POST', '/api/v1/undo', '{"path":"/lost","apply":true}'),
      /"written":\["0x/,
    );
    await client.succeed(exists('/lost'));

    const now = new Date().toISOString();
    // This read keeps only names. Whether its thread fits depends on the version of Node.js.
    const past = await ask('GET', `/api/v1/past/znodes/leak?at=${now}`);
    assert.match(past, /too much memory|^{"path":"\/leak".*"numChildren":\d{3,}}/);
    await ask('GET', '/commands/snapshot?streaming=false');
    const folder = join(small.dataDirectory, 'version-2');
    const newest = readdirSync(folder)
      .filter((name) => name.startsWith('snapshot.'))
      .sort()
      .at(-1);
    const snapshot = readFileSync(join(folder, newest ?? ''));
    assert.match(await ask('POST', '/commands/restore', snapshot), /no room for a second tree/);

    await until('the memory is free again', () => sharesOf(small).now < 0.855);
    await assertOthersContinue(t, small);
    assertWithinCap(t, small);
  });
}

peerTest(
  'a Java follower passes the refusal on, and keeps its clients',
  ['zookeeper.jar'],
  async (t) => {
    const { ensemble, small, leader } = await start(t, 2, 'java');
    assert.equal(leader, small);
    const client = await WireClient.open(ensemble.member(1).port);
    t.after(() => client.connection.destroy());
    // Java keeps its last 500 transactions in its heap, beside the tree.
    const data = new Uint8Array(20_000);
    await fill(client, small, 100, (n) => create(`/${n}`, { data }));
    await assertOthersContinue(t, ensemble.member(1));
    await client.succeed(remove('/0'));
    assertWithinCap(t, small);
  },
);
