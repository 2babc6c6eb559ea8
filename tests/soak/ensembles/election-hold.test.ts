import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { ConnectOptions } from '@meerkat/client';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { patientHold, startWriters } from '../../support/counting-writers.ts';
import { Ensemble, type EnsembleOptions } from '../../support/ensemble.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { issueCertificates } from '../../support/security/secured-ensemble.ts';
import { pki, putFile } from '../../support/security/tls-server.ts';
import type { Config, ServerProcess } from '../../support/server-process.ts';
import { assertSameTrees } from '../../support/trees.ts';
import { until } from '../../support/until.ts';

/* Tests that clients do not notice an election, with real processes and sockets. */

interface Variant extends Pick<EnsembleOptions, 'observers'> {
  readonly config?: () => Config;
  readonly client?: () => ConnectOptions;
  readonly placement?: 'threads' | 'random';
}

const users = 'Server { DigestLoginModule required user_bob="secret"; };';

const variants: Record<string, Variant> = {
  'plain connections and an observer': { observers: ['meerkat'] },
  'TLS connections': {
    config: () => ({ ...pki().server.settings('ssl.'), 'client.portUnification': 'true' }),
    client: () => ({ tls: pki().alice.tls }),
  },
  'SASL connections': {
    config: () => ({
      'java.security.auth.login.config': putFile(users),
    }),
    client: () => ({ sasl: { username: 'bob', password: 'secret' } }),
  },
  'sockets in I/O threads': { placement: 'threads' },
  'sockets that move between threads': { placement: 'random' },
  'upgraded local sessions': {
    config: () => ({ localSessionsEnabled: 'true', localSessionsUpgradingEnabled: 'true' }),
  },
  'TLS between members': { config: () => ({ sslQuorum: 'true' }) },
};

const long = { timeoutMs: 300_000 };

for (const [name, variant] of Object.entries(variants)) {
  peerTest(
    `only the clients of a stopped member notice an election, with ${name}`,
    ['openssl'],
    async (t) => {
      const { ensemble, stepDown } = await startEnsemble(t, variant);
      const ends = [
        ['leader', 'stop'],
        ['leader', 'kill'],
        ['follower', 'stop'],
      ] as const;
      for (const [role, end] of ends) {
        const writers = await startWriters(t, ensemble, variant.client?.());
        await stepDown();
        for (const writer of writers) await writer.assertUndisturbed();
        const ended = await ensemble[role]();
        await ended[end]();
        for (const writer of writers) if (writer.member !== ended) await writer.assertUndisturbed();
        await ended.restart();
        for (const writer of writers) {
          await (end === 'stop' ? writer.assertAllAnswered() : writer.untilProgress());
          await writer.close();
        }
      }
    },
    long,
  );
}

peerTest(
  'a LeaderLatch of Curator keeps its leadership through twenty elections',
  ['java', 'javac', 'curator', 'openssl'],
  async (t) => {
    const { ensemble, stepDown } = await startEnsemble(t, {});
    const home = ensemble.member(1);
    const args = [...(await javaArguments('CuratorPartner', 'curator')), home.connectString];
    await Partner.with('java', args, async (curator) => {
      await curator.ask('latch', '/latch', 'first');
      assert.equal(await curator.ask('leads', '/latch', 60_000), 'true');
      for (let election = 0, turn = 0; election < 20; election++) {
        const leader = await ensemble.leader();
        const way =
          leader === home ? 'stepDown' : (['stop', 'kill', 'stepDown'] as const)[turn++ % 3];
        await (way === 'stop' || way === 'kill' ? leader[way]() : stepDown());
        assert.equal(await curator.ask('candidates', '/latch'), 'first');
        assert.equal(await curator.ask('leads', '/latch', 0), 'true');
        if (!leader.isRunning) await leader.restart();
        await ensemble.untilServing();
      }
      assert.equal(await curator.ask('states'), 'CONNECTED');
      assert.ok((await home.monitored('zk_current_epoch')) > 20);
    });
  },
  long,
);

peerTest(
  'the clients of observers notice nothing while all voters restart twice, with the default hold',
  ['java', 'javac', 'curator', 'openssl'],
  async (t) => {
    const { ensemble } = await startEnsemble(t, {
      observers: ['meerkat', 'meerkat'],
      config: () => ({ sslQuorum: 'true', electionHoldMs: 2000 }),
    });
    const voters = ensemble.members.slice(0, 3);
    const observers = ensemble.members.slice(3);
    const tier = observers.map(({ connectString }) => connectString).join(',');
    const args = [...(await javaArguments('CuratorPartner', 'curator')), tier];
    await Partner.with('java', args, async (curator) => {
      await curator.ask('latch', '/latch', 'first');
      assert.equal(await curator.ask('leads', '/latch', 60_000), 'true');
      const writers = await startWriters(t, { members: observers });
      // First the leader last, as the manual advises; then always the leader, if it is still due.
      for (const stopsLeader of [false, true]) {
        for (let due = voters; due.length > 0;) {
          const leader = await ensemble.leader();
          const voter = due.find((one) => (one === leader) === stopsLeader) ?? due[0];
          assert.ok(voter !== undefined);
          due = due.filter((one) => one !== voter);
          await voter.stop();
          await voter.restart();
          await ensemble.untilServing();
          for (const writer of writers) await writer.assertUndisturbed();
        }
      }
      assert.equal(await curator.ask('leads', '/latch', 0), 'true');
      assert.equal(await curator.ask('states'), 'CONNECTED');
    });
  },
  long,
);

peerTest(
  'a Java follower accepts the logged moves of clients that reconnect under writes',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, java } = await startMixed(t);
    const writers = await startWriters(t, ensemble);
    for (let round = 1; round <= 12; round++) {
      for (const [index, writer] of writers.entries()) {
        writer.zk.updateServerList(ensemble.member(1 + ((index + round) % 3)).connectString);
      }
      for (const writer of writers) await writer.untilProgress();
    }
    // Java has closed none of the connections.
    for (const writer of writers) assert.equal(writer.disconnects, 12);
    assert.doesNotMatch(java.log, /digests are not matching|digest mismatch|Severe/i);
    await Promise.all(writers.map((writer) => writer.close()));
    await java.stop();
    await java.restart();
    await ensemble.untilEqual();
    await assertSameTrees(ensemble);
  },
  long,
);

peerTest(
  'a follower keeps its clients when Java becomes the leader, and closes them when it is lost',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, java } = await startMixed(t);
    const [writer] = await startWriters(t, { members: [ensemble.member(1)] });
    assert.ok(writer !== undefined);
    // The leader waits until Java has logged all proposals, and then the higher id wins.
    await ensemble.member(3).stop();
    await java.untilMode('leader');
    await writer.assertUndisturbed();
    await ensemble.member(3).restart();
    await java.kill();
    await writer.untilProgress();
    assert.equal(writer.disconnects, 1);
    await writer.close();
  },
  long,
);

/** Starts a Meerkat follower, a Java follower and a Meerkat leader. */
async function startMixed(t: TestContext): Promise<{ ensemble: Ensemble; java: ServerProcess }> {
  const voters = ['meerkat', 'java', 'meerkat'] as const;
  const ensemble = await Ensemble.of(t, { voters, config: patientHold });
  await ensemble.start(3);
  return { ensemble, java: ensemble.member(2) };
}

/** Starts three voters. `stepDown` resolves when all members serve under another leader. */
async function startEnsemble(t: TestContext, { observers = [], config, placement }: Variant) {
  const adminPorts = await Promise.all([1, 2, 3, ...observers].map(() => freePort()));
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    observers,
    hasOwnHosts: true,
    config: { ...patientHold, ...superuserKey, ...config?.() },
    memberOptions: (id) => ({
      config: adminKeys(adminPorts[id - 1] ?? 0),
      environment: placement === undefined ? {} : { MEERKAT_PLACEMENT: placement },
    }),
  });
  issueCertificates(ensemble);
  await ensemble.start();
  const stepDown = async (): Promise<void> => {
    const leader = await ensemble.leader();
    const url = `http://127.0.0.1:${adminPorts[leader.id - 1]}/api/v1/cluster/step-down`;
    const { status, text } = await request(url, { method: 'POST', headers: asSuperuser, json: {} });
    assert.ok(status < 300, text);
    await until('another member leads', async () => (await ensemble.leader()) !== leader);
    await ensemble.untilServing();
  };
  return { ensemble, stepDown };
}
