/** The steps of the seeds that lose or damage files. */
import { fail } from 'node:assert/strict';
import { defaultReplicaConfig, listLogs, listSnapshots, noNode } from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';
import { demand, pick, type SeededRandom } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

export function drawCluster(seed: number, random: SeededRandom): ScriptedCluster {
  return new ScriptedCluster({
    seed,
    config: { snapshot: defaultReplicaConfig.snapshot },
    voters: pick(random, [1, 3]),
    latencyMs: [1, 1 + random.below(4)],
    diskLatencyMs: random.below(4),
    separateLogs: random.percent(50),
  }).start();
}

/** Now and then, begins a snapshot or a new log. */
export function changeFiles({ replica }: EnsembleMember, random: SeededRandom): void {
  if (random.percent(4)) replica?.beginSnapshot();
  if (random.percent(8)) replica?.log?.requestRoll();
}

/** The snapshots and then the logs, the oldest first. */
export function filesOf({ disk, snapshotDirectory, logDirectory }: EnsembleMember): string[] {
  const files = [...listSnapshots(disk, snapshotDirectory), ...listLogs(disk, logDirectory)];
  return files.map(({ path }) => path);
}

export function restart(cluster: ScriptedCluster): void {
  for (const member of cluster.members) member.crash('power');
  cluster.start();
}

export function missingOn({ replica }: EnsembleMember, paths: readonly string[]): string[] {
  const { znodes } = replica?.state.tree ?? fail();
  return paths.filter((path) => znodes.find(utf8(path), 0, path.length) === noNode);
}

/** Takes the notices of a cluster. @throws Violation if a member has distrusted its files */
export function checkTrusted(cluster: ScriptedCluster): void {
  const notice = cluster.takeNotices().find((text) => text.includes('not trusted'));
  demand(notice === undefined, 'a disk that lost nothing is trusted', () => notice ?? '');
}
