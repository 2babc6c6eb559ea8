import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig, formatRules, rulesPath, rulesRoot } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, ephemeral, exists } from '../model/operations.ts';

const address = '10.0.0.1';

/** No superuser has a password. The test gives the identity to the one that stores the block. */
function start(publicSessionPasswords = false) {
  const config = { publicSessionPasswords, digestAuth: defaultReplicaConfig.digestAuth };
  const cluster = new ScriptedCluster({ observers: 1, config }).start();
  const other = cluster.open(cluster.leader);
  const network = cluster.fabric.networkOf(address, cluster.clientClock);
  const open = (member: EnsembleMember, session: ScriptedClient['session'] = null) => {
    const connect = () => new ClusterConnection(network, member.host);
    return ScriptedClient.open({ ...cluster.server(member), connect }, { session });
  };
  const block = (): void => {
    const data = formatRules([{ kind: 'block', client: `ip:${address}` }]);
    const superuser = cluster.open(cluster.leader);
    for (const connection of cluster.leader.replica?.intake.connections.all() ?? []) {
      if (connection.session?.idLo !== superuser.session?.sessionIdLo) continue;
      connection.authIds = [...connection.authIds, { scheme: 'super', id: '' }];
    }
    superuser.call(...create(rulesRoot));
    assert.equal(superuser.call(...create(rulesPath, { data })).err, ErrorCode.ok);
    cluster.advance(100);
  };
  return { cluster, other, open, block };
}

test('a blocked client hears of the expiry at every member, and never that its session lives', () => {
  const { cluster, other, open, block } = start();
  const holders = cluster.members.map(() => open(cluster.first('following')));
  for (const [at, holder] of holders.entries()) holder.call(...ephemeral(`/lock${at}`));
  block();
  for (const [at, member] of cluster.members.entries()) {
    const again = open(member, holders[at]?.session);
    assert.deepEqual([again.session?.timeOut, again.isClosed], [0, true]);
    assert.equal(other.call(...exists(`/lock${at}`)).err, ErrorCode.noNode);
  }
});

test('with public passwords, a blocked address cannot end the session of another client', () => {
  const { cluster, other, open, block } = start(true);
  other.call(...ephemeral('/lock'));
  block();
  const attempts = cluster.members.map((member) => open(member, other.session));
  cluster.advance(100);
  assert.ok(attempts.every(({ session }) => session === null));
  for (const { replica } of cluster.members)
    assert.equal(replica?.intake.counters.connectionsRefused, 1);
  assert.equal(other.call(...exists('/lock')).err, ErrorCode.ok);
});
