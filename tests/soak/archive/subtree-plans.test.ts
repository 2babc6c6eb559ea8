import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { subtreeAt } from '@meerkat/archive';
import { type Acl, creatorAllAcl, openAcl, parsePerms } from '@meerkat/client';
import { openSource } from '#packages/cli/src/past/open-source.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree, problems } from '../../support/archive/edited-tree.ts';
import { ServerProcess } from '../../support/server-process.ts';

const config = {
  ...superuserKey,
  extendedTypesEnabled: 'true',
  enforceQuota: 'true',
  'znode.container.checkIntervalMs': 3_600_000,
};
const server = await ServerProcess.start({ target: 'meerkat', config });
const root = await EditedTree.open(server);
const ann = await EditedTree.open(server, 'ann:a');
const { zk } = root;
after(async () => {
  await Promise.all([zk.close(), ann.zk.close()]);
  await server.stop();
});

function anyone(perms: string): Acl {
  return [{ perms: parsePerms(perms), scheme: 'world', id: 'anyone' }];
}

async function createAll(...paths: string[]): Promise<void> {
  await zk.multi(paths.map((path) => ({ op: 'create', path, data: path })));
}

test('znodes return with their kinds and missing ancestors, but without ephemerals', async () => {
  await createAll('/kinds', '/kinds/a', '/kinds/other');
  await zk.create('/kinds/a/box', null, { mode: 'container', acl: anyone('') });
  await zk.create('/kinds/a/box/ttl', '', { mode: 'persistentWithTtl', ttlMs: 9_000_000 });
  await zk.create('/kinds/a/box/lock', '', { mode: 'ephemeral' });
  const { zxid } = root;
  await zk.deleteTree('/kinds');
  const plan = await root.plan('/kinds/a/box', zxid);
  assert.deepEqual(plan.notes, [{ type: 'ephemeral', path: '/kinds/a/box/lock' }]);
  await root.apply(plan);
  const now = await subtreeAt(await openSource(server.dataDirectory), '/kinds', root.zxid);
  assert.deepEqual(
    now.list().map(({ path, kind, ttlMs, data }) => [path, kind, ttlMs, data?.length]),
    [
      ['/kinds', 'persistent', null, 6],
      ['/kinds/a', 'persistent', null, 8],
      ['/kinds/a/box', 'container', null, undefined],
      ['/kinds/a/box/ttl', 'ttl', 9_000_000, 0],
    ],
  );
  assert.equal((await root.plan('/kinds/a/box', zxid)).parts, 0);
});

test('numbers that were given out after the target are not given out again', async () => {
  await createAll('/numbers');
  const { zxid } = root;
  for (const data of ['1', '2', '3']) {
    await zk.setData('/numbers', data);
    await zk.create('/numbers/n-', '', { mode: 'persistentSequential' });
  }
  await zk.deleteTree('/numbers');
  await zk.create('/numbers', 'from the application');
  const czxid = zk.lastZxid;
  await root.apply(await root.plan('/numbers', zxid));
  const { text, stat } = await zk.getData('/numbers');
  assert.deepEqual([text, stat.version, stat.czxid], ['/numbers', 4, czxid]);
  assert.equal(
    await zk.create('/numbers/n-', '', { mode: 'persistentSequential' }),
    '/numbers/n-0000000003',
  );
});

test('without a superuser, a deleted subtree returns with its versions and counters', async () => {
  await createAll('/steps', '/steps/low', '/steps/high');
  await zk.multi([
    { op: 'setData', path: '/steps/low', data: 'v1', raiseTo: 200_000 },
    { op: 'create', path: '/steps/low/a', raiseTo: 50 },
    { op: 'create', path: '/steps/high/a', raiseTo: 100_002 },
  ]);
  const { zxid } = root;
  const before = await root.dump('/steps', 'version', 'cversion');
  await zk.deleteTree('/steps');
  assert.equal((await ann.apply(await ann.plan('/steps', zxid))).length, 1);
  assert.deepEqual(await root.dump('/steps', 'version', 'cversion'), before);
});

test('without a superuser, the numbers of an existing znode advance in steps up to a limit', async () => {
  await createAll('/again', '/again/low', '/again/high');
  await zk.multi([
    { op: 'setData', path: '/again/low', data: 'v1', raiseTo: 30 },
    { op: 'create', path: '/again/low/a', raiseTo: 50 },
    { op: 'create', path: '/again/high/a', raiseTo: 100_002 },
  ]);
  const { zxid } = root;
  const before = await root.dump('/again/low', 'version', 'cversion');
  await zk.deleteTree('/again');
  await createAll('/again', '/again/low', '/again/high');
  const [refusal, ...others] = problems(await ann.plan('/again', zxid));
  assert.match(refusal ?? '', /^\/again\/high cannot keep its sequence counter/);
  assert.deepEqual(others, []);
  assert.equal((await ann.apply(await ann.plan('/again/low', zxid))).length, 1);
  assert.deepEqual(await root.dump('/again/low', 'version', 'cversion'), before);
});

test('newer znodes and ACLs stay unless their options are given', async () => {
  await createAll('/newer', '/newer/gone');
  await zk.setAcl('/newer/gone', anyone('ra'));
  const { zxid } = root;
  const before = await root.dump('/newer');
  await zk.delete('/newer/gone');
  await createAll('/newer/x', '/newer/x/y');
  await zk.setAcl('/newer', anyone('r'));
  const { edits, notes } = await root.plan('/newer', zxid);
  assert.deepEqual(
    [...edits, ...notes].map(({ type, path }) => `${type} ${path}`),
    ['create /newer/gone', 'otherAcl /newer', 'extra /newer/x', 'extra /newer/x/y'],
  );
  await root.apply(await root.plan('/newer', zxid, { acl: true, deleteExtra: true }));
  assert.deepEqual(await root.dump('/newer'), before);
  assert.equal((await zk.exists('/newer/gone'))?.aversion, 1);
});

test('an ephemeral in the way is a conflict', async () => {
  await createAll('/way', '/way/a');
  const { zxid } = root;
  await zk.delete('/way/a');
  await createAll('/way/locks');
  for (const path of ['/way/a', '/way/locks/1']) await zk.create(path, path, { mode: 'ephemeral' });
  assert.deepEqual(problems(await root.plan('/way', zxid, { deleteExtra: true })), [
    '/way/a is an ephemeral znode now',
    '/way/locks has children that stay',
  ]);
});

test('a plan names missing permissions, also under znodes that it creates, and changes nothing', async () => {
  await createAll('/rights', '/rights/gone', '/rights/gone/child', '/rights/value', '/rights/open');
  await zk.setAcl('/rights/gone', anyone('r'));
  const { zxid } = root;
  await zk.deleteTree('/rights/gone');
  await zk.setData('/rights/value', 'new');
  await zk.setData('/rights/open', 'new');
  await zk.setAcl('/rights/open', anyone('rwa'));
  await createAll('/rights/value/extra');
  await zk.setAcl('/rights/value', anyone('r'));
  const before = await root.dump('/rights', 'version', 'cversion', 'aversion');
  assert.deepEqual(problems(await ann.plan('/rights', zxid, { acl: true, deleteExtra: true })), [
    '/rights/gone/child needs the permission CREATE on /rights/gone, or a superuser',
    '/rights/value needs the permission WRITE on /rights/value, or a superuser',
    '/rights/value/extra needs the permission DELETE on /rights/value, or a superuser',
    '/rights/gone needs the permission ADMIN on /rights/gone, or a superuser',
    '/rights/value needs the permission ADMIN on /rights/value, or a superuser',
  ]);
  assert.deepEqual(await root.dump('/rights', 'version', 'cversion', 'aversion'), before);
  await zk.setAcl('/rights/value', creatorAllAcl);
  await assert.rejects(ann.plan('/rights', zxid), /Cannot read \/rights\/value: .* READ/);
});

test('a masked hash in an ACL is no difference', async () => {
  await zk.create('/masked', '', { acl: [...creatorAllAcl, ...anyone('r')] });
  assert.deepEqual((await ann.plan('/masked', root.zxid, { acl: true })).edits, []);
});

test('quotas return only on request, and a hard quota stops a plan', async () => {
  const quota = '/zookeeper/quota/limited';
  await createAll('/limited', '/limited/a', '/limited/b', quota);
  await zk.create(`${quota}/zookeeper_limits`, 'count=-1,bytes=-1=;countHardLimit=3');
  await zk.create(`${quota}/zookeeper_stats`, 'count=0,bytes=0');
  const { zxid } = root;
  const before = await root.dump(quota);
  await zk.deleteTree('/limited');
  await createAll('/limited', '/limited/c');
  assert.deepEqual(problems(await root.plan('/limited', zxid)), [
    '/limited would have 4 znodes, and its hard quota is 3',
  ]);
  await zk.deleteTree('/limited');
  await zk.deleteTree(quota);
  assert.deepEqual(
    (await root.plan('/', zxid)).edits.map(({ path }) => path),
    ['/limited', '/limited/a', '/limited/b'],
  );
  await root.apply(await root.plan('/limited', zxid, { quotas: true }));
  assert.deepEqual(await root.dump(quota), before);
});

test('a change after the reads of a plan fails its whole transaction', async () => {
  await createAll('/race', '/race/a');
  const { zxid } = root;
  await zk.multi([
    { op: 'delete', path: '/race/a' },
    { op: 'setData', path: '/race', data: 'wrong' },
  ]);
  const plan = await root.plan('/race', zxid);
  await zk.setData('/race', 'newer');
  await assert.rejects(root.apply(plan), /\/race: it has changed since the plan/);
  assert.deepEqual(await root.dump('/race'), [
    { path: '/race', text: 'newer', acl: openAcl, numbers: [] },
  ]);
});

test('a value near the limit returns with its version, and a larger one stops the plan', async () => {
  await createAll('/large');
  await zk.setData('/large', 'x'.repeat(1_048_400));
  const { zxid } = root;
  await zk.delete('/large');
  await using small = await EditedTree.open(server, 'ann:a', 4096);
  assert.match(
    problems(await small.plan('/large', zxid)).join(),
    /^\/large needs a request of .* 4096/,
  );
  await root.apply(await root.plan('/large', zxid));
  const { stat } = await zk.getData('/large');
  assert.deepEqual([stat.dataLength, stat.version], [1_048_400, 1]);
});

test('a subtree that did not exist, and the znodes of the servers, are refused', async () => {
  await zk.sync();
  await assert.rejects(root.plan('/never', root.zxid, { deleteExtra: true }), /did not exist/);
  await assert.rejects(root.plan('/zookeeper/config', root.zxid), /the servers maintain it/);
});
