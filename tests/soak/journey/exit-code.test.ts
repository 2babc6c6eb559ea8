import assert from 'node:assert/strict';
import { Journey } from '../../support/journey/journey.ts';
import { operator } from '../../support/journey/machines.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

peerTest(
  'set-up succeeds only if its member serves, or waits for a start or its addition',
  ['network-namespaces', 'util-linux', 'bash'],
  async (t) => {
    const journey = new Journey([1, 2, 3, 4]);
    t.after(journey.machines.close);
    const init = 'meerkat init --members zk1.example,zk2.example,zk3.example';
    await journey.run(operator, `${init} cluster; ${init} other`);
    journey.exported.MEERKAT_CLIENT_CONFIGURATION = 'cluster/clients/admin/client.properties';
    const waits = /^It does not serve until more voters run/m;
    for (const id of [1, 2]) assert.match(await journey.setUpMachine(id), waits);

    // With the certificates of another folder, it would wait forever.
    journey.copy(3, 3, 'other');
    assert.match(await journey.run(3, '! meerkat set-up zk3 --wait 20'), /not serve after 20 s/);
    await journey.run(3, 'systemctl stop meerkat; rm -r /var/lib/meerkat');
    assert.match(await journey.setUpMachine(3), /^It serves/m);

    // The folder has the directory of member 4, but the ensemble does not list it.
    const add = 'meerkat member add zk4.example --folder cluster';
    assert.match(await journey.run(operator, `! ${add} --wait 0`), /has not caught up yet/);
    await journey.run(operator, 'meerkat shell reconfig -remove 4');
    assert.match(await journey.setUpMachine(4), /until reconfig adds it/);
    assert.match(await journey.setUpMachine(4), /needs no restart.*until reconfig adds it/s);
    await journey.run(operator, add);
    assert.match(await journey.setUpMachine(4), /^It serves/m);

    await journey.run(operator, 'meerkat shell reconfig -remove 4');
    await until('it knows', async () => /removed/.test(await journey.try(4, 'meerkat status')));
    await journey.run(4, 'systemctl stop meerkat');
    await journey.assertRefused(4, 'meerkat set-up zk4', /does not list member 4/);
    for (const id of [1, 2, 3]) await journey.run(id, 'systemctl stop meerkat');
    await journey.run(4, '! meerkat set-up zk4 --wait 20');
    assert.match(await journey.setUpMachine(1), waits);
  },
  { timeoutMs: 600_000 },
);
