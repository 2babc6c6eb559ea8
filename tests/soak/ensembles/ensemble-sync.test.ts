import assert from 'node:assert/strict';
import { connect, type ZooKeeper } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import type { Target } from '../../support/server-process.ts';

/*
 * A Meerkat leader replies to sync after a quorum has replied to its PING, a Java leader
 * immediately. With both, reads after sync must be up to date. The last voter is the leader.
 */
const mixes: readonly (readonly [Target, Target, Target])[] = [
  ['java', 'java', 'meerkat'],
  ['meerkat', 'meerkat', 'java'],
];

for (const voters of mixes) {
  const name = `${voters.slice(0, 2).join(' and ')} under a leader that is ${voters[2]}`;

  peerTest(`reads after sync return the writes of other clients, ${name}`, ['java'], async (t) => {
    const ensemble = await Ensemble.of(t, { voters });
    await ensemble.start(3);
    const clients = await Promise.all(
      ensemble.members.map(({ connectString }) => connect(connectString)),
    );
    const writer = clients[0] as ZooKeeper;
    await writer.create('/n', '');
    for (let n = 0; n < 50; n++) {
      await writer.setData('/n', String(n));
      for (const zk of clients) {
        const [, { data }] = await Promise.all([zk.sync('/'), zk.getData('/n')]);
        assert.equal(Buffer.from(data ?? []).toString(), String(n));
      }
    }
    await Promise.all(clients.map((zk) => zk.close()));
  });
}
