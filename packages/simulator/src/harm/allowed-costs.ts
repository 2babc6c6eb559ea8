/**
 * The cost that each kind of fault may have for the clients. All times are in ms. They are derived
 * from the timeouts: only the benchmarks compare with a real ZooKeeper.
 */
import type { AllowanceId } from '../allowances/allowance-table.ts';

/** The shortest session timeout that a promise covers. */
export interface CoveredSessions {
  /** Among the clients of the member that has the fault. */
  readonly own: number;
  /** Among those of all other members. */
  readonly others: number;
}

export interface AllowedCost {
  readonly keepSession: CoveredSessions;
  readonly stayConnected: CoveredSessions;
  /** For how long from the start of the fault the leader keeps its role. */
  readonly leaderStaysMs: number;
  /** The least and the most leaders that begin to serve. */
  readonly newLeaders: readonly [number, number];
  /** The longest time without a write at a healthy follower, besides `roundTripsMs`. */
  readonly withoutWritesMs: number;
  /** If so and the faulty member succeeds the leader, that one's connections count as `own`. */
  readonly isLinkToLeaderBad?: true;
  /** The higher costs that pass by an allowance. */
  readonly exceptions?: readonly CostException[];
}

export type CostException = readonly [AllowanceId, Partial<AllowedCost>];

export interface Circumstances {
  /** From the start of the fault until TCP has repeated the last lost packet; can be `Infinity`. */
  readonly silenceMs: number;
  readonly syncLimitMs: number;
  readonly tickTimeMs: number;
  /** The round trips of an election and a write between distant members; 0 for near ones. */
  readonly roundTripsMs: number;
  /** The time in which a member can answer each reader of its crowd once; 0 without crowds. */
  readonly crowdMs: number;
}

const all = 0;
const none = Infinity;
const longSessionMs = 10_000;

export function nothing(): AllowedCost {
  return {
    keepSession: { own: all, others: all },
    stayConnected: { own: all, others: all },
    leaderStaysMs: Infinity,
    newLeaders: [0, 0],
    withoutWritesMs: 500,
  };
}

/** A packet that is lost several times in a row stops its stream for seconds. */
export function lostPackets({ syncLimitMs }: Circumstances): AllowedCost {
  const stayConnected = { own: longSessionMs, others: longSessionMs };
  return { ...nothing(), stayConnected, withoutWritesMs: syncLimitMs };
}

/** Its clients may have to move. Those with short sessions can come too late, as on ZooKeeper. */
export function silentLearner({ silenceMs }: Circumstances): AllowedCost {
  return {
    ...nothing(),
    keepSession: { own: Math.min(longSessionMs, outlasting(silenceMs)), others: all },
    stayConnected: { own: none, others: all },
  };
}

export const slowSyncMs = 1500;

/** Its clients move at once. A write may wait for a sync under way, a new log file, and its own. */
export function movesBesideSlowDisks(): AllowedCost {
  return { ...changedLearner(), withoutWritesMs: 500 + 4 * slowSyncMs };
}

export function lostLeader(circumstances: Circumstances): AllowedCost {
  return {
    keepSession: silentLearner(circumstances).keepSession,
    stayConnected: { own: none, others: longSessionMs },
    leaderStaysMs: 0,
    newLeaders: [0, 1],
    withoutWritesMs: 3000,
  };
}

function replacedLeader(circumstances: Circumstances): AllowedCost {
  const isBrief = circumstances.silenceMs <= 0.7 * circumstances.tickTimeMs;
  const cost = { ...lostLeader(circumstances), leaderStaysMs: isBrief ? Infinity : 0 };
  // A leader can be heard again on one stream while TCP backs off on the other, for 3.1 s.
  if (circumstances.silenceMs >= 3200) return cost;
  return { ...cost, exceptions: [['leader-heard-on-one-stream', { withoutWritesMs: 3300 }]] };
}

/** A client leaves by itself if the answer to its ping takes more than a third of the timeout. */
export function silentLeader(circumstances: Circumstances): AllowedCost {
  const { silenceMs, roundTripsMs } = circumstances;
  const own = silenceMs > 6000 ? none : Math.max(longSessionMs, 3 * (silenceMs + roundTripsMs));
  return { ...replacedLeader(circumstances), stayConnected: { own, others: longSessionMs } };
}

/**
 * No member can rule an expiry out, so each closes its clients after two thirds of their timeout.
 * They give up one timeout later, unless they are back by then.
 */
export function noQuorum(circumstances: Circumstances): AllowedCost {
  const { silenceMs, syncLimitMs, tickTimeMs, roundTripsMs } = circumstances;
  // `syncLimit` counts from the last packet before the fault.
  const limitMs = syncLimitMs - tickTimeMs / 2 - roundTripsMs / 4;
  const isInTime = silenceMs < limitMs;
  const connected = isInTime ? outlasting(silenceMs + roundTripsMs) : none;
  const kept = Math.min(connected, (3 / 5) * (silenceMs + roundTripsMs + reconnectMs));
  return {
    keepSession: { own: kept, others: kept },
    stayConnected: { own: connected, others: connected },
    leaderStaysMs: isInTime ? Infinity : limitMs,
    newLeaders: [0, 1],
    exceptions: [['elections-after-outage', { newLeaders: [0, Infinity] }]],
    withoutWritesMs: silenceMs + (isInTime ? 500 : syncLimitMs + 2000),
  };
}

export function changedLearner(): AllowedCost {
  return { ...nothing(), stayConnected: { own: none, others: all } };
}

export function changedLeader(): AllowedCost {
  const stayConnected = { own: none, others: longSessionMs };
  return {
    ...nothing(),
    stayConnected,
    leaderStaysMs: 0,
    newLeaders: [1, 1],
    withoutWritesMs: 3000,
  };
}

export function handover(): AllowedCost {
  return { ...changedLeader(), withoutWritesMs: 1500 };
}

export function handoverBesideBadLink(): AllowedCost {
  return {
    ...handover(),
    keepSession: { own: longSessionMs, others: all },
    isLinkToLeaderBad: true,
  };
}

/** A packet of a member waits for one turn at most, but a write takes several in a row. */
export function load(): AllowedCost {
  return { ...nothing(), withoutWritesMs: 1000 };
}

export function stoppedBesideLoad(circumstances: Circumstances): AllowedCost {
  const withoutWritesMs = load().withoutWritesMs + behindCrowdMs(circumstances);
  return { ...changedLearner(), withoutWritesMs };
}

export function lostLeaderBesideLoad(circumstances: Circumstances): AllowedCost {
  const cost = lostLeader(circumstances);
  return { ...cost, withoutWritesMs: cost.withoutWritesMs + behindCrowdMs(circumstances) };
}

/**
 * A request at a busy member waits until each reader has been answered once. A `Writer` needs two
 * in a row if it opens a session or reads before its write.
 */
function behindCrowdMs({ crowdMs }: Circumstances): number {
  return 2 * crowdMs;
}

/**
 * It begins no round, so no member has a lease. An idle one is silent. One that sends proposals is
 * left only after `syncLimit` (`known-faults.md`).
 */
export function leaderWithoutTimers(circumstances: Circumstances): AllowedCost {
  const [idle, sending] = [silentLeader(circumstances), noQuorum(circumstances)];
  const either = (kind: 'keepSession' | 'stayConnected'): CoveredSessions => ({
    own: Math.max(idle[kind].own, sending[kind].own),
    others: Math.max(idle[kind].others, sending[kind].others),
  });
  const cost = { keepSession: either('keepSession'), stayConnected: either('stayConnected') };
  return { ...idle, exceptions: [...(idle.exceptions ?? []), ['leader-without-timers', cost]] };
}

/** The timeout of which two thirds last from the last confirmation to the end of a silence. */
function outlasting(silenceMs: number): number {
  return 1.5 * (silenceMs + 1500);
}

/** The age of the last confirmation, an attempt to connect in vain, and the pauses around it. */
const reconnectMs = 6000;
