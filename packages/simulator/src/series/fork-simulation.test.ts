/**
 * `accept-loss` on any voter, between random partitions and crashes. The other seeds accept only a
 * loss that is none, because their model knows one history.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forkSkippedEpochs, lossMarkerPath } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { pick, ScriptedClient, SeededRandom } from '@meerkat/world';
import { durableEnd } from '../checkers/durable-end.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';
import { forEachSeed } from '../testing/seed-range.ts';

class Fork {
  readonly #random: SeededRandom;
  readonly #cluster: ScriptedCluster;
  readonly #acknowledged = { before: [] as string[], after: [] as string[] };
  #forkEpoch = Number.POSITIVE_INFINITY;
  #count = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    const voters = pick(this.#random, [3, 3, 5]);
    this.#cluster = new ScriptedCluster({ seed, voters, tickTimeMs: 200 }).start();
  }

  /** Returns whether an acknowledged write was given up. */
  run(): boolean {
    const [random, cluster] = [this.#random, this.#cluster];
    const { members } = cluster;
    cluster.advanceTicks(2);
    for (let steps = 6; steps > 0; steps--) this.#step();
    for (const member of members) if (member.isUp) member.crash('power');
    const chosen = pick(random, members);
    const others = members.filter((member) => member !== chosen);
    while (others.length > (members.length + 1) / 2) others.splice(random.below(others.length), 1);
    for (const member of others) cluster.wipe(member);
    cluster.giveUp(durableEnd(chosen, undefined).zxid + 1);
    this.#forkEpoch = Math.max(...members.map(({ epoch }) => epoch)) + forkSkippedEpochs / 2;
    for (let steps = 0; !members.some(({ epoch }) => epoch >= this.#forkEpoch); steps++) {
      assert.ok(steps < 200, 'accept-loss ends the wait');
      chosen.disk.place(lossMarkerPath(chosen.config.dataDir, 'accept'), new Uint8Array(0));
      this.#step();
    }
    for (let steps = 12; steps > 0; steps--) this.#step();
    cluster.fabric.heal();
    for (const member of members) if (!member.isUp) member.start();
    cluster.advanceTicks(40);
    const lacks = (path: string): boolean => this.#call(cluster.leader, exists(path)) !== 0;
    assert.deepEqual(this.#acknowledged.after.filter(lacks), [], 'later writes are safe');
    return this.#acknowledged.before.some(lacks);
  }

  /** Causes or ends a fault, and writes at each leader. */
  #step(): void {
    const [random, cluster] = [this.#random, this.#cluster];
    const [member, other] = [pick(random, cluster.members), pick(random, cluster.members)];
    const draw = random.below(100);
    if (draw < 20) cluster.isolate(member);
    else if (draw < 30 && member !== other)
      cluster.fabric.setBlocked(member.host, other.host, true);
    else if (draw < 55) cluster.fabric.heal();
    else if (draw < 70 && member.isUp) member.crash(random.percent(50) ? 'kill' : 'power');
    else for (const each of cluster.members) if (!each.isUp && random.percent(70)) each.start();
    cluster.advance(random.below(pick(random, [30, 3000])));
    for (const leader of cluster.members.filter(({ isUp, role }) => isUp && role === 'leading')) {
      const [path, { epoch }] = [`/${this.#count++}`, leader];
      if (this.#call(leader, create(path)) !== ErrorCode.ok) continue;
      this.#acknowledged[epoch >= this.#forkEpoch ? 'after' : 'before'].push(path);
    }
  }

  /** Returns the error code of a request; null without an answer. */
  #call(member: EnsembleMember, operation: ReturnType<typeof create>): number | null {
    const client = new ScriptedClient(this.#cluster.server(member));
    client.sendHandshake();
    this.#cluster.advance(20);
    if (client.take().length === 0 || client.isClosed) return null;
    client.send(...operation);
    this.#cluster.advance(20);
    const [answer] = client.take();
    client.disconnect();
    return answer?.kind === 'reply' ? answer.reply.err : null;
  }
}

test('no write after an accepted loss is lost in partitions', (t) => {
  let losses = 0;
  const count = forEachSeed('FORK_SEEDS', 20, (seed) => {
    losses += Number(new Fork(seed).run());
  });
  assert.ok(losses > 0 || count < 20, 'some seeds give up an acknowledged write');
  t.diagnostic(`${losses} of ${count} seeds have given up an acknowledged write`);
});
