import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, before, describe, test } from 'node:test';
import type {
  Deleted,
  DeletePreview,
  ErrorBody,
  ImportReport,
  JobProgress,
  UndoReport,
  Znode,
} from '@meerkat/api';
import {
  BadVersionError,
  connect,
  NoAuthError,
  openAcl,
  readAcl,
  type ZooKeeper,
} from '@meerkat/client';
import {
  beginJournal,
  checkSeries,
  clientLiveTree,
  editsBetween,
  type LiveTree,
  Present,
  persistent,
  planCopy,
  planDeletion,
  planMove,
  planResume,
  planRollBack,
  storedPlan,
  Written,
} from '@meerkat/subtree';
import { digests } from '#packages/server/src/admin/writes/plan-digest.ts';
import { MemoryFolder } from '#packages/simulator/src/subtree/memory-folder.ts';
import { findProgressPlace } from '#packages/subtree/src/apply/progress-znode.ts';
import { fitEdits } from '#packages/subtree/src/plan/fit-edits.ts';
import {
  type AdminServer,
  adminKeys,
  startAdminServer,
} from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, aclFor, refused } from '../../support/admin/api-user.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { until } from '../../support/until.ts';

describe('a change of a subtree does what its preview said', () => {
  let admin: AdminServer;
  let api: ApiUser;
  let zk: ZooKeeper;
  before(async () => {
    admin = await startAdminServer({
      ...superuserKey,
      extendedTypesEnabled: 'true',
      forceSync: 'no',
    });
    api = new ApiUser(admin.url).as('super:s3');
    zk = await connect(admin.server.connectString, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  async function createChildren(parent: string, count: number): Promise<void> {
    await zk.create(parent);
    for (let at = 0; at < count; at += 5000) {
      const length = Math.min(5000, count - at);
      await zk.multi(
        Array.from({ length }, (_, n) => ({ op: 'create', path: `${parent}/${1e6 + at + n}` })),
      );
    }
  }
  const transfer = (query: string) => api.send('POST', query, { json: {} });
  const undo = (json: object) => accepted<UndoReport>(api.send('POST', '/undo', { json }));
  const conflictOf = async (from: string): Promise<string> =>
    (await refused(api.send('POST', '/undo', { json: { from, apply: true } }), 409, 'CANNOTUNDO'))
      .message;
  const changes: Record<string, (path: string) => Promise<unknown>> = {
    'other data': (path) => zk.setData(path, 'newer'),
    'another ACL': (path) => zk.setAcl(path, aclFor('ann:a')),
    'a new child': (path) => zk.create(`${path}/new`),
    'a replacement': (path) => zk.delete(path).then(() => zk.create(path)),
  };

  for (const [name, change] of Object.entries(changes)) {
    test(`${name} after the preview stops a delete, a copy and a move`, async () => {
      const root = await zk.create('/t-', '', { mode: 'persistentSequential' });
      await zk.create(`${root}/a`);
      const ends = `from=${root}&to=${root}-to`;
      const deletion = await accepted<DeletePreview>(api.delete(`${root}?recursive&dryRun`));
      const copy = await accepted<ImportReport>(transfer(`/copy?${ends}&dryRun`));
      const move = await accepted<ImportReport>(transfer(`/move?${ends}&dryRun`));
      await change(`${root}/a`);
      await refused(api.delete(`${root}?recursive&digest=${deletion.digest}`), 412, 'BADVERSION');
      await refused(transfer(`/copy?${ends}&digest=${copy.digest}`), 412, 'BADVERSION');
      await refused(transfer(`/move?${ends}&digest=${move.digest}`), 412, 'BADVERSION');
      assert.deepEqual([await zk.getChildren(root), await zk.exists(`${root}-to`)], [['a'], null]);
    });
  }

  test('changes beside a subtree leave its preview valid', async () => {
    await createChildren('/calm', 2);
    const { digest } = await accepted<ImportReport>(transfer('/move?from=/calm&to=/moved&dryRun'));
    await createChildren('/calm-other', 1);
    const { applied } = await accepted<ImportReport>(
      transfer(`/move?from=/calm&to=/moved&digest=${digest}`),
    );
    assert.deepEqual([applied, await zk.exists('/calm')], [true, null]);
  });

  test('the data of a parent may change after the preview of a deletion below it', async () => {
    await createChildren('/busy', 1);
    const { digest } = await accepted<DeletePreview>(api.delete('/busy/1000000?dryRun'));
    await zk.setData('/busy', 'newer');
    assert.equal(
      (await accepted<Deleted>(api.delete(`/busy/1000000?digest=${digest}`))).deleted,
      1,
    );
  });

  test('a long import is not stopped by its own write to the root', async () => {
    await zk.create('/refill', 'old');
    const lines = Array.from({ length: 70_000 }, (_, at) => `{"path":"/${at}"}\n`);
    const text = `{"path":"/","data":"new"}\n${lines.join('')}`;
    const report = await accepted<ImportReport>(api.import('path=/refill&overwrite', text));
    assert.deepEqual([report.applied, await zk.getAllChildrenNumber('/refill')], [true, 70_000]);
  });

  test('deleteall goes on when other clients delete some of its znodes', async () => {
    await createChildren('/eaten', 2500);
    const plan = (tree: LiveTree) => planDeletion(tree, '/eaten', { isUnconditional: true });
    const { apply } = await checkSeries(clientLiveTree(zk, 1_048_575), { plan }, false);
    for (const name of [1_000_000, 1_001_500, 1_001_501]) await zk.delete(`/eaten/${name}`);
    const written = new Written('copy');
    await apply(written);
    assert.deepEqual([written.editCount, await zk.exists('/eaten')], [2498, null]);
  });

  test('a confined user moves a read-only znode with its numbers, and a rule is a conflict', async () => {
    await zk.create('/bobs');
    await zk.create('/shown');
    const rule = { kind: 'confine', client: 'digest:bob', write: ['/bobs'], read: ['/shown'] };
    await accepted(api.send('POST', '/rules', { json: rule }));
    await using bob = await connect(admin.server.connectString, {
      auth: [{ scheme: 'digest', auth: 'bob:b' }],
    });
    await bob.create('/bobs/a');
    await bob.create('/bobs/a/fixed');
    await bob.delete(await bob.create('/bobs/a/gone'));
    await bob.setData('/bobs/a/fixed', 'v1');
    await bob.setAcl('/bobs/a/fixed', readAcl);
    const tree = clientLiveTree(bob, 1_048_575);
    const move = await checkSeries(
      tree,
      { plan: (own) => planMove(own, '/bobs/a', '/bobs/b') },
      true,
    );
    assert.deepEqual([move.preview.conflicts, move.preview.isExact], [[], true]);
    await move.apply(new Written('copy'));
    const stats = [await bob.exists('/bobs/b'), await bob.exists('/bobs/b/fixed')];
    assert.deepEqual([stats[0]?.cversion, stats[1]?.version], [3, 1]);
    const copy = await checkSeries(
      tree,
      { plan: (own) => planCopy(own, '/bobs/b', '/shown/b') },
      true,
    );
    assert.match(copy.preview.conflicts[0]?.reason ?? '', /by a rule/);
    assert.match(
      (await findProgressPlace(tree, 1n, [{ type: 'set', path: '/bobs/b', from: null, to: null }]))
        ?.path ?? '',
      /^\/bobs\/\./,
    );
  });

  test('an import stops for a znode that its preview has found unchanged, and for another file', async () => {
    await zk.create('/in', 'same');
    const [text, other] = ['a', 'b'].map(
      (data) => `{"path":"/","data":"same"}\n{"path":"/k","data":"${data}"}`,
    );
    const { digest } = await accepted<ImportReport>(
      api.import('path=/in&overwrite&dryRun', text as string),
    );
    await refused(
      api.import(`path=/in&overwrite&digest=${digest}`, other as string),
      412,
      'BADVERSION',
    );
    await zk.setData('/in', 'newer');
    await refused(
      api.import(`path=/in&overwrite&digest=${digest}`, text as string),
      412,
      'BADVERSION',
    );
    assert.equal((await zk.getData('/in')).text, 'newer');
  });

  test('a move keeps kinds, versions and counters, and one undo takes it back', async () => {
    await zk.create('/q', '', { mode: 'container' });
    for (let i = 0; i < 3; i++) await zk.create('/q/n-', '', { mode: 'persistentSequential' });
    await zk.create('/q/ttl', '', { mode: 'persistentWithTtl', ttlMs: 3_600_000 });
    await zk.multi([
      { op: 'delete', path: '/q/n-0000000000' },
      { op: 'setData', path: '/q', data: 'v1' },
    ]);
    await accepted(transfer('/move?from=/q&to=/r'));
    const [parent, ttl] = [
      await api.get<Znode>('/znodes/r'),
      await api.get<Znode>('/znodes/r/ttl'),
    ];
    assert.deepEqual(
      [parent.kind, parent.stat.version, parent.stat.cversion, ttl.kind],
      ['container', 1, 5, 'ttl'],
    );
    await undo({ path: '/q', apply: true });
    assert.deepEqual([(await zk.getChildren('/q')).length, await zk.exists('/r')], [3, null]);
  });

  test('the preview of a move has its conflicts', async () => {
    await createChildren('/m', 1);
    await createChildren('/large', 20_000);
    for (const [ends, detail] of [
      ['from=/m&to=/large', /exists already/],
      ['from=/m&to=/m/in', /into itself/],
      ['from=/large&to=/free', /too large for one transaction/],
    ] as const) {
      const { entries } = await accepted<ImportReport>(transfer(`/move?${ends}&dryRun`));
      assert.match(entries[0]?.detail ?? '', detail);
    }
  });

  test('a copy that lacks a permission in its last part writes nothing', async () => {
    await createChildren('/src', 5000);
    await createChildren('/src/z', 1);
    await zk.setAcl('/src/z', readAcl);
    const tree = clientLiveTree(zk, 1_048_575);
    const { preview } = await checkSeries(
      tree,
      { plan: (own) => planCopy(own, '/src', '/dst') },
      false,
    );
    assert.deepEqual(
      preview.conflicts.map(({ path }) => path),
      ['/dst/z/1000000'],
    );
    assert.equal(await zk.exists('/dst'), null);
  });

  test('a series that is too long to be kept stops at a change, and keeps that znode', async () => {
    await createChildren('/long', 80_000);
    const series = {
      plan: (tree: LiveTree) => planDeletion(tree, '/long'),
      digests,
    };
    const { apply } = await checkSeries(clientLiveTree(zk, 1_048_575), series, false);
    await zk.setData('/long/1009000', 'newer');
    const written = new Written('copy');
    await assert.rejects(apply(written), /has changed since the plan/);
    assert.equal(written.editCount, 8000);
    assert.equal(await zk.getAllChildrenNumber('/long'), 72_000);
  });

  test('a cancelled job says what it has written, and undo takes that back', async () => {
    await createChildren('/slow', 60_000);
    const id = randomUUID();
    const job = api.with({ headers: { 'meerkat-job': id } });
    const deletion = job.delete('/slow?recursive');
    await until('the deletion has begun', async () => {
      const progress = (await api.send('GET', `/jobs/${id}`)).json<JobProgress>();
      return progress.name === 'Writing' && progress.done > 0;
    });
    assert.equal((await api.send('DELETE', `/jobs/${id}`)).status, 204);
    const { deleted = 0, written }: ErrorBody = await refused(deletion, 409, 'CANCELLED');
    assert.equal(await zk.getAllChildrenNumber('/slow'), 60_000 - deleted);
    await undo({ ...written, apply: true });
    assert.equal(await zk.getAllChildrenNumber('/slow'), 60_000);
    await refused(api.send('GET', `/jobs/${id}`), 404, 'NOTFOUND');
  });

  test('an undo writes no value under a wider ACL than it had', async () => {
    const anonymous = await connect(admin.server.connectString);
    const seen: string[] = [];
    await zk.create('/key', 'secret', { acl: aclFor('ann:a') });
    const from = `0x${(await zk.setData('/key', 'public')).mzxid.toString(16)}`;
    await zk.setAcl('/key', openAcl);
    const to = `0x${zk.lastZxid.toString(16)}`;
    assert.match(await conflictOf(from), /wider ACL/);
    await anonymous.addWatch('/key', ({ type }) => void seen.push(type));
    assert.equal((await undo({ from, to, apply: true })).written.length, 2);
    await assert.rejects(anonymous.getData('/key'), NoAuthError);
    assert.deepEqual([(await zk.getData('/key')).text, seen], ['secret', []]);
    await anonymous.close();
  });

  test('an undo shows neither value to the other user of a znode that was handed over', async () => {
    const seen: string[] = [];
    const ann = await connect(admin.server.connectString);
    const cay = await connect(admin.server.connectString);
    await Promise.all([ann.addAuth('digest', 'ann:a'), cay.addAuth('digest', 'cay:c')]);
    await zk.create('/handed', 'of ann', { acl: aclFor('ann:a') });
    await zk.setAcl('/handed', aclFor('cay:c'));
    const from = `0x${zk.lastZxid.toString(16)}`;
    const to = `0x${(await cay.setData('/handed', 'of cay')).mzxid.toString(16)}`;
    for (const user of [ann, cay])
      await user.addWatch('/handed', ({ type }) => void seen.push(type));
    assert.deepEqual((await undo({ from, to })).plan.edits, [
      { type: 'set', path: '/handed' },
      { type: 'setAcl', path: '/handed' },
    ]);
    assert.equal((await undo({ from, to, apply: true })).written.length, 3);
    await assert.rejects(cay.getData('/handed'), NoAuthError);
    assert.deepEqual([(await ann.getData('/handed')).text, seen], ['of ann', []]);
    const again = await undo({ from, to });
    assert.deepEqual([again.plan.edits, again.conflicts], [[], []]);
    await Promise.all([ann.close(), cay.close()]);
  });

  /** Returns the plan that gives a new znode of ann and bob to ann and cay, with another value. */
  async function planHandOver(tree: LiveTree, path: string) {
    const from = {
      data: Buffer.from('of bob'),
      acl: [...aclFor('ann:a'), ...aclFor('bob:b', 'r')],
    };
    await zk.create(path, from.data, { acl: from.acl });
    const present = await Present.synced(tree);
    await present.read([path]);
    const before = { ...persistent, data: from.data, acl: present.znodes.get(path)?.acl ?? [] };
    const readers = aclFor('cay:c').map(({ perms, ...id }) => ({ perms, id }));
    const acl = [...before.acl.slice(0, 1), ...readers];
    const edits = editsBetween(path, before, { ...persistent, data: Buffer.from('of cay'), acl });
    const curtain = { path, acl: before.acl.slice(0, 1), isClosed: false };
    const plan = { ...(await fitEdits(edits, present)), minimums: new Map(), notes: [], curtain };
    const stored = storedPlan({ ...plan, branches: [[], []] });
    return beginJournal(new MemoryFolder(), [stored], () => tree.sync());
  }

  test('a resumed undo gives no temporary ACL to a root that it skips', async () => {
    const tree = clientLiveTree(zk, 1_048_575);
    const journal = await planHandOver(tree, '/skipped');
    assert.deepEqual(
      (await Array.fromAsync(planResume(tree, journal)))[0].curtain,
      journal.plan.curtain,
    );
    await zk.setData('/skipped', 'newer');
    const [{ edits, curtain, conflicts }] = await Array.fromAsync(planResume(tree, journal));
    assert.deepEqual([edits, curtain], [[], null]);
    assert.doesNotMatch(JSON.stringify(conflicts), /temporary/);
  });

  test('an interrupted undo says which znode keeps a temporary ACL', async () => {
    const tree = clientLiveTree(zk, 1_048_575);
    const journal = await planHandOver(tree, '/half');
    journal.save({ ...journal.progress, written: 1, sent: 1 });
    await zk.setAcl('/half', aclFor('ann:a'));
    await zk.setData('/half', 'newer');
    for (const plan of [planResume, planRollBack]) {
      const [{ edits, conflicts }] = await Array.fromAsync(plan(tree, journal));
      assert.deepEqual(edits, []);
      assert.match(conflicts.at(-1)?.reason ?? '', /keeps a temporary ACL/);
    }
  });

  test('an undo does not open a znode that has got a newer value', async () => {
    await zk.create('/closed', 'public');
    await zk.setAcl('/closed', aclFor('ann:a'));
    const from = `0x${zk.lastZxid.toString(16)}`;
    assert.deepEqual((await undo({ from })).conflicts, []);
    await zk.setData('/closed', 'secret');
    assert.match(await conflictOf(from), /more clients/);
  });

  test('a user may raise only the numbers of a znode that the same transaction creates', async () => {
    const raises = (path: string) =>
      [
        { op: 'setData', path, data: '', raiseTo: 7 },
        { op: 'create', path: `${path}/child`, raiseTo: 9 },
      ] as const;
    await zk.multi([{ op: 'create', path: '/own' }, ...raises('/own')]);
    const stat = await zk.exists('/own');
    assert.deepEqual([stat?.version, stat?.cversion], [7, 17]);
    for (const raise of raises('/own')) await assert.rejects(zk.multi([raise]), NoAuthError);
  });

  test('an expectation tells nothing to a client that may not write', async () => {
    const { stat } = await zk.createWithStat('/probed', '', { acl: aclFor('bob:b') });
    for (const czxid of [Number(stat.czxid), 1]) {
      const write = { op: 'setData', path: '/probed', data: '', expect: { czxid } } as const;
      await assert.rejects(zk.multi([write]), NoAuthError);
      await assert.rejects(zk.setAcl('/probed', openAcl, { expect: { czxid } }), NoAuthError);
    }
    await assert.rejects(zk.setAcl('/own', openAcl, { expect: { version: 6 } }), BadVersionError);
  });
});

test('the digest of a preview holds after a change of the memory limit', async (t) => {
  const { server, url } = await startAdminServer({ ...superuserKey, memoryLimit: '512M' });
  t.after(() => server.stop());
  const port = Number(new URL(url).port);
  const api = new ApiUser(url).as('super:s3');
  // The names take two runs of the small limit, and one of the large. The newest sort first.
  const names = Array.from({ length: 3000 }, (_, n) => `${9999 - n}`.padEnd(1000, 'n'));
  const zk = await connect(server.connectString);
  await zk.create('/wide');
  await Promise.all(names.map((name) => zk.create(`/wide/${name}`)));
  await zk.close();
  const copy = '/copy?from=/wide&to=/copy';
  const copied = await accepted<ImportReport>(api.send('POST', `${copy}&dryRun`, { json: {} }));
  const deletion = await accepted<DeletePreview>(api.delete('/wide?recursive&dryRun'));
  await server.stop();
  await server.restart({ config: { ...adminKeys(port), ...superuserKey, memoryLimit: '4G' } });
  await until(
    'the admin server answers',
    async () => (await fetch(`${url}/health/ready`).catch(() => undefined))?.ok,
  );
  await accepted(api.send('POST', `${copy}&digest=${copied.digest}`, { json: {} }));
  const { deleted } = await accepted<Deleted>(
    api.delete(`/wide?recursive&digest=${deletion.digest}`),
  );
  assert.equal(deleted, 3001);
});
