import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Cluster, SessionDetail, SessionList } from '@meerkat/api';
import type { ZooKeeper } from '@meerkat/client';
import { OpCode } from '@meerkat/protocol';
import { type AdminEnsemble, startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import {
  deleteSession,
  getApi,
  openClient,
  openSilent,
  sessionKeys,
  superuser,
  untilEnded,
} from '../../support/admin/session-api.ts';
import { peerTest } from '../../support/peers.ts';
import { encodeRequest } from '../../support/requests.ts';
import { until } from '../../support/until.ts';

const config = { ...sessionKeys, syncLimit: 60, initLimit: 60 };

test('every member explains the end of every session', async (t) => {
  const started = await startAdminEnsemble(t, {
    config: { ...config, '4lw.commands.whitelist': 'srvr,ruok' },
  });
  const { ensemble, urlOf } = started;
  const leader = await ensemble.leader();
  const [home, other] = ensemble.members.filter((member) => member !== leader);
  assert.ok(home !== undefined && other !== undefined);

  await t.test("every member has the evidence of the client's member", async (t) => {
    const { id } = await openSilent(t, home.port, 4000);
    await untilEnded(urlOf(home.id), id);
    for (const member of [home, leader, other]) {
      const { explanation, address } = await untilEnded(urlOf(member.id), id);
      const witness = member === home ? 'This member' : `Member ${home.id}`;
      assert.match(
        explanation,
        RegExp(`was silent for .* was still open. ${witness} (did|stalled)`),
      );
      assert.equal(address, '127.0.0.1');
    }
    await until('a follower has the event', async () => {
      const { events } = await getApi<Cluster>(urlOf(other.id), '/cluster');
      return events.some(({ kind }) => kind === 'sessionExpired');
    });
  });

  await t.test("a follower recognises its client's closeSession with the cxid 0", async (t) => {
    const { raw, id } = await openSilent(t, home.port);
    raw.send(encodeRequest(0, OpCode.closeSession));
    for (const member of [home, leader])
      assert.equal((await untilEnded(urlOf(member.id), id)).endedBy, 'client');
  });

  await t.test('every member can close the sessions of every member', (t) => closeEach(t, started));
});

peerTest(
  'without cons, a client of a Java member is not called disconnected',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, urlOf } = await startAdminEnsemble(t, {
      voters: ['java', 'meerkat'],
      config: { ...config, '4lw.commands.whitelist': 'srvr,ruok' },
    });
    const java = ensemble.member(1);
    const { id } = await openSilent(t, java.port);
    await ensemble.untilEqual();
    const list = await until('the member refuses cons', async () => {
      const list = await getApi<SessionList>(urlOf(2), '/sessions');
      return list.unlistedMembers[0]?.reason === 'not-allowed' && list;
    });
    const session = list.sessions.find((each) => each.id === id);
    assert.deepEqual([session?.state, session?.memberId, session?.address], ['unknown', '1', null]);
    assert.doesNotMatch(java.log, /Unrecognized protocol version|unrecognized protocol/i);
  },
);

for (const role of ['leader', 'follower'] as const) {
  peerTest(
    `the sessions of a Java ${role} are listed and can be closed`,
    ['java', 'zookeeper.jar'],
    async (t) => {
      // Of two voters, the higher id leads.
      const started = await startAdminEnsemble(t, {
        voters: role === 'leader' ? ['meerkat', 'java'] : ['java', 'meerkat'],
        observers: ['meerkat'],
        config,
      });
      const java = started.ensemble.member(role === 'leader' ? 2 : 1);
      await java.untilMode(role);
      const { raw, id } = await openSilent(t, java.port);
      await started.ensemble.untilEqual();
      const untilState = (state: string) =>
        until(`the session is ${state}`, async () => {
          const session = await getApi<SessionDetail>(started.urlOf(3), `/sessions/${id}`);
          return session.state === state && session;
        });
      const { memberId, address } = await untilState('connected');
      assert.deepEqual([memberId, address], [`${java.id}`, '127.0.0.1']);
      raw.destroy();
      assert.equal((await untilState('disconnected')).address, '127.0.0.1');
      await t.test('every Meerkat member can close them', (t) => closeEach(t, started));
    },
  );
}

async function closeEach(t: TestContext, { ensemble, urlOf }: AdminEnsemble): Promise<void> {
  const ours = ensemble.members.filter(({ target }) => target === 'meerkat');
  const clients: ZooKeeper[] = [];
  for (const asked of ours) {
    for (const home of ensemble.members) {
      const { zk, id } = await openClient(t, home.connectString);
      // Fails unless the previous owner is gone, and the member still answers writes.
      await zk.create('/owned', '', { mode: 'ephemeral' });
      await ensemble.untilEqual();
      assert.equal(await deleteSession(urlOf(asked.id), id, superuser), 204);
      for (const member of ours) {
        const { endedBy, deleted } = await untilEnded(urlOf(member.id), id);
        assert.deepEqual([endedBy, deleted.paths], ['operator', ['/owned']]);
      }
      clients.push(zk);
    }
  }
  await until('the clients learn of it', () =>
    clients.every((zk) => zk.state.status === 'expired'),
  );
}
