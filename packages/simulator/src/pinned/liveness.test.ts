/** The cases that need the allowances of `--liveness`. */
import assert from 'node:assert/strict';
import { setBlocked } from '../faults/fault.ts';
import { LivenessSimulation } from '../liveness/liveness-simulation.ts';
import { quorumPort } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { pin, pinFirstSeed } from '../testing/pin.ts';

/** Five voters with the usual limits, whose faults a script chooses. */
class ScriptedLiveness extends LivenessSimulation {
  constructor(seed: number) {
    super(seed, { voters: 5, observers: 0, spares: 0, tickTimeMs: 2000, rare: {} });
    for (const member of this.members) this.start(member);
    this.untilAllServe();
  }

  /** The leader reaches one healthy follower, and one with a slow disk. */
  needSlowFollower(): void {
    const leader = this.leader ?? assert.fail();
    const [slow, ...healthy] = this.members.filter((each) => each !== leader);
    assert.ok(slow !== undefined);
    this.fabric.obstacles = this.faults;
    const apart = healthy.slice(1).map(({ host }) => host);
    setBlocked(this, [leader.host], apart, true);
    this.faults.faulty.add(leader).add(slow);
    this.faults.slow.add(slow);
    slow.syncMs = 2900;
    this.demandWrites(healthy);
  }

  /** Members 3 and 4 have lines in which 2 observes. Members 1 and 2 get new streams. */
  forgetStreamsWithOtherLines(): void {
    const lines = this.members.map(({ id }) => {
      return `server.${id}=${memberLine(id, id === 2 ? 'observer' : 'participant')}`;
    });
    for (const member of this.members.slice(2, 4)) {
      this.crash(member, 'kill');
      this.giveLines(member, lines.join('\n'));
      this.start(member);
      this.untilAllServe();
    }
    for (let i = 0; i < 8; i++) this.takeLocks();
    this.fabric.obstacles = this.faults;
    this.faults.forget(quorumPort);
    this.runFor(1000);
    for (const member of this.members.slice(0, 2)) {
      this.crash(member, 'kill');
      this.start(member);
      this.runFor(200);
    }
    this.runFor(8000);
  }
}

pinFirstSeed('leader-needs-slow-member', 'a leader that is cut off from two of five', (seed) => {
  const simulation = new ScriptedLiveness(seed);
  return { allowances: simulation.allowances, run: () => simulation.needSlowFollower() };
});

pin('late-vote-with-other-lines', 'a holder that moves between forgotten followers', (withheld) => {
  for (let seed = 11; seed <= 15; seed++) {
    const simulation = new ScriptedLiveness(seed);
    simulation.allowances.withheld = withheld;
    simulation.forgetStreamsWithOtherLines();
  }
});
