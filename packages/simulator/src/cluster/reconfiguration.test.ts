import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { ScriptedCluster } from './scripted-cluster.ts';

/** Five voters with reconfiguration enabled. */
function running(): ScriptedCluster {
  const config = { reconfigEnabled: true, skipAcl: true };
  return new ScriptedCluster({ voters: 5, config }).start();
}

function versionAt(cluster: ScriptedCluster, id: number): number {
  return cluster.member(id).replica?.member?.view.current.config.version ?? -1;
}

test('a change that is only proposed is not in force for a member that joins meanwhile', () => {
  const cluster = running();
  const { leader } = cluster;
  const [late, gone, ...others] = cluster.members.filter((each) => each !== leader);
  assert.ok(late !== undefined && gone !== undefined);
  late.crash('kill');
  gone.crash('kill');
  const client = cluster.open(leader);
  cluster.advance(50);
  const before = versionAt(cluster, leader.id);
  // The proposal is on its way to the others: only the leader has it, and soon a member that joins.
  for (const { host } of others) cluster.fabric.setSlow(leader.host, host, 4000);
  client.send(OpCode.reconfig, (writer) => {
    writer.writeString(null);
    writer.writeString(`${gone.id}`);
    writer.writeString(null);
    writer.writeLongFromDouble(-1);
  });
  cluster.advance(20);
  late.start();
  cluster.until(() => late.role === 'following', 3000);
  assert.equal(versionAt(cluster, leader.id), before);
  assert.equal(versionAt(cluster, late.id), before);
  // The proposed configuration counts there already, as on every member that has logged it.
  const seen = late.replica?.member?.context.membership.lastSeen;
  assert.equal(seen?.members.has(gone.id), false);
  cluster.until(() => versionAt(cluster, leader.id) > before);
  cluster.advance(50);
  assert.equal(versionAt(cluster, late.id), versionAt(cluster, leader.id));
});
