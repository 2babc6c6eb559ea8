import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Cluster, LeaderChange, Session } from '@meerkat/api';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { untilCluster } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import { getApi, openClient, openSilent, untilEnded } from '../../support/admin/session-api.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

function post(url: string, json: object = {}, headers: Record<string, string> = asSuperuser) {
  return new ApiUser(url).send('POST', '/cluster/step-down', { json, headers });
}

function command(url: string, ...args: string[]) {
  const env = { MEERKAT_AUTH: asSuperuser.authorization };
  return runMeerkat(['member', 'step-down', '--url', url, ...args], { env });
}

test('a superuser changes the leader through any member', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    observers: ['meerkat'],
    config: {
      ...superuserKey,
      syncLimit: 240,
      electionHoldMs: 10_000,
      'audit.enable': 'true',
      'audit.format': 'json',
    },
  });
  const leaderId = async (): Promise<number> => {
    await ensemble.untilServing();
    return (await ensemble.leader()).id;
  };

  await t.test('others are refused, and so are members that cannot lead', async () => {
    await refused(post(urlOf(1), {}, {}), 401, 'NOTSIGNEDIN');
    await refused(post(urlOf(1), {}, { authorization: 'digest super:wrong' }), 403, 'NOAUTH');
    await refused(post(urlOf(1), { too: 2 }), 400, 'BADARGUMENTS');
    const inQuery = { json: {}, headers: asSuperuser };
    const user = new ApiUser(urlOf(1));
    await refused(user.send('POST', '/cluster/step-down?to=2', inQuery), 400, 'BADARGUMENTS');
    assert.match(
      (await refused(post(urlOf(1), { to: 4 }), 400, 'BADARGUMENTS')).message,
      /observer/,
    );
    const { code, stderr } = await command(urlOf(1), '--to', '9');
    assert.equal(code, 1);
    assert.match(stderr, /no such member\.\nName one of the voters: 1 \(server\.1\), 2/);
  });

  await t.test('naming the leader changes nothing', async () => {
    const { code, stdout } = await command(urlOf(4), '--to', `server.${await leaderId()}`);
    assert.equal(code, 0);
    assert.match(stdout, /leads already/);
  });

  await t.test('a dry run names the handover, and the leader stays', async () => {
    const leader = await leaderId();
    const to = String((leader % 3) + 1);
    const { stdout } = await command(urlOf(1), '--to', to, '--dry-run');
    assert.match(stdout, new RegExp(`^Would hand over from server.${leader} to server.${to}`));
    assert.equal(await leaderId(), leader);
  });

  await t.test('a dry run fails for an unknown member, and for an observer', async () => {
    for (const to of ['9', '4']) {
      const { code, stdout, stderr } = await command(urlOf(1), '--to', to, '--dry-run');
      assert.match(stderr, /is no voter that serves/);
      assert.deepEqual([code, stdout], [1, '']);
    }
  });

  await t.test('the leader, a follower and an observer each report the new leader', async () => {
    for (const askedOf of [(id: number) => id, (id: number) => (id % 3) + 1, () => 4]) {
      const former = await leaderId();
      const to = ((former + 1) % 3) + 1;
      const change = await accepted<LeaderChange>(post(urlOf(askedOf(former)), { to }));
      assert.equal(change.formerLeaderId, String(former));
      assert.equal(change.leaderId, String(await leaderId()));
      assert.equal(change.asWanted, change.leaderId === String(to));
      assert.match(ensemble.member(former).log, /asked this leader to step down.*digest:super/);
    }
  });

  await t.test('metrics, events, the log and the sessions show a kept connection', async (t) => {
    const home = ensemble.member(await leaderId());
    const { zk, id } = await openClient(t, home.connectString);
    await zk.create('/kept', '', { mode: 'ephemeral' });
    await accepted(post(urlOf(home.id)));
    await zk.sync();
    assert.equal(await home.monitored('zk_meerkat_election_connections_kept'), 1);
    assert.equal(await home.monitored('zk_meerkat_election_connections_closed_not_serving'), 0);
    await home.until('it logs the hold', async () => /has kept 1 of 1 connections/.test(home.log));
    await until('Prometheus has the counters', async () => {
      const { text } = await request(`${urlOf(home.id)}/metrics`);
      assert.match(text, /^meerkat_election_connections_closed_total\{reason="timeout"\} 0$/m);
      return /^meerkat_election_connections_kept_total 1$/m.test(text);
    });
    const { events } = await new ApiUser(urlOf(home.id)).get<Cluster>('/cluster?fresh');
    const lost = events.find(({ kind }) => kind === 'leaderLost');
    assert.deepEqual([lost?.handedOver, lost?.connections], [true, { kept: 1, closed: [] }]);
    await ensemble.untilServing();
    for (const member of ensemble.members) {
      const session = await getApi<Session>(urlOf(member.id), `/sessions/${id}`);
      assert.deepEqual([session.state, session.memberId], ['connected', String(home.id)]);
    }
    await zk.close();
    assert.equal((await untilEnded(urlOf(home.id), id)).disconnection, null);
  });

  await t.test('the command skips a member that is down', async () => {
    const former = await leaderId();
    const { code, stdout } = await command(`127.0.0.1:${await freePort()},${urlOf(4)}`, '--json');
    const change = JSON.parse(stdout) as LeaderChange;
    assert.equal(change.formerLeaderId, String(former));
    assert.equal(code, change.leaderId === String(former) ? 1 : 0);
  });

  await t.test('the audit log has refusals and successes', async () => {
    const has = (id: number, result: string): boolean =>
      readFileSync(join(ensemble.member(id).dataDirectory, 'audit/zookeeper_audit.log'), 'utf8')
        .split('\n')
        .some((line) => line.includes('"step-down"') && line.includes(result));
    await until('both are written', async () => has(1, 'failure') && has(4, 'success'));
  });

  await t.test('a successor that is down is refused, and the leader stays', async () => {
    const former = await leaderId();
    const down = ensemble.member((former % 3) + 1);
    await down.kill();
    await until('the leader has noticed', async () => {
      return (await ensemble.member(former).monitored('zk_synced_followers')) === 1;
    });
    const { message } = await refused(post(urlOf(4), { to: down.id }), 409, 'NOHANDOVER');
    assert.match(message, new RegExp(`server.${down.id} does not follow server.${former}`));
    assert.equal(await leaderId(), former);
  });
});

test('a client that leaves during a hold is not said to be closed by the election', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    voters: ['meerkat', 'meerkat'],
    config: { ...superuserKey, electionHoldMs: 60_000, maxSessionTimeout: 180_000 },
  });
  const [leader, home] = [await ensemble.leader(), await ensemble.follower()];
  const { raw, id } = await openSilent(t, home.port, 180_000);
  await leader.kill();
  await untilCluster(urlOf(home.id), ({ health }) => health.state === 'noLeader');
  await refused(post(urlOf(home.id)), 503, 'NOTSERVING');
  raw.destroy();
  leader.start();
  await ensemble.untilServing();
  const superuser = new ApiUser(urlOf(home.id), { headers: asSuperuser });
  assert.equal((await superuser.send('DELETE', `/sessions/${id}`)).status, 204);
  assert.equal((await untilEnded(urlOf(home.id), id)).disconnection?.by, 'client');
});

test('a standalone server says that it has no leader to change', async (t) => {
  const { server, url } = await startAdminServer(superuserKey);
  t.after(() => server.kill());
  const { code, stderr } = await command(url);
  assert.equal(code, 1);
  assert.match(stderr, /this server is standalone/);
});

test('the command does not repeat a request that may have arrived', async (t) => {
  let requests = 0;
  const urls: string[] = [];
  while (urls.length < 2) {
    const server = createServer(({ socket }) => {
      requests++;
      socket.destroy();
    });
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    urls.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  assert.match((await command(urls.join())).stderr, /It may have taken effect/);
  assert.equal(requests, 1);
});
