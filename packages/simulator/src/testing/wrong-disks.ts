/** Steps and questions of the scripts about wrong disks. */
import {
  defaultReplicaConfig,
  type LossDecision,
  lossMarkerPath,
  memberFilesError,
  needsSalvage,
  OfflineDatabase,
  type ReplicaConfig,
  StorageError,
  writeAcceptance,
} from '@meerkat/engine';
import { assert, ErrorCode } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import type { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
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

/** Leaves the decision of `meerkat accept-loss`, which names the loss of the present files. */
export function acceptShownLoss(
  { clock }: ScriptedCluster,
  { disk, config }: EnsembleMember,
): void {
  const database = new OfflineDatabase({ disk, clock, random: new SeededRandom(1) }, config);
  let [lastZxid, fault]: [number, StorageError | null] = [-1, null];
  try {
    ({ lastZxid, doubt: fault } = database.recover());
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    fault = error;
  }
  const tree = fault && needsSalvage(fault) ? database.salvage() : { lastZxid, gaps: [] };
  const faults = [memberFilesError(disk, config), fault].flatMap((each) => each?.kind ?? []);
  writeAcceptance(disk, config.dataDir, { faults, ...tree, decidedMs: clock.wallMs() });
}

/** Leaves a decision that holds for any loss, and waits for its effect. */
export function decide(cluster: ScriptedCluster, id: number, decision: LossDecision): void {
  const { disk, config } = cluster.member(id);
  disk.place(lossMarkerPath(config.dataDir, decision), new Uint8Array(0));
  cluster.advanceTicks(5);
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
