import { listLogs } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { demand, pick, SeededRandom } from '@meerkat/world';
import { fileLosses } from '../ensemble/lost-files.ts';
import type { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import {
  changeFiles,
  checkTrusted,
  drawCluster,
  filesOf,
  missingOn,
  restart,
} from './file-steps.ts';

/**
 * Draws writes, snapshots and new logs, and the files that another program takes away from running
 * servers. No acknowledged write is lost, and each server trusts its files at its next start.
 * Servers that lose files while they are stopped serve all writes, or do not serve.
 * In the end, a member returns to a leader that has just lost a log.
 */
export class FileLossSimulation {
  readonly cluster: ScriptedCluster;
  readonly #random: SeededRandom;
  readonly #paths: string[] = [];

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.cluster = drawCluster(seed, this.#random);
  }

  /** Returns the number of writes. @throws Violation when a guarantee was broken */
  run(): number {
    const { cluster } = this;
    for (let round = 0; round < 4; round++) {
      this.#writeAndLoseFiles(round);
      cluster.advance(100);
      if (this.#random.percent(50)) stop(cluster);
      else for (let i = 0; i < 3; i++) check(cluster);
      restart(cluster);
      checkTrusted(cluster);
      this.#checkServed();
    }
    this.#loseWhileStopped();
    if (cluster.members.length > 1) this.#returnAfterLoss();
    return this.#paths.length;
  }

  #checkServed(): void {
    for (const member of this.cluster.members.filter(({ isServing }) => isServing)) {
      const missing = missingOn(member, this.#paths);
      demand(missing.length === 0, 'committed transactions are never lost', () => {
        return `${member.id} lacks ${missing.join()}`;
      });
    }
  }

  /** Each server loses a file. If they then refuse to serve, the files come back. */
  #loseWhileStopped(): void {
    const [{ cluster }, random] = [this, this.#random];
    this.#write(cluster.open(pick(random, cluster.members)), '/last');
    for (const member of cluster.members) changeFiles(member, random);
    cluster.advance(random.below(20));
    if (random.percent(50)) stop(cluster);
    for (const member of cluster.members) member.crash('power');
    cluster.markDamaged(...cluster.members);
    const putBack = cluster.members.map((member) => {
      const path = pick(random, filesOf(member).slice(-pick(random, [1, 3, 100])));
      const content = member.disk.contentOf(path);
      pick(random, Object.values(fileLosses))(member, path);
      return () => member.disk.place(path, content);
    });
    for (const member of cluster.members) member.start();
    cluster.advanceTicks(5);
    this.#checkServed();
    const isRefused = cluster.members.every(({ isServing }) => !isServing);
    for (const member of cluster.members) member.crash('kill');
    if (isRefused) for (const step of putBack) step();
    cluster.takeNotices();
    checkTrusted(cluster.start());
    this.#checkServed();
  }

  #write(client: ReturnType<ScriptedCluster['open']>, path: string): void {
    this.#paths.push(path);
    const { err } = client.call(...create(path));
    demand(err === ErrorCode.ok, 'a write of a script succeeds', () => `${path}: ${err}`);
  }

  #returnAfterLoss(): void {
    const [{ cluster }, random, paths] = [this, this.#random, this.#paths];
    const absent = pick(random, cluster.members);
    const others = cluster.others(absent);
    cluster.crash([absent]);
    // These settings make a leader read a DIFF from its logs.
    for (const member of others) {
      const ensemble = member.config.ensemble && { ...member.config.ensemble, ...diffsFromLogs };
      member.config = { ...member.config, ensemble };
    }
    for (let epochs = 2 + random.below(3); epochs > 0; epochs--) {
      cluster.crash(others);
      const client = cluster.start(...others).open(cluster.leader);
      for (let count = 1 + random.below(4); count > 0; count--) {
        paths.push(`/n${paths.length}`);
        client.call(...create(paths.at(-1) ?? ''));
      }
    }
    const { leader } = cluster;
    const closedLogs = listLogs(leader.disk, leader.logDirectory).slice(-4, -1);
    cluster.markDamaged(leader);
    if (closedLogs.length > 0) leader.disk.remove(pick(random, closedLogs).path);
    // The other checkers would end the run at a gap, before the member can serve it.
    cluster.markForeign(absent);
    cluster.start(absent).advanceTicks(5);
    this.#checkReturned(absent);
  }

  #checkReturned(member: EnsembleMember): void {
    const missing = missingOn(member, this.#paths);
    const describe = (): string => `${member.id} serves without ${missing.join()}`;
    demand(missing.length === 0, 'a synchronised member has every committed transaction', describe);
    const gap = this.cluster.notices.find((text) => text.includes('different tree'));
    demand(gap === undefined, 'a leader sends a history without a gap', () => `${gap}`);
    const servesWrongTree = member.isServing && member.replica?.applier.isContradicted === true;
    demand(!servesWrongTree, 'no member serves a tree that contradicts a digest', describe);
  }

  #writeAndLoseFiles(round: number): void {
    const [{ cluster }, random, paths] = [this, this.#random, this.#paths];
    const client = cluster.open(pick(random, cluster.members));
    for (let count = random.below(60); count >= 0; count--) {
      paths.push(`/n${paths.length}`);
      client.send(...create(paths.at(-1) ?? ''));
      for (const member of cluster.members) {
        changeFiles(member, random);
        for (const path of filesOf(member)) {
          if (!random.percent(1)) continue;
          cluster.markDamaged(member);
          loseFile(member, path, random);
        }
        if (random.percent(10)) member.replica?.checkFiles();
      }
      cluster.advance(random.below(3));
    }
    // This reply follows those of all earlier writes.
    this.#write(client, `/round${round}`);
  }
}

const diffsFromLogs = { commitLogCount: 2, snapshotSizeFactor: 1000 };

function loseFile({ disk }: EnsembleMember, path: string, random: SeededRandom): void {
  if (random.percent(70)) disk.remove(path);
  else disk.truncate(path, 0);
}

function check(cluster: ScriptedCluster): void {
  for (const { replica } of cluster.members) replica?.checkFiles();
  cluster.advance(200);
}

/** Stops all servers in order, as the process does. */
function stop(cluster: ScriptedCluster): void {
  let count = cluster.members.length;
  for (const { replica } of cluster.members) replica?.close(() => replica.saveTree(() => count--));
  cluster.until(() => count === 0);
}
