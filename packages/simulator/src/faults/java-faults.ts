import type { SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Fault, FaultHost } from './fault.ts';

/** Faults that end the link of a Java follower while proposals wait for its disk. */
export const javaFaults: Readonly<Record<string, Fault>> = {
  'leader stop beside a slow Java follower': whileSlow((host, leader) => host.stop(leader)),
  'leader crash beside a slow Java follower': whileSlow((host, leader) => {
    host.crash(leader, 'kill');
  }),
  'broken link of a slow Java follower': whileSlow((host, _leader, follower) => {
    host.fabric.cutAllOf(follower.host);
  }),
};

/**
 * Slows the disk of a Java follower while clients write, and calls `endLink` when its tree is ahead
 * of its log. Only a restart of the follower shows a gap, so one follows when its log has later
 * transactions.
 */
function whileSlow(
  endLink: (host: FaultHost, leader: EnsembleMember, follower: EnsembleMember) => void,
): Fault {
  return (host, random, isOver) => {
    const follower = anyJavaFollower(host, random);
    if (follower === undefined) return false;
    const delayMs = 100 + random.below(random.percent(25) ? 600 : 4000);
    host.logEvent(`every operation on the disk of ${follower.id} takes ${delayMs} ms longer`);
    follower.diskDelayMs = delayMs;
    host.rush?.(rushMs);
    const restartMs = delayMs + 1000 + random.below(3 * host.tickTimeMs);
    const endWhenBehind = (leftMs: number): void => {
      if (isOver()) return;
      if (leftMs > 0 && !hasQueuedCommits(follower)) {
        return host.after(pollMs, () => endWhenBehind(leftMs - pollMs));
      }
      host.after(delayMs, () => (follower.diskDelayMs = 0));
      host.after(restartMs, () => isOver() || host.crash(follower, 'power'));
      const leader = host.members.find(({ role }) => role === 'leading');
      if (leader !== undefined) endLink(host, leader, follower);
    };
    endWhenBehind(rushMs);
    return true;
  };
}

function anyJavaFollower(host: FaultHost, random: SeededRandom): EnsembleMember | undefined {
  const followers = host.members.filter(({ runsJava, role }) => runsJava && role === 'following');
  return followers[random.below(Math.max(1, followers.length))];
}

function hasQueuedCommits({ replica, lastProcessedZxid }: EnsembleMember): boolean {
  return lastProcessedZxid > (replica?.log?.lastZxid ?? lastProcessedZxid);
}

const rushMs = 3000;
const pollMs = 20;
