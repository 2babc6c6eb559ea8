import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { CostList, RuleList, SessionList, Znode } from '@meerkat/api';
import { connect, NoAuthError } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire.ts';

async function clientOf(t: TestContext, servers: string, auth: string) {
  const zk = await connect(servers, { auth: [{ scheme: 'digest', auth }] });
  t.after(() => zk.close());
  return zk;
}

test('an operator finds, confines and stops a client through any member', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    config: {
      ...superuserKey,
      syncLimit: 240,
      'audit.enable': 'true',
      'audit.format': 'json',
      'admin.writes': 'open',
    },
  });
  const superuser = new ApiUser(urlOf(1), { headers: asSuperuser });
  const ann = new ApiUser(urlOf(2)).as('ann:a');
  const meerkat = (...args: string[]) =>
    runMeerkat([...args, '--url', urlOf(1)], { env: { MEERKAT_AUTH: asSuperuser.authorization } });
  const zk = await clientOf(t, ensemble.member(2).connectString, 'ann:a');
  const other = await clientOf(t, ensemble.member(3).connectString, 'bob:b');
  await other.create('/secret');
  await other.create('/secret/hidden', 'classified');
  await other.create('/secret/hidden-lock', '', { mode: 'ephemeral' });
  await other.create('/shared');
  await other.addWatch('/secret/hidden', () => {});

  await t.test('costs add up over all members, also those of ended sessions', async () => {
    for (const path of ['/ann', '/ann/large', '/ann/large/value'])
      await zk.create(path, new Uint8Array(500_000));
    const { address, user, subtree } = await until('ann is the first', async () => {
      const passing = await clientOf(t, ensemble.member(3).connectString, 'ann:a');
      await passing.sync('/');
      for (let i = 0; i < 5; i++) await passing.getData('/ann/large/value');
      await passing.close();
      const costs = await superuser.get<CostList>('/costs');
      return costs.user[0]?.cause === 'bytes' && costs.user[0].newSessionsPerSecond > 0 && costs;
    });
    const names = [address[0], user[0], subtree[0], subtree[1]].map((cost) => cost?.name);
    assert.deepEqual(names, ['127.0.0.1', 'digest:ann', '/ann', '/ann/large']);
    assert.match((await meerkat('sessions', '--by', 'user')).stdout, /^USER .*\ndigest:ann /);
  });

  await t.test(
    'the largest subtrees are named at any depth, also those of empty znodes',
    async () => {
      const queue = '/secret/hidden/deep/queue';
      for (const path of ['/secret/hidden/deep', queue]) await other.create(path);
      await Promise.all(Array.from({ length: 500 }, (_, i) => other.create(`${queue}/${i}`)));
      const listed = async () => (await meerkat('sessions', '--by', 'subtree')).stdout;
      await until('all are counted', async () => /\/deep\/queue +500 +0 B/.test(await listed()));
      const { largest = [] } = await superuser.get<CostList>('/costs?by=subtree');
      assert.deepEqual(
        largest.map(({ path }) => path),
        ['/', '/ann', '/ann/large', queue],
      );
    },
  );

  await t.test('a session that was left on another member has its address', async () => {
    (await RawConnection.connect(ensemble.member(3).port)).destroy();
    await until('it is listed', async () => {
      const { sessions } = await superuser.get<SessionList>('/sessions?address=127.0.0.1');
      return sessions.some(({ state }) => state === 'disconnected');
    });
  });

  await t.test('mistakes and other users are refused', async () => {
    const set = (json: object, user = superuser) => user.send('POST', '/rules', { json });
    await refused(set({ kind: 'block', client: 'digest:bob' }, ann), 403, 'NOAUTH');
    for (const [rule, message] of [
      [{ kind: 'block', client: 'zk1.example:2181' }, /expected a scheme of this ensemble/],
      [{ kind: 'block', client: 'member:zk3' }, /expected a scheme of this ensemble/],
      [{ kind: 'block', client: 'digest:super' }, /is a superuser/],
      [{ kind: 'block', client: 'ip:10.0.0.256' }, /expected ip: with an address/],
      [{ kind: 'limit', client: 'digest:bob' }, /a positive number/],
      [{ kind: 'confine', client: 'digest:bob' }, /has no subtree/],
      [{ kind: 'confine', client: 'digest:bob', write: [], read: [] }, /has no subtree/],
    ] as const) {
      assert.match((await refused(set(rule), 400, 'BADARGUMENTS')).message, message);
    }
    assert.match((await meerkat('rules', 'block', '::1', '--bytes', '1')).stderr, /only for/);
    assert.match((await meerkat('rules', 'remove', '::1')).stderr, /ip:::1 has none/);
    assert.equal((await meerkat('rules')).stdout, 'There are no rules.\n');
  });

  await t.test('a confinement holds for an open connection when the command returns', async () => {
    const { code, stdout } = await meerkat(
      'rules',
      'confine',
      'digest:ann',
      '/ann',
      '--read',
      '/shared',
    );
    assert.equal(code, 0);
    assert.match(
      stdout,
      /digest:ann +confine +writes \/ann, reads \/shared\n\nAll members enforce/,
    );
    assert.match(stdout, /The new rule meets 1 connection\./);
    await assert.rejects(zk.getData('/secret/hidden'), NoAuthError);
    await assert.rejects(zk.setData('/shared', ''), NoAuthError);
    await zk.setData('/ann', 'mine');
    assert.equal((await ann.get<Znode>('/znodes/shared')).permissions, 'r');
    const audit = join(ensemble.member(1).dataDirectory, 'audit/zookeeper_audit.log');
    await until('it is audited', () => /setRule.*digest:ann/.test(readFileSync(audit, 'utf8')));
  });

  await t.test('no route shows a confined user another subtree, or whether it exists', async () => {
    const routes = (path: string): string[] => [
      ...['', '?children', '?acl'].map((query) => `/api/v1/znodes${path}${query}`),
      ...['changes', 'revisions', 'export', 'watches', 'locks', 'sessions'].map(
        (route) => `/api/v1/${route}?path=${path}`,
      ),
      `/api/v1/past/znodes${path}?at=0x100000008`,
    ];
    const lists = ['changes', 'watches', 'locks', 'sessions', 'costs', 'cluster', 'rules'];
    const others = [
      '/api/v1/costs?by=subtree',
      ...[...lists, `sessions/0x${other.sessionId.toString(16)}`].map((each) => `/api/v1/${each}`),
      ...['dump', 'watches', 'watches_by_path', 'snapshot'].map((each) => `/commands/${each}`),
    ];
    const ask = (route: string) => request(urlOf(3) + route, ann.options);
    for (const route of [...routes('/'), ...routes('/secret'), ...others]) {
      assert.doesNotMatch((await ask(route)).text, /hidden|classified/, route);
    }
    const statuses = (path: string) =>
      Promise.all(routes(path).map(async (route) => `${(await ask(route)).status}`));
    assert.deepEqual(await statuses('/secret/hidden'), await statuses('/secret/missing'));
    await refused(ann.set('/secret/hidden', ''), 403, 'NOAUTH');
    const past = await refused(ann.send('GET', '/revisions?path=/ann'), 403, 'NOAUTH');
    assert.match(past.message, /not even in your own subtrees/);
    await refused(ann.send('POST', '/statistics/reset', { json: {} }), 403, 'NOAUTH');
    await accepted(ann.set('/ann', ''));
  });

  await t.test(
    'a block for a time closes the connections, and leaves the confinement',
    async () => {
      assert.match(
        (await meerkat('rules', 'block', 'digest:ann', '--for', '1h')).stdout,
        /for another/,
      );
      await until('it is closed', () => zk.state.status !== 'connected');
      await refused(ann.send('GET', '/znodes/ann'), 403, 'FORBIDDEN');
      assert.match((await meerkat('rules', 'remove', 'digest:ann')).stderr, /Add the kind/);
      await meerkat('rules', 'remove', 'digest:ann', 'block');
      assert.match((await meerkat('rules', 'remove', 'digest:ann')).stderr, /no block or limit/);
      await ann.get('/znodes/ann');
      await refused(ann.send('GET', '/znodes/secret'), 403, 'NOAUTH');
    },
  );

  await t.test('the dry run of a rule names the sessions that it meets', async () => {
    const id = `0x${BigInt.asUintN(64, other.sessionId).toString(16)}`;
    const preview = async (client: string) =>
      (await meerkat('rules', 'block', client, '--dry-run')).stdout;
    for (const client of ['127.0.0.1', '127.0.0.0/8', 'digest:bob'])
      assert.match(await preview(client), new RegExp(`^${id} `, 'm'));
    for (const client of ['27.0.0.1', 'digest:bo', 'digest:ann'])
      assert.doesNotMatch(await preview(client), new RegExp(`^${id} `, 'm'));
  });

  await t.test('a superuser removes the block of its own address', async () => {
    assert.equal((await meerkat('rules', 'block', '127.0.0.0/8')).code, 0);
    await until('it is closed', () => other.state.status !== 'connected');
    assert.equal((await meerkat('rules', 'remove', '127.0.0.0/8')).code, 0);
  });

  await t.test('a member that is down is named', async () => {
    await ensemble.member(3).kill();
    await until('the others serve', async () => (await meerkat('rules')).code === 1);
    const { notEnforcedBy } = await superuser.get<RuleList>('/rules');
    assert.deepEqual(notEnforcedBy, [{ id: '3', name: 'server.3', reason: 'no-answer' }]);
  });
});
