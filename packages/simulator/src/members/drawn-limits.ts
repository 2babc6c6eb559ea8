import {
  defaultEnsembleLimits,
  defaultLimits,
  type EnsembleLimits,
  type Limits,
} from '@meerkat/engine';
import { SeededRandom } from '@meerkat/world';
import { drawThresholds } from './drawn-thresholds.ts';

/** The limits of all members, drawn from a seed. */
export interface DrawnLimits {
  /** Whether some are so small that clients reach them: requests may be refused for that alone. */
  readonly areTight: boolean;
  /** Limits of client requests and of queued replies. */
  readonly limits: Partial<Limits>;
  /** Bounds between leaders and learners. */
  readonly ensembleLimits: Partial<EnsembleLimits>;
  /**
   * Requests of all clients that a member works on at a time, `request_throttle_max_requests`; 0 is
   * no limit.
   */
  readonly requestsInProcessMax: number;
  /** Whether the greedy client also sends the requests of `edge-requests.ts`. */
  readonly reachesEdges: boolean;
}

/** The defaults, which no request reaches. */
export const plainLimits: DrawnLimits = {
  areTight: false,
  limits: {},
  ensembleLimits: {},
  requestsInProcessMax: 0,
  reachesEdges: false,
};

/** Draws the limits. A quarter of the ensembles throttle requests. */
export function drawLimits(random: SeededRandom): DrawnLimits {
  const bounds = random.percent(50) ? plainLimits : drawBounds(random);
  const requestsInProcessMax = random.percent(25) ? 8 + random.below(25) : 0;
  const limits = { ...bounds.limits, ...drawThresholds(random) };
  return { ...bounds, requestsInProcessMax, limits, reachesEdges: random.percent(60) };
}

/** Each limit is either the default or small, so that windows, rings and queues overflow. */
function drawBounds(
  random: SeededRandom,
): Omit<DrawnLimits, 'requestsInProcessMax' | 'reachesEdges'> {
  const small = <Bounds extends object>(least: Partial<Bounds>, all: Bounds): Partial<Bounds> => {
    const drawn: Partial<Bounds> = {};
    for (const name of Object.keys(least) as (keyof Bounds)[]) {
      const from = least[name] as number;
      // Small by any factor up to thirty: one bound must not always be reached before another.
      const value = Math.floor(from * (1 + random.below(100) / 100) ** (1 + random.below(5)));
      const isSmall = random.percent(60);
      drawn[name] = (isSmall ? value : all[name]) as Bounds[keyof Bounds];
    }
    return drawn;
  };
  const limits = small(leastLimits, defaultLimits);
  // A generator of their own, so that the quotas do not shift the other draws of a seed.
  const quotaSeed = Object.values(limits).reduce((sum, limit) => sum + limit);
  const own = new SeededRandom(quotaSeed);
  return {
    areTight: true,
    limits: { ...limits, ...drawQuotas(own), ...drawReplayLimits(own), ...drawWindow(own) },
    ensembleLimits: small(leastEnsembleLimits, defaultEnsembleLimits),
  };
}

/** Quotas that ordinary clients use up, and room for as few unfinished frames as is allowed. */
function drawQuotas(random: SeededRandom): Partial<Limits> {
  if (random.percent(40)) return {};
  return {
    quotaUnits: 1 + random.below(8),
    longRequestUnits: 20 + random.below(200),
    longRequestCreditMs: random.below(1000),
    unfinishedBytesMax: 0,
    // `checkFlood` expects one quota per millisecond.
    quotaGrowthMax: 1,
  };
}

/** A window that the writes of ordinary clients fill. */
function drawWindow(random: SeededRandom): Partial<Limits> {
  return random.percent(50) ? {} : { writeWindowBytesMin: 100 + random.below(5000) };
}

/** Room for a few dozen changes, or replays of very few events. */
function drawReplayLimits(random: SeededRandom): Partial<Limits> {
  if (random.percent(50)) return { recentChangesBytesMax: 200 + random.below(2000) };
  return { replayEventsMax: random.below(3) };
}

/** The smallest values that still admit all requests of ordinary clients. */
const leastLimits: Partial<Limits> = {
  // Five parts of a multi with two thousand bytes each.
  frameBytesMax: 12_000,
  extraBytesMax: 1000,
  outstandingRequestsMax: 1,
  unsentBytesMax: 30_000,
  unsentTotalBytesMax: 60_000,
  collectedBytesMax: 100,
  unreadBytesMax: 100,
  deferredBytesMax: 100,
  multiOperationsMax: 10,
  aclEntriesMax: 2,
  // The address and the administrator's identity.
  authIdsMax: 3,
  pendingBytesMax: 1000,
};

const leastEnsembleLimits: Partial<EnsembleLimits> = {
  namelessLearnersMax: 10,
  // A FOLLOWERINFO with a padded claim.
  helloBytesMax: 1700,
  endedSessionsMax: 1,
  outstandingBytesMax: 2000,
  recentBytesMax: 100,
  diskDiffBytesMin: 1000,
  searchSliceBytes: 100,
  forwardedBytesMax: 1000,
  forwardedQuestionsMax: 2,
  streamPieceBytes: 50,
  streamAheadBytes: 1,
  epochsAheadMax: 20,
};
