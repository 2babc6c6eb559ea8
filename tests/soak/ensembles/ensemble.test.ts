import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { surviveFailover } from '../../support/failover.ts';
import { Load } from '../../support/load-client.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { peersOf, type Target } from '../../support/server-process.ts';
import { assertSameTrees } from '../../support/trees.ts';

/*
 * Tests ensembles of three with members of both kinds and leaders of each kind: all members have
 * the same data, and the ensemble survives the death of its leader. ENSEMBLE_KINDS=java runs the
 * tests with Java members only, to verify the tests themselves.
 */
const onlyJava = process.env.ENSEMBLE_KINDS === 'java';

/** The voters by id, and the observer. The last voter is the leader. */
const mixes: readonly (readonly [Target, Target, Target, Target])[] = onlyJava
  ? [['java', 'java', 'java', 'java']]
  : [
      ['meerkat', 'meerkat', 'meerkat', 'meerkat'],
      ['java', 'java', 'meerkat', 'meerkat'],
      ['java', 'meerkat', 'java', 'meerkat'],
      ['java', 'meerkat', 'meerkat', 'java'],
      ['meerkat', 'meerkat', 'java', 'java'],
      ['java', 'java', 'java', 'meerkat'],
      ['meerkat', 'meerkat', 'meerkat', 'java'],
    ];

for (const [one, two, three, observer] of mixes) {
  const peers = peersOf([one, two, three, observer]);
  peerTest(
    `${one}, ${two} and ${three} (leader) with a ${observer} observer have the same data after a failover`,
    peers,
    async (t) => {
      const ensemble = await Ensemble.of(t, { voters: [one, two, three], observers: [observer] });
      await ensemble.start(3);
      const modes = await Promise.all(ensemble.members.map((member) => member.mode()));
      assert.deepEqual(modes, ['follower', 'follower', 'leader', 'observer']);
      t.diagnostic(await surviveFailover(ensemble));
    },
  );
}

for (const kind of onlyJava ? (['java'] as const) : (['meerkat', 'java'] as const)) {
  peerTest(
    `a write through one ${kind} member can be read on the others after sync`,
    peersOf([kind]),
    async (t) => {
      const ensemble = await Ensemble.of(t, { voters: [kind, kind, kind] });
      await ensemble.start(3);
      const clients = await Promise.all(
        ensemble.members.map(({ connectString }) => connect(connectString)),
      );
      const [first] = clients;
      assert.ok(first !== undefined);
      for (let n = 0; n < 20; n++) {
        await first.create(`/n-${n}`, String(n));
        for (const zk of clients) {
          await zk.sync('/');
          const { data } = await zk.getData(`/n-${n}`);
          assert.equal(Buffer.from(data ?? []).toString(), String(n));
        }
      }
      await Promise.all(clients.map((zk) => zk.close()));
    },
  );
}

for (const [voter, observer] of onlyJava
  ? ([['java', 'java']] as const)
  : ([
      ['meerkat', 'meerkat'],
      ['meerkat', 'java'],
      ['java', 'meerkat'],
    ] as const)) {
  peerTest(
    `a ${observer} observer follows a ${voter} follower with observerMasterPort`,
    peersOf([voter, observer]),
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: [voter, voter, voter],
        observers: [observer],
        hasOwnHosts: true,
        config: { observerMasterPort: await freePort() },
      });
      await ensemble.start(3);
      const load = await Load.begin(ensemble.connectString, 4);
      load.run();
      await load.untilProgress();
      // Not the leader, which only the two followers follow.
      assert.match(await ensemble.member(4).word('mntr'), /^zk_observer_master_id\t[12]$/m);
      assert.match(await ensemble.member(3).word('mntr'), /^zk_learners\t2$/m);
      for (const id of [1, 2]) {
        await ensemble.member(id).kill();
        await load.untilProgress();
        ensemble.member(id).start();
        await ensemble.untilServing();
      }
      await load.untilProgress();
      await load.pauseAndCheck(ensemble.connectString);
      await load.close();
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
    },
  );
}
