import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { CreateFlag, ErrorCode, OpCode, Secret } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { superCredentials, superDigest } from '../model/model-reconfig.ts';
import {
  acl,
  auth,
  create,
  ephemeral,
  type Operation,
  remove,
  setData,
} from '../model/operations.ts';

const { ok, apiError } = ErrorCode;
const quotaBytes = 6_400_000;
/** A quarter of the reserve. */
const partBytes = 100_000;

const sized = (bytes: number) => ({ data: new Uint8Array(bytes) });
const container = (path: string) =>
  create(path, { type: OpCode.createContainer, flags: CreateFlag.container });

function start(latencyMs = 0) {
  const digestAuth = { ...defaultReplicaConfig.digestAuth, superDigest: new Secret(superDigest) };
  const server = new InProcessServer({ config: { digestAuth }, disk: { latencyMs } }).start();
  const { tree, quotas } = server.replica.state;
  quotas.data.set(quotaBytes, 1);
  const [leaker, other, operator] = [1, 2, 3].map(() => ScriptedClient.open(server)) as [
    ScriptedClient,
    ScriptedClient,
    ScriptedClient,
  ];
  operator.send(...auth('digest', superCredentials), -4);
  leaker.send(...create('/leak'));
  server.advance(1000);
  leaker.take();
  return { server, tree, quotas, leaker, other, operator };
}

/** Returns the number of writes before the first refusal. */
function fill(client: ScriptedClient, write: (n: number) => Operation): number {
  for (let count = 0; count < 100_000; count++) {
    const { err } = client.call(...write(count));
    if (err === apiError) return count;
    assert.equal(err, ok);
  }
  return assert.fail('no write is refused');
}

/** A znode of a tree in which each has at most two children. */
const spread = (root: string, n: number) => root + (n + 1).toString(2).replace(/./g, '/$&');

for (const [kind, leak] of [
  ['large values', (n) => create(`/leak/${n}`, sized(100_000))],
  ['small znodes', (n) => create(`/leak/${n}`, sized(900))],
  ['ephemerals', (n) => ephemeral(`/leak/${n}`, sized(900))],
  ['containers', (n) => container(`/leak/${'n'.repeat(900)}${n}`)],
  [
    'ACLs',
    (n) => create(`/leak/${n}`, { acl: [...acl('world', 'anyone'), ...acl('digest', `${n}:h`)] }),
  ],
] as [string, (n: number) => Operation][]) {
  test(`a leak of ${kind} stops at the quota, and locks and operators continue`, () => {
    const { tree, leaker, other, operator } = start();
    fill(leaker, leak);
    assert.ok(Math.abs(tree.dataBytes - quotaBytes) < (kind === 'large values' ? 101_000 : 1100));
    const writes = [
      create('/locks', { data: '9' }),
      container('/locks/a'),
      ephemeral('/locks/a/1', sized(5000)),
      setData('/locks', '10'),
    ];
    for (const write of writes) assert.equal(other.call(...write).err, ok);
    assert.equal(other.call(...create('/large', sized(101_000))).err, apiError);
    assert.equal(operator.call(...create('/leak/large', sized(101_000))).err, ok);
  });
}

test('a deletion makes room at once', () => {
  const { leaker } = start();
  fill(leaker, (n) => create(`/leak/${n}`, sized(100_000)));
  for (let n = 0; n < 3; n++) assert.equal(leaker.call(...remove(`/leak/${n}`)).err, ok);
  assert.equal(
    fill(leaker, (n) => create(`/leak/new-${n}`, sized(100_000))),
    3,
  );
});

test('a leak over many parents, and one by a superuser, leave the rest of the reserve', () => {
  const { tree, leaker, other, operator } = start();
  const partsInUse = () => Math.round((100 * (tree.dataBytes - quotaBytes)) / partBytes);
  fill(leaker, (n) => create(spread('/leak', n), sized(448)));
  assert.ok(partsInUse() >= 98 && partsInUse() <= 100, `${partsInUse()}`);
  assert.equal(other.call(...container('/locks')).err, ok);
  fill(operator, (n) => create(`/${n}`, sized(4500)));
  assert.ok(partsInUse() >= 195 && partsInUse() <= 201, `${partsInUse()}`);
  assert.ok(fill(other, (n) => ephemeral(`/locks/${n}`)) > 50);
  assert.equal(leaker.call(...ephemeral('/locks/last')).err, ok);
});

test('a leak of ephemerals through new sessions leaves room for the rule that stops it', () => {
  const { server, leaker, other, operator } = start();
  fill(leaker, (n) => ephemeral(`/leak/${n}`, sized(8000)));
  const leakAs = (name: number) =>
    fill(ScriptedClient.open(server), (n) => ephemeral(`/leak/${name}-${n}`, sized(900)));
  for (let name = 0; name < 10; name++) leakAs(name);
  assert.equal(other.call(...container('/locks')).err, ok);
  for (let name = 10; leakAs(name) > 0; name++);
  assert.equal(operator.call(...create('/rule', sized(1000))).err, ok);
});

test('above a lowered quota, registrations that have ended can return', () => {
  const { server, quotas, leaker } = start();
  const register = (): ScriptedClient[] =>
    Array.from({ length: 50 }, (_, n) => {
      const client = ScriptedClient.open(server);
      assert.equal(client.call(...ephemeral(`/service-${n}`, sized(3000))).err, ok);
      return client;
    });
  const services = register();
  fill(leaker, (n) => create(`/leak/${n}`, sized(8000)));
  quotas.data.set(quotaBytes / 2, 1);
  assert.equal(leaker.call(...create('/leak/more', sized(8000))).err, apiError);
  for (const client of services) client.call(OpCode.closeSession);
  register();
});

test('locks work after another leader has filled the tree beyond the reserve', () => {
  const { quotas, leaker, other } = start();
  assert.equal(other.call(...create('/locks')).err, ok);
  // As if ZooKeeper had led meanwhile.
  quotas.data.bytesMax = 2 * quotaBytes;
  fill(leaker, (n) => create(`/leak/${n}`, sized(100_000)));
  quotas.data.bytesMax = quotaBytes;
  assert.equal(other.call(...ephemeral('/locks/1')).err, ok);
});

test('pending writes count, and a burst of ephemerals leaves half of the reserve', () => {
  const { server, tree, leaker } = start(50);
  for (let n = 0; n < 900; n++) leaker.send(...ephemeral(`/leak/${n}`, sized(8000)));
  server.advance(6000);
  assert.equal(leaker.takeSummary().at(-1), '#901!-100');
  const excessBytes = tree.dataBytes - quotaBytes;
  assert.ok(excessBytes > -10_000 && excessBytes < 2 * partBytes, `${excessBytes}`);
});

test('pending writes count with the size of their blocks, so a burst stays within the quota', () => {
  for (const isCreated of [true, false]) {
    const { server, tree, leaker } = start(50);
    const paths = Array.from({ length: 900 }, (_, n) => `/leak/${n}`);
    if (!isCreated) for (const path of paths) leaker.send(...create(path));
    server.advance(6000);
    // With the name, each value is just too large for a block of 8 KiB, and gets one of 9 KiB.
    const { data } = sized(8192);
    for (const path of paths)
      leaker.send(...(isCreated ? create(path, { data }) : setData(path, data)));
    server.advance(6000);
    const freeBytes = quotaBytes - tree.dataBytes;
    assert.ok(freeBytes >= 0 && freeBytes < 10_000, `${freeBytes}`);
  }
});

test('data far above a lowered quota still gets locks, but no more leak', () => {
  const { tree, quotas, leaker, other, operator } = start();
  fill(leaker, (n) => create(`/leak/${n}`, sized(8000)));
  quotas.data.set(quotaBytes / 2, 1);
  const beforeBytes = tree.dataBytes;
  assert.equal(leaker.call(...create('/leak/more')).err, apiError);
  assert.equal(other.call(...create('/locks')).err, ok);
  for (let i = 0; i < 1000; i++) {
    assert.equal(other.call(...ephemeral('/locks/1')).err, ok);
    assert.equal(other.call(...remove('/locks/1')).err, ok);
  }
  assert.equal(operator.call(...create('/rule', sized(1000))).err, ok);
  fill(leaker, (n) => create(spread('/locks', n)));
  assert.ok(tree.dataBytes - beforeBytes < quotaBytes / 1000);
});

test('the quota of ACLs refuses new ones, but neither known ones nor data', () => {
  const { server, quotas, leaker, other } = start();
  quotas.acl.set(480_000, 1);
  const aclOf = (n: number) => ({ acl: [...acl('world', 'anyone'), ...acl('digest', `${n}:h`)] });
  const count = fill(leaker, (n) => create(`/leak/${n}`, aclOf(n)));
  assert.ok(count > 500 && count < 700, `${count}`);
  assert.match(server.notices.at(-1)?.detail ?? '', /no room for another distinct ACL/);
  assert.equal(leaker.call(...create('/leak/known', { ...aclOf(0), ...sized(900_000) })).err, ok);
  assert.equal(other.call(...ephemeral('/lock', aclOf(1e6))).err, ok);
});
