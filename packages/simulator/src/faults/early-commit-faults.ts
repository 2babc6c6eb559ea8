import { pick, type SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { type Fault, type FaultHost, healLater } from './fault.ts';
import { factorMax, healthySyncMs } from './slowdowns.ts';

/** A follower that commits early, while its leader gets no acknowledgement from any voter. */
interface Lead {
  readonly leader: EnsembleMember;
  readonly ahead: EnsembleMember;
  readonly others: readonly EnsembleMember[];
}

/**
 * Faults that keep a follower ahead of its leader, for ensembles with `earlyCommits`. Without them,
 * it is ahead only for the time of one packet, which other faults seldom hit.
 */
export const earlyCommitFaults: Readonly<Record<string, Fault>> = {
  // The writes of its own clients still reach the leader, and are answered.
  'a follower is ahead': whileAhead('slow disks', (host, { leader, ahead }, random, isOver) => {
    host.fabric.setBlocked(ahead.host, leader.host, false);
    host.fabric.setSlow(ahead.host, leader.host, host.tickTimeMs / 2);
    host.rush?.(8 * host.tickTimeMs);
    healLater(host, random, isOver, () => host.fabric.setSlow(ahead.host, leader.host, 0));
  }),
  'a follower that is ahead joins again': whileAhead('slow disks', rejoin),
  'a follower that is ahead joins a leader that steps down': whileAhead(
    'slow disks',
    (host, lead) => {
      rejoin(host, lead);
      lead.leader.replica?.member?.stepDown(null);
    },
  ),
  'a follower that is ahead loses its disk': whileAhead('slow disks', (host, lead) => {
    rejoin(host, lead);
    if (host.loseDisk(lead.ahead, (member) => member.wipe())) host.restart?.(lead.ahead);
  }),
  // The others return too late for the leader, and without its last proposals.
  'a follower that is ahead crashes': whileAhead('no packets', (host, lead) => {
    const { leader, ahead, others } = lead;
    cutLinks(host, leader, ahead);
    host.crash(ahead, 'power');
    for (const other of others.filter(({ isUp }) => isUp)) {
      cutLinks(host, leader, other);
      host.fabric.setBlocked(leader.host, other.host, false);
      other.pause(host.tickTimeMs);
    }
  }),
};

/**
 * Holds up the packets of one follower to its leader, and keeps the other followers from
 * acknowledging. `act` runs when the clients have written for a while.
 */
function whileAhead(
  othersHave: 'slow disks' | 'no packets',
  act: (host: FaultHost, lead: Lead, random: SeededRandom, isOver: () => boolean) => void,
): Fault {
  return (host, random, isOver) => {
    const leader = host.members.find(({ role }) => role === 'leading');
    const followers = host.members.filter(({ role }) => role === 'following');
    if (leader === undefined || followers.length === 0) return false;
    const ahead = pick(random, followers);
    const others = followers.filter((each) => each !== ahead);
    // A start books all its syncs at once, so slower ones would outlast the end of the faults.
    const syncMs = Math.min(3 * host.tickTimeMs, factorMax * healthySyncMs);
    const setHeld = (isHeld: boolean): void => {
      host.fabric.setBlocked(ahead.host, leader.host, isHeld);
      for (const other of others) {
        if (othersHave === 'slow disks') other.syncMs = isHeld ? syncMs : 0;
        else host.fabric.setBlocked(leader.host, other.host, isHeld);
      }
    };
    host.logEvent(`${leader.id} does not hear ${ahead.id}, and the others have ${othersHave}`);
    setHeld(true);
    host.rush?.(2 * host.tickTimeMs);
    host.after(random.below(host.tickTimeMs), () => {
      if (isOver()) return;
      const isAsBefore = leader.role === 'leading' && !leader.isPaused && ahead.isUp;
      if (isAsBefore) act(host, { leader, ahead, others }, random, isOver);
      healLater(host, random, isOver, () => setHeld(false));
    });
    return true;
  };
}

/** Loses the acknowledgements that are held up, and lets the follower connect again. */
function rejoin(host: FaultHost, { leader, ahead }: Lead): void {
  cutLinks(host, leader, ahead);
  host.fabric.setBlocked(ahead.host, leader.host, false);
}

function cutLinks({ fabric }: FaultHost, one: EnsembleMember, other: EnsembleMember): void {
  fabric.endFor(one.host, other.host);
  fabric.endFor(other.host, one.host);
}
