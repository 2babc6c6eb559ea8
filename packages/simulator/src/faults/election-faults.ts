import type { SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Fault, FaultHost } from './fault.ts';

/**
 * Changes of the leader under a rush of requests, for ensembles that hold their connections. Some
 * are followed by a second fault while the members hold them.
 */
export const electionFaults: Readonly<Record<string, Fault>> = {
  'step down': (host, random, isOver) =>
    duringRush(host, random, isOver, (leader) => stepDown(host, random, leader)),
  'leader stop': (host, random, isOver) =>
    duringRush(host, random, isOver, (leader) => host.stop(leader)),
  'leader kill': (host, random, isOver) =>
    duringRush(host, random, isOver, (leader) => host.crash(leader, 'kill')),
  'second election': (host, random, isOver) =>
    duringRush(host, random, isOver, (leader) => {
      stepDown(host, random, leader);
      host.after(random.below(300), () => {
        const next = host.members.find(({ id, replica }) => replica?.member?.leaderId === id);
        if (next !== undefined && !isOver()) host.crash(next, 'kill');
      });
    }),
  'pause in a hold': (host, random, isOver) =>
    duringRush(host, random, isOver, (leader) => {
      stepDown(host, random, leader);
      host.after(random.below(200), () => {
        const member = host.members[random.below(host.members.length)];
        if (member?.isUp !== true || isOver()) return;
        host.logEvent(`${member.id} is paused`);
        member.pause(random.below(3000));
      });
    }),
};

function duringRush(
  host: FaultHost,
  random: SeededRandom,
  isOver: () => boolean,
  act: (leader: EnsembleMember) => void,
): boolean {
  const leader = host.members.find(({ role, isPaused }) => role === 'leading' && !isPaused);
  if (leader === undefined) return false;
  host.rush?.(1000);
  // The requests need some time to reach the leader, or its log.
  host.after(random.below(100), () => {
    if (leader.isUp && leader.role === 'leading' && !leader.isPaused && !isOver()) act(leader);
  });
  return true;
}

function stepDown(host: FaultHost, random: SeededRandom, leader: EnsembleMember): void {
  const wanted = random.percent(50) ? host.members[random.below(host.members.length)] : undefined;
  if (leader.isJava) return;
  host.logEvent(`${leader.id} is told to step down for ${wanted?.id ?? 'any follower'}`);
  leader.replica?.member?.stepDown(wanted?.id ?? null);
}
