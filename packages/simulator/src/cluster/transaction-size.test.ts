import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEnsembleLimits, defaultLimits } from '@meerkat/engine';
import { ErrorCode, noRoomCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import {
  auth,
  create,
  ephemeral,
  exists,
  getChildren,
  getData,
  multi,
  multiErrors,
  type Operation,
  setAcl,
  setData,
} from '../model/operations.ts';

/** Transactions of at most 5 KB. */
const small = { limits: { ...defaultLimits, frameBytesMax: 4096, extraBytesMax: 1024 } };
const authAcl = [{ perms: 31, id: { scheme: 'auth', id: '' } }];

/** The roles, the epoch and the last zxid of each member. */
function stateOf(cluster: ScriptedCluster): { roles: string[]; digests: Set<string> } {
  const roles = cluster.members.map(({ id, role, epoch }) => `${id} ${role} ${epoch}`);
  const digests = cluster.members.map(({ replica }) => {
    assert.ok(replica !== null);
    const { tree, lastProcessedZxid } = replica.state;
    assert.equal(replica.applier.digestMismatches, 0);
    return `${tree.digest.hi} ${tree.digest.lo} ${lastProcessedZxid}`;
  });
  return { roles, digests: new Set(digests) };
}

/**
 * Checks that no member has lost its role since `before`, and that all members have the same state.
 */
function assertUndisturbed(cluster: ScriptedCluster, before: readonly string[]): void {
  cluster.advance(10_000);
  const { roles, digests } = stateOf(cluster);
  assert.deepEqual(roles, before);
  assert.equal(digests.size, 1);
}

test('a multi that would be too long for a packet fails alone, on every member', () => {
  for (const role of ['leading', 'following', 'observing'] as const) {
    const cluster = new ScriptedCluster({ observers: 1 }).start();
    const { roles } = stateOf(cluster);
    const client = cluster.open(cluster.first(role));
    for (let i = 0; i < 30; i++) client.send(...auth('digest', `user${i}:secret`), -4);
    const creates = Array.from({ length: 3000 }, (_, i) => create(`/n-${i}`, { acl: authAcl }));
    assert.deepEqual(
      multiErrors(client.call(...multi(creates))),
      creates.map(() => ErrorCode.marshallingError),
    );
    assert.equal(client.call(...exists('/n-0')).err, ErrorCode.noNode);
    assert.equal(client.call(...multi(creates.slice(0, 50))).err, ErrorCode.ok);
    assert.ok(cluster.notices.some((each) => /is too long for a transaction/.test(each)));
    assertUndisturbed(cluster, roles);
  }
});

test('every kind of write whose transaction would be too long fails alone, and the next ones succeed', () => {
  const cluster = new ScriptedCluster({ config: small }).start();
  const { roles } = stateOf(cluster);
  const client = cluster.open(cluster.first('following'));
  for (let i = 0; i < 30; i++) client.send(...auth('digest', `user${i}:secret`), -4);
  const longAcl = Array.from({ length: 10 }, (_, i) => ({ ...authAcl[0], perms: i + 1 }));
  const acl = longAcl as typeof authAcl;
  assert.equal(client.call(...create('/a')).err, ErrorCode.ok);
  const tooLong: readonly Operation[] = [
    create('/b', { acl }),
    setAcl('/a', acl),
    multi([setData('/a', 'y'), create('/b', { acl })]),
    multi([create('/b', { acl: authAcl }), create('/c', { acl: authAcl }), create('/d', { acl })]),
  ];
  for (const write of tooLong) {
    const reply = client.call(...write);
    const errors = write[0] === OpCode.multi ? multiErrors(reply) : [reply.err];
    assert.deepEqual(new Set(errors), new Set([ErrorCode.marshallingError]));
    assert.equal(client.call(...create('/a/x')).err, ErrorCode.ok);
    assert.equal(
      client.call(OpCode.delete, (w) => {
        w.writeString('/a/x');
        w.writeInt(-1);
      }).err,
      ErrorCode.ok,
    );
  }
  assert.equal(client.call(...exists('/b')).err, ErrorCode.noNode);
  assertUndisturbed(cluster, roles);
});

test('a session with more ephemerals than a closeSession can name ends, and all of them are deleted', () => {
  const cluster = new ScriptedCluster({ observers: 1 }).start();
  const { roles } = stateOf(cluster);
  const client = cluster.open(cluster.first('following'));
  client.call(...create('/e'));
  const name = 'x'.repeat(200);
  for (let start = 0; start < 12_000; start += 1000) {
    const creates = Array.from({ length: 1000 }, (_, i) => ephemeral(`/e/${name}-${start + i}`));
    assert.equal(client.call(...multi(creates)).err, ErrorCode.ok);
  }
  const before = cluster.leader.replica?.state.lastProcessedZxid ?? 0;
  assert.equal(client.call(OpCode.closeSession).err, ErrorCode.ok);
  cluster.advance(100);
  // It is one transaction, so no client can see a part of the znodes deleted.
  assert.equal(cluster.leader.replica?.state.lastProcessedZxid, before + 1);
  for (const member of cluster.members) {
    const reader = cluster.open(member);
    assert.equal(reader.call(...getChildren('/e')).body.readInt(), 0);
  }
  assertUndisturbed(cluster, roles);
});

test('every parent of an ephemeral learns of the end of its session, however many there are', () => {
  const cluster = new ScriptedCluster({ config: small }).start();
  const { roles } = stateOf(cluster);
  const client = cluster.open(cluster.first('following'));
  for (let i = 0; i < 100; i++) {
    const parent = `/${'p'.repeat(100)}-${i}`;
    client.call(...create(parent));
    for (const child of ['a', 'b']) client.call(...ephemeral(`${parent}/${child}`));
  }
  assert.equal(client.call(OpCode.closeSession).err, ErrorCode.ok);
  assertUndisturbed(cluster, roles);
  const reader = cluster.open(cluster.leader);
  assert.equal(reader.call(...exists(`/${'p'.repeat(100)}-99/b`)).err, ErrorCode.noNode);
  // Their logs say the same.
  for (const member of cluster.members) member.crash('power');
  cluster.start().advance(1000);
  cluster.open(cluster.leader).call(...create('/after'));
  cluster.advance(100);
  assert.equal(stateOf(cluster).digests.size, 1);
});

test('a learner is sent a snapshot when the log has a transaction too long for it', () => {
  const limits = { ...defaultLimits, frameBytesMax: 4096, extraBytesMax: 1024 };
  for (const commitLogCount of [500, 2]) {
    const cluster = new ScriptedCluster({ ensemble: () => ({ commitLogCount }) }).start();
    cluster.expectRefusal(/more than learners accept/);
    const late = cluster.first('following');
    const client = cluster.open(cluster.leader);
    client.call(...create('/a'));
    cluster.advance(100);
    late.crash('power');
    // As an older version or a Java server would log it.
    client.call(
      ...multi(Array.from({ length: 100 }, (_, i) => create(`/a/${'x'.repeat(80)}${i}`))),
    );
    for (let i = 0; i < 5; i++) client.call(...create(`/b${i}`));
    for (const member of cluster.members) {
      if (member !== late) member.crash('power');
      member.config = { ...member.config, limits };
    }
    cluster.start(...cluster.members.filter((each) => each !== late).map(({ id }) => id));
    late.start();
    cluster.until(() => late.role === 'following');
    cluster.notices.length = 0;
    cluster.open(cluster.leader).call(...create('/after'));
    cluster.advance(1000);
    assert.equal(stateOf(cluster).digests.size, 1);
  }
});

test('a member with a lower jute.maxbuffer takes a long value from its files and from its leader', () => {
  // The late member gets a DIFF if the leader can send the transaction, and otherwise a snapshot.
  for (const lowered of ['the late member', 'all members']) {
    const cluster = new ScriptedCluster().start();
    const late = cluster.first('following');
    const client = cluster.open(cluster.leader);
    client.call(...create('/before'));
    cluster.advance(100);
    late.crash('power');
    assert.equal(client.call(...create('/long', { data: new Uint8Array(20_000) })).err, 0);
    cluster.advance(100);
    for (const member of cluster.members) {
      if (member !== late) member.crash('power');
      if (member === late || lowered === 'all members')
        member.config = { ...member.config, ...small };
    }
    cluster.start(...cluster.members.filter((each) => each !== late).map(({ id }) => id));
    for (const source of ['its leader', 'its files']) {
      late.start();
      cluster.until(() => late.role === 'following');
      assert.equal(
        cluster
          .open(late)
          .call(...getData('/long'))
          .body.readInt(),
        20_000,
        source,
      );
      late.crash('power');
    }
  }
});

test('a client with more identities than a leader takes fails alone', () => {
  const cluster = new ScriptedCluster({
    observers: 1,
    ensemble: () => ({ limits: { ...defaultEnsembleLimits, forwardedIdsMax: 10 } }),
  }).start();
  const { roles } = stateOf(cluster);
  for (const role of ['following', 'observing'] as const) {
    const server = cluster.server(cluster.first(role));
    const client = ScriptedClient.open(server);
    const other = ScriptedClient.open(server);
    for (let i = 0; i < 9; i++) client.send(...auth('digest', `user${i}:secret`), -4);
    assert.equal(client.call(...create(`/${role}`)).err, ErrorCode.ok);
    client.send(...auth('digest', 'one:more'), -4);
    assert.equal(client.call(...setData(`/${role}`, 'x')).err, ErrorCode.marshallingError);
    assert.equal(other.call(...setData(`/${role}`, 'x')).err, ErrorCode.ok);
    assert.equal(client.call(OpCode.closeSession).err, ErrorCode.ok);
  }
  assertUndisturbed(cluster, roles);
});

test('writes that come faster than a quorum takes them wait or fail, and no member loses its leader', () => {
  const cluster = new ScriptedCluster({
    observers: 1,
    config: { limits: { ...defaultLimits, pendingBytesMax: 10_000 } },
    ensemble: () => ({
      limits: { ...defaultEnsembleLimits, outstandingBytesMax: 20_000, forwardedBytesMax: 10_000 },
    }),
  }).start();
  const { roles } = stateOf(cluster);
  const clients = cluster.members.map((member) => cluster.open(member));
  const data = new Uint8Array(1000);
  for (let i = 0; i < 100; i++) {
    for (const [k, client] of clients.entries()) client.send(...create(`/${k}-${i}`, { data }));
  }
  cluster.advance(10_000);
  const answers = clients.map((client) => client.takeSummary().slice(1));
  for (const own of answers) assert.equal(own.length, 100);
  const failed = answers.flat().filter((each) => each.includes('!'));
  assert.ok(failed.length > 0 && failed.length < 400, String(failed.length));
  assert.ok(
    failed.every((each) => each.endsWith(`!${noRoomCode}`)),
    failed.join(),
  );
  assertUndisturbed(cluster, roles);
});
