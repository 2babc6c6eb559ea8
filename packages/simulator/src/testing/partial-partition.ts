/**
 * Cuts some directions between five voters, so that the leader 5 loses its quorum, and its likely
 * successor 4 is faulty too. The voters 1 to 3 stay healthy. Few seeds of `--liveness` draw that.
 */
import assert from 'node:assert/strict';
import { SeededRandom } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { create } from '../model/operations.ts';

/**
 * Demands a write at a healthy voter within `syncLimit` and two seconds (`guarantees.md`).
 *
 * @param directions those that lose all packets, such as `1>5 4>3`; by default drawn
 */
export function writeBesidePartition(
  seed: number,
  directions?: string,
  leaderTimeoutMs = 2000,
): void {
  const random = new SeededRandom(seed);
  const syncLimitTicks = random.percent(50) ? 2 : 5;
  const cluster = new ScriptedCluster({
    seed,
    voters: 5,
    electionHoldMs: 2000,
    resetMs: 20,
    preAllocSizeKb: 4,
    latencyMs: [1, 10],
    ensemble: () => ({ initLimitTicks: 300, syncLimitTicks, leaderTimeoutMs }),
  }).start();
  const { id, epoch } = cluster.leader;
  assert.equal(id, 5);
  const client = cluster.open(cluster.leader, { timeOut: 40_000 });
  cluster.advance(100 + random.below(2000));
  const blocked = directions?.split(' ') ?? drawDirections(random);
  for (const [from, , to] of blocked) cluster.fabric.setBlocked(`host${from}`, `host${to}`, true);
  // The voters that still hear the leader get a longer log.
  if (random.percent(70)) client.send(...create('/uncommitted'));

  const dueMs = cluster.world.nowMs() + syncLimitTicks * cluster.tickTimeMs + 2000;
  const failure = `seed ${seed} takes no write in time without ${blocked.join(' ')}`;
  for (; cluster.world.nowMs() < dueMs; cluster.advance(20)) {
    const member = cluster.members.find((each) => each.isServing && each.epoch > epoch);
    if (member === undefined || member.id > 3) continue;
    assert.equal(cluster.open(member).call(...create('/after')).err, 0, failure);
    break;
  }
  assert.ok(cluster.world.nowMs() < dueMs, `${failure}: ${cluster.world.describeMembers()}`);
}

/** Draws directions from and to the members 4 and 5, which leave 5 at most one follower. */
function drawDirections(random: SeededRandom): string[] {
  const blocked: string[] = [];
  for (const faulty of [4, 5]) {
    const isSymmetric = random.percent(50);
    for (let other = 1; other < faulty; other++) {
      const isOut = random.percent(50);
      if (isOut) blocked.push(`${faulty}>${other}`);
      if (isSymmetric ? isOut : random.percent(50)) blocked.push(`${other}>${faulty}`);
    }
  }
  const isCut = (id: number): boolean => blocked.includes(`5>${id}`) || blocked.includes(`${id}>5`);
  return [1, 2, 3, 4].filter(isCut).length >= 3 ? blocked : drawDirections(random);
}
