import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from '@meerkat/client';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { Load } from '../../support/load-client.ts';
import { isEarlierZooKeeper, peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import {
  configure,
  issueCertificates,
  untilLogged,
} from '../../support/security/secured-ensemble.ts';
import { assertSameTrees } from '../../support/trees.ts';

const peers = ['java', 'zookeeper.jar', 'openssl'] as const;

peerTest(
  'two Java members and a Meerkat member change to TLS in three rolling restarts',
  peers,
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'meerkat', 'java'],
      hasOwnHosts: true,
    });
    issueCertificates(ensemble);
    await ensemble.start();
    const load = await Load.begin(ensemble.connectString, 2);
    load.run();
    const plainLinks: boolean[] = [];
    for (const step of [
      { portUnification: true },
      { sslQuorum: true },
      { portUnification: false },
    ]) {
      for (const member of ensemble.members) {
        await member.stop();
        configure(member, step);
        member.start();
        await ensemble.untilServing();
        await load.untilProgress();
      }
      const meerkat = ensemble.member(2);
      const count = await meerkat.until(
        'counts its links',
        async () => /plain_peer_links\t(\d+)/.exec(await meerkat.word('mntr'))?.[1],
      );
      plainLinks.push(count !== '0');
    }
    await load.pauseAndCheck(ensemble.connectString);
    await load.close();
    assert.deepEqual(plainLinks, [true, false, false]);
    await ensemble.untilEqual();
    await assertSameTrees(ensemble);
  },
  { timeoutMs: 300_000 },
);

peerTest(
  'Java and Meerkat members lead each other with one purpose per certificate',
  peers,
  async (t) => {
    if (isEarlierZooKeeper) return t.skip('ZooKeeper has separate stores since 3.10');
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'java', 'meerkat'],
      hasOwnHosts: true,
    });
    const [listening, dialling] = [new TestAuthority('Listening'), new TestAuthority('Dialling')];
    for (const member of ensemble.members) {
      const [name, hosts] = [`zk${member.id}`, [`127.0.1.${member.id}`, '127.0.0.1']];
      const asClient = dialling.issue(name, { hosts, usages: ['clientAuth'] });
      configure(member, {
        sslQuorum: true,
        ...listening.issue(name, { hosts, usages: ['serverAuth'] }).settings('ssl.quorum.'),
        'ssl.quorum.client.keyStore.location': asClient.keyStore(),
        'ssl.quorum.server.trustStore.location': dialling.certPath,
      });
    }
    // In each quorum of two, the higher id dials for the election, and the lower one to follow.
    for (const id of [2, 3]) {
      const [follower, leader] = [ensemble.member(id - 1), ensemble.member(id)];
      for (const member of [follower, leader]) {
        member.wipe();
        member.start();
      }
      await leader.untilMode('leader');
      await follower.untilMode('follower');
      await withClient(follower, (zk) => zk.create('/written'));
      assert.ok(await withClient(leader, (zk) => zk.exists('/written')));
      await Promise.all([follower.stop(), leader.stop()]);
    }
  },
  { timeoutMs: 300_000 },
);

for (const [learner, leader] of [
  ['java', 'meerkat'],
  ['meerkat', 'java'],
] as const) {
  peerTest(
    `a ${learner} member gets SNAP and DIFF over TLS from a ${leader} leader, and serves an observer`,
    peers,
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: [learner, 'meerkat', leader],
        observers: [leader],
        hasOwnHosts: true,
        config: { sslQuorum: 'true', snapshotSizeFactor: -1, repairJavaFollowers: 'false' },
      });
      issueCertificates(ensemble);
      const [follower, observer] = [ensemble.member(1), ensemble.member(4)];
      const observerMasterPort = await freePort();
      for (const member of [follower, observer]) configure(member, { observerMasterPort });
      for (const id of [3, 2]) ensemble.member(id).start();
      await ensemble.member(3).untilMode('leader');
      const zk = await connect(ensemble.member(3).connectString);
      t.after(() => zk.close());
      // More transactions than a leader keeps in memory, and more bytes than a socket takes.
      for (const [sync, count] of [
        ['SNAP', 600],
        ['DIFF', 30],
      ] as const) {
        await follower.kill();
        await Promise.all(
          Array.from({ length: count }, (_, n) => zk.create(`/${sync}-${n}`, `${n},`.repeat(2500))),
        );
        follower.start();
        await follower.untilMode('follower');
        assert.equal(await follower.untilSync(), sync);
      }
      observer.start();
      await observer.untilMode('observer');
      if (learner === 'meerkat') await untilLogged(follower, /quorum link with server 4: TLS/);
      else await untilLogged(observer, /quorum link with server 1: TLS/);
      await zk.close();
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
    },
    { timeoutMs: 300_000 },
  );
}

peerTest('over TLS, a leader is removed and joins again', ['openssl'], async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasOwnHosts: true,
    config: {
      sslQuorum: 'true',
      reconfigEnabled: 'true',
      skipACL: 'yes',
      'ssl.quorum.allowedNames': '127.0.1.3',
    },
  });
  issueCertificates(ensemble);
  await ensemble.start(3);
  const [first, removed] = [ensemble.member(1), ensemble.member(3)];
  const zk = await connect(first.connectString, { sessionTimeoutMs: 60_000 });
  t.after(() => zk.close());
  // The change of the leader can close the connection before the answer.
  await zk.reconfig({ leaving: '3' }).catch(() => {});
  await removed.untilMode('follower');
  await ensemble.untilServing();
  const joining = `server.3=${removed.memberAddress}`;
  assert.doesNotMatch(await first.word('conf'), /^server\.3=/m);
  await zk.reconfig({ joining: `${joining};${removed.connectString}` });
  assert.match(await first.word('conf'), /^server\.3=/m);
  await zk.close();
});

peerTest('members with 0.0.0.0 in their own line use TLS and reconfig', ['openssl'], async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasOwnHosts: true,
    config: { sslQuorum: 'true', reconfigEnabled: 'true' },
  });
  issueCertificates(ensemble);
  for (const member of ensemble.members) {
    const text = readFileSync(member.configPath, 'utf8');
    writeFileSync(member.configPath, text.replace(`=127.0.1.${member.id}:`, '=0.0.0.0:'));
  }
  await ensemble.start();
  const first = await ensemble.leader();
  // The list of the first leader is now in force everywhere.
  await first.stop();
  await first.restart();
  await ensemble.untilServing();
  await withClient(first, (zk) => zk.create('/back'));
  await ensemble.untilEqual();
  await assertSameTrees(ensemble);
});
