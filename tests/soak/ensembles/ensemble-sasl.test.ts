import assert from 'node:assert/strict';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { TestKdc } from '../../support/security/kdc.ts';
import {
  configure,
  digestJaas,
  issueCertificates,
  requiredSasl,
  saslSteps,
  untilLogged,
  writeJaas,
} from '../../support/security/secured-ensemble.ts';
import type { ServerProcess } from '../../support/server-process.ts';

const voters = ['meerkat', 'java', 'meerkat'] as const;

/** Restarts a member, and waits until all running ones serve. */
async function join(ensemble: Ensemble, member: ServerProcess): Promise<void> {
  await member.kill();
  member.start();
  await member.untilServing();
  await ensemble.untilServing();
}

/** Lets Java lead member 1, then follow member 3. */
async function leadAndFollow(ensemble: Ensemble): Promise<void> {
  ensemble.member(2).start();
  await join(ensemble, ensemble.member(1));
  await ensemble.member(2).untilMode('leader');
  await join(ensemble, ensemble.member(3));
  await ensemble.member(2).kill();
  await ensemble.member(3).untilMode('leader');
  await join(ensemble, ensemble.member(2));
}

/** Restarts member 1 with other credentials, and waits until member 3 has refused it. */
async function assertKeptOut(ensemble: Ensemble, jaas: string, reason: RegExp): Promise<void> {
  const member = ensemble.member(1);
  await member.kill();
  writeJaas(member, jaas);
  member.start();
  await untilLogged(ensemble.member(3), reason);
  await member.untilUp();
  assert.equal(await member.mode(), 'none');
}

peerTest(
  'Java and Meerkat members introduce DIGEST-MD5 in three rolling restarts',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters });
    await ensemble.start();
    for (const member of ensemble.members) writeJaas(member, digestJaas('secret'));
    for (const step of saslSteps) {
      for (const member of ensemble.members) {
        configure(member, step);
        await join(ensemble, member);
      }
    }
    await assertKeptOut(ensemble, digestJaas('wrong'), /refused a connection .* SASL failed/);
    await untilLogged(
      ensemble.member(1),
      /cannot connect to server 2 .* has refused the credentials/,
    );
  },
  { timeoutMs: 300_000 },
);

peerTest(
  'Java and Meerkat members use GSSAPI inside TLS, and need the host of a member',
  ['java', 'zookeeper.jar', 'openssl', 'krb5kdc'],
  async (t) => {
    const principalOf = (id: number): string => `zkquorum/127.0.1.${id}`;
    const kdc = await TestKdc.start([...[1, 2, 3].map(principalOf), 'eve']);
    t.after(() => kdc.close());
    const jaasOf = (id: number, learner = principalOf(id)): string =>
      kdc.jaasSection('QuorumServer', principalOf(id)) + kdc.jaasSection('QuorumLearner', learner);
    const ensemble = await Ensemble.of(t, { voters, hasOwnHosts: true });
    issueCertificates(ensemble);
    for (const member of ensemble.members) {
      writeJaas(member, jaasOf(member.id));
      configure(member, {
        ...requiredSasl,
        sslQuorum: true,
        'quorum.auth.kerberos.servicePrincipal': 'zkquorum/_HOST',
      });
    }
    await leadAndFollow(ensemble);
    await untilLogged(ensemble.member(1), /quorum link with server 2: TLS with SASL/);
    await untilLogged(
      ensemble.member(3),
      /quorum link with server 2: TLS with SASL.*zkquorum\/127.0.1.2@/,
    );
    await assertKeptOut(
      ensemble,
      jaasOf(1, 'eve'),
      /principal eve@LAB.EXAMPLE has no host of a member/,
    );
  },
);
