import {
  ArchiveError,
  Archiver,
  joinRestore,
  type Line,
  lineSource,
  planRestore,
  type Repository,
  RestoredLine,
  type RestorePlan,
  replayRecords,
  requireElections,
} from '@meerkat/archive';
import { lastLoggedZxid } from '@meerkat/engine';
import { assert, asZxid, formatZxid } from '@meerkat/protocol';
import { demand, ScriptedClient } from '@meerkat/world';
import { compareTrees } from '../checkers/state-comparison.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { configPath } from '../model/model-reconfig.ts';
import type { ModelNode, ModelTree } from '../model/model-tree.ts';
import { archivedMember } from './archived-member.ts';
import type { BackupSimulation } from './backup-simulation.ts';
import { install, stageInMemory, stoppedMember } from './restore-operator.ts';
import { checkNumbers, checkTree, restoredTree } from './restored-tree-checker.ts';

/**
 * Continues a simulation of backups with a disaster. The store is restored at several zxids, and
 * once into three members that have lost their disks or have those of the old ensemble.
 */
export class RestoreSimulation {
  readonly #world: BackupSimulation;
  readonly #repository: Repository;
  readonly #line: Line;
  readonly #cluster: ScriptedCluster;

  /** @param backup the result of `runBackup` */
  constructor(world: BackupSimulation, backup: { repository: Repository; line: Line }) {
    this.#world = world;
    this.#repository = backup.repository;
    this.#line = backup.line;
    const config = { digestEnabled: world.settings.digests };
    const seed = world.archiveRandom.below(2 ** 32);
    const skipped = { history: 'The restored history was committed in another world.' };
    this.#cluster = new ScriptedCluster({ config, seed, skipped });
  }

  /** @throws Violation when a guarantee was broken */
  async run(): Promise<void> {
    const world = this.#world;
    const random = world.archiveRandom;
    await this.#addFullBackups();
    // These transactions are only on the disks of the members.
    world.runFor(random.below(4 * world.tickTimeMs));
    world.store.onStored = () => {};
    this.#cluster.advance(world.nowMs());
    await this.#checkElections();
    const targets = await this.#drawTargets();
    for (const zxid of targets) {
      const plan = await this.#plan(zxid, true);
      checkTree(await restoredTree(plan.snapshot()), world.history, plan);
    }
    if (random.percent(70)) this.#inheritDisks();
    await this.#restoreEnsemble(targets[random.below(targets.length)] as number);
  }

  /** Members that have taken snapshots under load add fuzzy ones to the middle of the line. */
  async #addFullBackups(): Promise<void> {
    const { members, clock } = this.#world;
    for (const each of members.filter(({ isServing }) => isServing)) {
      const ports = {
        member: archivedMember(each, true),
        clock,
        openRepository: async () => this.#repository,
      };
      await new Archiver(ports).archiveNow().catch((error: unknown) => {
        if (!(error instanceof ArchiveError)) throw error;
      });
    }
  }

  /** The chains are complete, so the digests must not show a gap at any of their elections. */
  async #checkElections(): Promise<void> {
    const source = await lineSource(this.#line, stageInMemory);
    for (const { fullBackups, fromZxid, throughZxid } of await this.#line.ranges()) {
      const range = { afterZxid: fullBackups[0]?.zxid ?? fromZxid, throughZxid };
      await requireElections(source, (await replayRecords(source, range, () => {})).elections);
    }
  }

  /** Returns both ends of each range, a zxid in it, and the starts of the snapshots' walks. */
  async #drawTargets(): Promise<number[]> {
    const { history, archiveRandom } = this.#world;
    return (await this.#line.ranges()).flatMap(({ fromZxid, throughZxid, fullBackups }) => {
      const [first, last] = [history.indexAt(fromZxid), history.indexAt(throughZxid)];
      const drawn = history.at(first + archiveRandom.below(last - first + 1));
      const zxids = [fromZxid, throughZxid, ...[drawn, ...fullBackups].map(({ zxid }) => zxid)];
      return [...new Set(zxids)].filter((zxid) => zxid >= fromZxid);
    });
  }

  async #plan(zxid: number, exact: boolean): Promise<RestorePlan> {
    this.#world.logEvent(`a restore to ${formatZxid(zxid)} is planned`);
    return planRestore(stoppedMember(this.#cluster, 1), {
      source: await lineSource(this.#line, stageInMemory),
      point: { kind: 'zxid', zxid: asZxid(zxid) },
      exact,
      newMembers: true,
      ignoreClock: true,
    });
  }

  /** Member 1 gets the longest log, as after following the advice of a refused `--as`. */
  #inheritDisks(): void {
    const old = this.#world.members
      .filter(({ isServing, isVoter }) => isServing && isVoter)
      .map((member) => ({ member, zxid: lastLoggedZxid(member.disk, member.logDirectory) }))
      .sort((a, b) => b.zxid - a.zxid);
    for (const [index, { member }] of old.slice(0, 3).entries()) {
      const successor = this.#cluster.member(index + 1);
      for (const folder of [member.snapshotDirectory, member.logDirectory]) {
        for (const name of member.disk.list(folder)) {
          successor.disk.place(
            `${successor.snapshotDirectory}/${name}`,
            member.disk.contentOf(`${folder}/${name}`),
          );
        }
      }
    }
  }

  async #restoreEnsemble(zxid: number): Promise<void> {
    const { history, archiveRandom: random } = this.#world;
    const cluster = this.#cluster;
    const plan = await this.#plan(zxid, false);
    const tree = await restoredTree(plan.snapshot());
    checkTree(tree, history, plan);
    checkNumbers(tree, history, zxid);
    const line = await RestoredLine.begin(this.#repository, plan, cluster.clock.wallMs());
    await install(cluster, 1, plan);
    // Member 3 may be forgotten, and start with its old or empty disk.
    for (const id of random.percent(50) ? [2] : [2, 3]) {
      const file = await line.snapshot(stageInMemory);
      await install(
        cluster,
        id,
        await joinRestore(stoppedMember(cluster, id), file, line.facts, true),
      );
    }
    for (const member of cluster.members)
      cluster.clock.after(random.below(5000), () => member.start());
    cluster.until(() => cluster.members.every(({ isServing }) => isServing));
    for (const member of cluster.members) {
      checkServedTree(member, tree);
      this.#checkReturningClients(member);
    }
  }

  /** The clients have seen the last zxid of the old ensemble, and know their passwords. */
  #checkReturningClients(member: EnsembleMember): void {
    const server = this.#cluster.server(member);
    const lastZxidSeen = this.#world.history.last.zxid;
    const old = this.#world.members.find(({ isServing }) => isServing)?.replica?.state;
    if (old === undefined) return;
    for (const { idHi: sessionIdHi, idLo: sessionIdLo } of old.sessions.all()) {
      const passwd = old.passwords.passwordOf({ idHi: sessionIdHi, idLo: sessionIdLo });
      const session = {
        protocolVersion: 0,
        timeOut: 0,
        readOnly: false,
        sessionIdHi,
        sessionIdLo,
        passwd,
      };
      const answer = ScriptedClient.open(server, { session, lastZxidSeen }).session;
      demand(answer?.timeOut === 0, 'old sessions hear that they have expired', () =>
        JSON.stringify(answer),
      );
    }
    const answer = ScriptedClient.open(server, { lastZxidSeen }).session;
    demand((answer?.timeOut ?? 0) > 0, 'old clients get new sessions', () =>
      JSON.stringify(answer),
    );
  }
}

function checkServedTree({ id, replica }: EnsembleMember, restored: ModelTree): void {
  assert(replica !== null, 'a member that serves is up', id);
  // Each member writes its configuration itself.
  const model = new Map(restored).set(configPath, {
    ...(restored.get(configPath) as ModelNode),
    data: '',
  });
  compareTrees(`${id} after the restore`, replica.state.tree, model);
}
