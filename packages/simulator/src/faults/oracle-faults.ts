import type { SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelOracle } from '../model/electorate.ts';
import type { FaultHost } from './fault.ts';

/** The simulation whose oracle an operator moves. */
export interface OracleHost extends FaultHost {
  readonly oracle: ModelOracle | null;
  readonly leader: EnsembleMember | undefined;
  /** @throws Violation when no quorum has all committed transactions on its disks */
  checkDurability(): void;
}

/**
 * Lets the oracle choose the other voter, during a rush. Half of the times, the voter that is no
 * longer chosen dies at that moment.
 */
export function moveOracle(host: OracleHost, random: SeededRandom, isOver: () => boolean): void {
  const { oracle } = host;
  if (oracle === null) return;
  host.rush?.(500);
  host.after(random.below(500), () => {
    const pair = isOver() ? null : servingPair(host);
    if (pair === null) return;
    const [former, chosen] = pair[0].id === oracle.chosenId ? pair : [pair[1], pair[0]];
    host.logEvent(`the oracle chooses ${chosen.id}`);
    oracle.chosenId = chosen.id;
    host.checkDurability();
    if (random.percent(50)) host.crash(former, 'power');
  });
}

/** The leader and the follower that it reports. That is all that an operator can see. */
function servingPair({ leader, members }: OracleHost): [EnsembleMember, EnsembleMember] | null {
  const follower = members.find(({ role }) => role === 'following');
  if (leader === undefined || follower?.epoch !== leader.epoch) return null;
  const learners = leader.replica?.member?.learners ?? [];
  const isReported = learners.some(({ sid, isServing }) => sid === follower.id && isServing);
  return isReported ? [leader, follower] : null;
}
