import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/plain-requests.ts';

function running(options: ScriptedClusterOptions = {}): ScriptedCluster {
  return new ScriptedCluster({ ...withModel, electionHoldMs: 2000, ...options }).start();
}

/** Heals the network, and returns how the member has got the history. */
function rejoin(cluster: ScriptedCluster, member: EnsembleMember): string[] {
  cluster.takeNotices();
  cluster.fabric.heal();
  cluster.until(() => member.isServing && member.epoch === cluster.leader.epoch);
  const pattern = new RegExp(`follower ${member.id} at 0x\\w+ gets a (\\w+)`);
  return cluster.notices.flatMap((text) => pattern.exec(text)?.[1] ?? []);
}

for (const [where, count] of [
  ['in memory', 3],
  ['on disk', 40],
] as const) {
  test(`a leader that was cut off gets a TRUNC, and the later epoch's writes ${where}`, () => {
    const cluster = running({ commitLogCount: 10 });
    const old = cluster.leader;
    const client = cluster.client(1, old, 30_000);
    cluster.write(client, 'all', 3);
    cluster.isolate(old);
    client.submit([create('/alone0'), create('/alone1')]);
    cluster.until(() => cluster.leader !== old);
    cluster.write(cluster.client(2, cluster.leader), 'later', count);
    assert.deepEqual(rejoin(cluster, old), ['TRUNC']);
    cluster.finish();
  });
}
