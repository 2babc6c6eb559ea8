import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { membersText, quietSettings } from '../members/ensemble-settings.ts';
import { create } from '../model/operations.ts';
import { autocreate, served, write } from '../testing/wrong-disks.ts';

/** Changes the number of members as a StatefulSet does, and writes whenever a majority runs. */
class Rollout {
  readonly cluster: ScriptedCluster;
  readonly written: string[] = [];
  #count;

  constructor(count: number, leader: number, seed: number) {
    this.cluster = new ScriptedCluster({ voters: 5, config: autocreate, seed });
    this.#count = count;
    const all = this.cluster.members.slice(0, count);
    for (const member of all) this.#start(member);
    this.#write();
    // The member with the longest history is elected.
    const wanted = this.cluster.member(leader);
    if (this.cluster.leader === wanted) return;
    const others = all.filter((each) => each !== wanted && each !== this.cluster.leader);
    const behind = others.slice(0, (count - 1) / 2);
    for (const member of behind) member.crash('kill');
    this.#write();
    for (const member of all) if (member.isUp) member.crash('kill');
    for (const member of [wanted, ...behind]) this.#start(member);
    this.#write();
    for (const member of all) if (!member.isUp) this.#start(member);
    assert.equal(this.cluster.leader.id, leader);
  }

  /** Adds or removes the last member, then restarts the others from the highest id down. */
  scale(count: number): void {
    const before = this.#count;
    this.#count = count;
    if (count > before) this.#start(this.cluster.member(count));
    else this.#stop(this.cluster.member(before));
    this.#write();
    for (const member of this.cluster.members.slice(0, Math.min(count, before)).reverse()) {
      this.#stop(member);
      // From four to three, two members of four remain at first. They are no majority.
      if (count === 3 && member.id > 1) this.cluster.advance(3000);
      else this.#write();
      this.#start(member);
      this.#write();
    }
  }

  /** Adds a member, and restarts only `restarted`. */
  beginToGrow(restarted: readonly number[]): EnsembleMember {
    const { cluster } = this;
    const added = cluster.member(++this.#count);
    for (const member of [added, ...restarted.map((id) => cluster.member(id))]) {
      if (member.isUp) this.#stop(member);
      this.#start(member);
      this.#write();
    }
    return added;
  }

  /** Begins to grow. The leader then crashes with a proposal that only the new member has. */
  crashWhileGrowing(restarted: readonly number[]): void {
    const { cluster } = this;
    const { leader } = cluster;
    const added = this.beginToGrow(restarted);
    const client = cluster.open(leader);
    for (const other of cluster.members.filter((each) => each !== added))
      cluster.fabric.setBlocked(leader.host, other.host, true);
    client.send(...create('/unacknowledged'));
    cluster.advance(100);
    leader.crash('kill');
    cluster.advance(10);
    cluster.fabric.heal();
    cluster.advance(1000);
    this.#write();
  }

  #start(member: EnsembleMember): void {
    this.cluster.giveLines(member, membersText({ ...quietSettings, voters: this.#count }));
    member.start();
  }

  /** Stops a member while writes are on their way. */
  #stop(member: EnsembleMember): void {
    const client = this.cluster.open(this.cluster.leader);
    for (let i = 0; i < 20; i++) {
      client.send(...create(`/${this.written.length}-${i}`));
      this.cluster.advance(0.3);
    }
    member.stop(() => {});
    this.cluster.until(() => !member.isUp);
  }

  /** Every running member has to serve within seconds. */
  #write(): void {
    const { cluster, written } = this;
    const running = cluster.members.filter(({ isUp }) => isUp);
    const hasLeader = () => running.some(({ role }) => role === 'leading');
    cluster.advance(100);
    cluster.until(() => hasLeader() && running.every(({ isServing }) => isServing), 5000);
    written.push(`/${written.length}`);
    write(cluster, ...written.slice(-1));
  }
}

for (const counts of [
  [3, 4, 5, 4, 3],
  [5, 4, 3, 4, 5],
] as const) {
  test(`${counts.join(', ')} members in the order of a StatefulSet serve, whichever leads`, () => {
    for (let leader = 1; leader <= counts[0]; leader++) {
      for (let seed = 1; seed <= 2; seed++) {
        const rollout = new Rollout(counts[0], leader, seed);
        for (const count of counts.slice(1)) rollout.scale(count);
        const all = [1, 2, 3, 4, 5].slice(0, counts[4]);
        for (const path of rollout.written) assert.deepEqual(served(rollout.cluster, path), all);
      }
    }
  });
}

for (const [count, restarted] of [
  [3, [2]],
  [4, [2]],
  [4, [2, 3]],
] as const) {
  test(`${count} members elect after ${restarted.join(' and ')} got the line of a new one that is ahead`, () => {
    for (let seed = 1; seed <= 5; seed++) {
      const rollout = new Rollout(count, count === 3 ? 3 : 4, seed);
      rollout.crashWhileGrowing(restarted);
      const running = rollout.cluster.members.flatMap(({ id, isUp }) => (isUp ? id : []));
      for (const path of rollout.written) assert.deepEqual(served(rollout.cluster, path), running);
    }
  });
}

test('a member starts no endless rounds because its candidate votes for one that it does not list', () => {
  for (let seed = 1; seed <= 5; seed++) {
    const rollout = new Rollout(4, 4, seed);
    const { cluster } = rollout;
    rollout.beginToGrow([2, 3]);
    cluster.fabric.setBlocked('host1', 'host5', true);
    cluster.fabric.setBlocked('host5', 'host1', true);
    for (const id of [3, 4]) cluster.member(id).crash('kill');
    cluster.advance(5000);
    const round = cluster.member(1).replica?.member?.proposal?.electionEpoch ?? 0;
    assert.ok(round < 20, `round ${round}`);
  }
});
