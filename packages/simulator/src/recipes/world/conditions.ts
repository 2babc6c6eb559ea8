import type { SeededRandom } from '@meerkat/world';

/** How the programs of a seed use their clients, and what they have to put up with. */
export interface Conditions {
  /** The number of further scenarios that run on the same clients. */
  readonly otherScenarios: number;
  /** The number of concurrent callers of a recipe in each process. */
  readonly callers: number;
  /** The additional latency between a process and a member, in each direction. */
  readonly distanceMs: number;
  /** The option of the clients; null for none. */
  readonly requestTimeoutMs: number | null;
  /** Whether members, processes and the network fail. */
  readonly hasFailures: boolean;
  /** Whether rules and full memory make the members refuse requests. */
  readonly hasRefusals: boolean;
  /** Whether callers give up. Their writes then have unknown outcomes, which can hide a fault. */
  readonly cancelsCalls: boolean;
  /** Whether holders of leases block their event loop. */
  readonly blocksLoops: boolean;
  /** Whether the znodes that recipes follow change all the time, once the faults are over. */
  readonly isBusy: boolean;
}

/** Draws few conditions at a time, so that one does not hide the others, and seeds stay cheap. */
export function drawConditions(random: SeededRandom): Conditions {
  const isBusy = random.percent(25);
  return {
    otherScenarios: random.percent(20) ? 1 + random.below(2) : 0,
    callers: random.percent(50) ? 2 + random.below(2) : 1,
    distanceMs: random.percent(isBusy ? 70 : 15) ? 10 + random.below(41) : 0,
    requestTimeoutMs: random.percent(30) ? 200 + random.below(300) : null,
    hasFailures: random.percent(75),
    hasRefusals: random.percent(40),
    blocksLoops: random.percent(40),
    cancelsCalls: random.percent(65),
    isBusy,
  };
}
