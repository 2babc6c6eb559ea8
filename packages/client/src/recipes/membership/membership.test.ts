import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { openAcl } from '../../base/acl.ts';
import { adminOnlyAcl } from '../../testing/acls.ts';
import { outcome } from '../../testing/fake-client.ts';
import { serverAndTwoClients } from '../../testing/memory-server.ts';
import { GroupMember } from './group-member.ts';
import { PersistentNode } from './persistent-node.ts';

test('a persistent node is created again with its data', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  const node = await PersistentNode.start(zk, '/here/me', 'one');
  await server.remove('/here/me');
  await server.pass(0);
  assert.equal(server.znode('/here/me').owner, zk.sessionId);
  await other.setData('/here/me', 'spoiled');
  await server.pass(0);
  assert.equal(textOf(server.znode('/here/me').data), 'one');
  await node.setData('two');
  await server.remove('/here/me');
  await server.pass(0);
  assert.equal(textOf(server.znode('/here/me').data), 'two');
  await server.disconnect(zk);
  await server.remove('/here/me');
  await server.pass(3000);
  assert.deepEqual(server.children('/here'), ['me']);
  await node.close();
  assert.deepEqual(server.children('/here'), []);
  assert.equal(node.failed.aborted, false);
});

test("a persistent node waits until another session's znode is deleted", async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await other.create('/me', 'theirs', { mode: 'ephemeral' });
  assert.equal(
    await Promise.race([
      outcome(PersistentNode.start(zk, '/me', 'ours', { timeoutMs: 100 })),
      server.pass(200).then(() => 'nothing'),
    ]),
    'WaitTimeoutError',
  );
  const starting = PersistentNode.start(zk, '/me', 'ours');
  await server.pass(0);
  await other.close();
  const node = await starting;
  assert.equal(server.znode('/me').owner, zk.sessionId);
  await server.expire(zk);
  await server.pass(3000);
  assert.equal(node.failed.aborted, true);
  await node.close();
});

test('members of a group see each other join and leave', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const first = await GroupMember.join(one, '/g', 'first', { data: '1' });
  const seen: string[] = [];
  const following = (async () => {
    for await (const members of first.changes()) seen.push([...members.keys()].join());
  })();
  const second = await GroupMember.join(two, '/g', 'second', { data: '2' });
  await server.pass(0);
  assert.equal(textOf(first.members.get('second')), '2');
  await second.setData('22');
  await server.pass(0);
  assert.equal(textOf(first.members.get('second')), '22');
  await second.close();
  await server.pass(0);
  await first.close();
  await following;
  assert.deepEqual([...new Set(seen)], ['first', 'first,second']);
  assert.equal(seen.at(-1), 'first');
  assert.deepEqual(server.children('/g'), []);
});

test("a repeated deletion of a persistent node spares another client's znode", async () => {
  const [server, one, two] = await serverAndTwoClients();
  const mine = await PersistentNode.start(one, '/here', 'mine');
  const waiting = PersistentNode.start(two, '/here', 'theirs');
  server.loseNext(OpCode.delete, 'reply');
  const closed = mine.close();
  const theirs = await waiting;
  const made = await two.exists('/here');
  await server.pass(3000);
  await closed;
  assert.equal((await two.exists('/here'))?.czxid, made?.czxid);
  await theirs.close();
});

test("setData() of a persistent node spares another session's znode", async () => {
  const [server, zk, other] = await serverAndTwoClients();
  const node = await PersistentNode.start(zk, '/me', 'old');
  const theirs = { op: 'create', path: '/me', data: 'theirs', mode: 'ephemeral' } as const;
  await server.run(other.multi([{ op: 'delete', path: '/me' }, theirs]));
  await node.setData('new');
  assert.equal(textOf(server.znode('/me').data), 'theirs');
  await server.run(other.close(), 10);
  assert.equal(textOf(server.znode('/me').data), 'new');
});

test('a persistent node reports a forbidden parent, and returns when it may', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  const node = await PersistentNode.start(zk, '/here/me', '');
  await server.run(Promise.all([other.delete('/here/me'), other.setAcl('/here', adminOnlyAcl)]));
  assert.deepEqual([node.problem?.name, node.failed.aborted], ['NoAuthError', false]);
  await server.run(other.setAcl('/here', openAcl), 5000);
  assert.deepEqual([node.problem, server.exists('/here/me')], [null, true]);
});

test('the timeout of join() covers all its steps, and leaves nothing behind', async () => {
  const [server, zk] = await serverAndTwoClients();
  await zk.create('/g');
  server.answerDelayMs = 10;
  for (let timeoutMs = 5; timeoutMs < 50; timeoutMs += 10) {
    const join = outcome(GroupMember.join(zk, '/g', 'me', { timeoutMs }));
    assert.equal(await server.run(join, 200), 'WaitTimeoutError');
    assert.deepEqual([server.children('/g'), server.watches], [[], 0]);
  }
});

test('a persistent node keeps its data if new data is too large', async () => {
  const [server, zk] = await serverAndTwoClients({ requestBytesMax: 2000 });
  const node = await PersistentNode.start(zk, '/me', 'old');
  assert.equal(await outcome(node.setData('x'.repeat(2000))), 'BadArgumentsError');
  await server.run(server.remove('/me'));
  assert.equal(textOf(server.znode('/me').data), 'old');
});
