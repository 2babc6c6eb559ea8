/** Steps and questions of the scripts about wrong disks. */
import {
  defaultReplicaConfig,
  type LossDecision,
  lossMarkerPath,
  type ReplicaConfig,
} from '@meerkat/engine';
import { assert, ErrorCode } from '@meerkat/protocol';
import type { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { acceptShownLoss, discardData } from '../ensemble/shown-loss.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';

/** ZooKeeper's default: an empty disk is a new database. */
export const autocreate: Partial<ReplicaConfig> = { snapshot: defaultReplicaConfig.snapshot };

export const withSecondHistory = { skipped: { history: 'The script founds a second history.' } };

/** Waits until all running members serve, and creates znodes. */
export function write(cluster: ScriptedCluster, ...paths: readonly string[]): void {
  cluster.advance(100);
  cluster.until(() => cluster.members.every(({ isUp, isServing }) => !isUp || isServing));
  const client = cluster.open(cluster.leader);
  for (const path of paths) {
    assert(client.call(...create(path)).err === ErrorCode.ok, 'a write of a script succeeds');
  }
}

/** Starts members, and gives them time to join or to be refused. */
export function start(cluster: ScriptedCluster, ...ids: readonly number[]): void {
  for (const id of ids) cluster.member(id).start();
  cluster.advanceTicks(30);
}

/** Whether a member serves a tree with this znode. */
export function has(cluster: ScriptedCluster, member: EnsembleMember, path: string): boolean {
  return cluster.open(member).call(...exists(path)).err === ErrorCode.ok;
}

/** Returns the members that serve a tree with this znode. */
export function served(cluster: ScriptedCluster, path: string): number[] {
  return cluster.members
    .filter((member) => member.isServing && has(cluster, member, path))
    .map(({ id }) => id);
}

/** Leaves the decision of an operator, and waits for its effect. */
export function decide(cluster: ScriptedCluster, id: number, decision: LossDecision): void {
  if (decision === 'accept') acceptShownLoss(cluster, cluster.member(id));
  else discardData(cluster.member(id));
  cluster.advanceTicks(5);
}

/** Leaves the `accept-loss` of 0.8.0, which holds for any loss, and waits for no absent voter. */
export function acceptAnyLoss({ disk, config }: EnsembleMember): void {
  disk.place(lossMarkerPath(config.dataDir, 'accept'), new Uint8Array(0));
}

/** Returns what a member says that it waits for. */
export function waitText(cluster: ScriptedCluster, id: number): string {
  return cluster.member(id).replica?.member?.waitText ?? '';
}

/** Whether a file in a directory of `dataDir` contains a text. */
export function hasBytes(
  { disk, config }: EnsembleMember,
  directory: string,
  text: string,
): boolean {
  const files = [...disk.durableFiles(`${config.dataDir}/${directory}`)];
  return files.some(([, bytes]) => Buffer.from(bytes).includes(text));
}
