import assert from 'node:assert/strict';
import { NoAuthError } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { withClient } from '../../support/clients.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  'ZooKeeper carries the rules, also as the leader, and is named',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, urlOf } = await startAdminEnsemble(t, {
      voters: ['meerkat', 'java'],
      config: superuserKey,
    });
    assert.equal((await ensemble.leader()).id, 2);
    const env = { MEERKAT_AUTH: asSuperuser.authorization };
    const args = ['rules', 'confine', 'digest:ann', '/ann', '--url', urlOf(1)];
    const { code, stdout, stderr } = await runMeerkat(args, { env });
    assert.equal(code, 1, stderr);
    assert.match(stdout, /server\.2 cannot enforce rules: it runs ZooKeeper/);
    const asAnn = { auth: [{ scheme: 'digest', auth: 'ann:a' }] };
    await withClient(
      ensemble.member(1),
      async (zk) => {
        await zk.create('/ann');
        await assert.rejects(zk.create('/other'), NoAuthError);
      },
      asAnn,
    );
    await withClient(
      ensemble.member(2),
      async (zk) => {
        await assert.rejects(zk.setData('/zookeeper/rules/table', ''), NoAuthError);
        await assert.rejects(zk.delete('/zookeeper/rules/table'), NoAuthError);
      },
      asAnn,
    );
  },
);
