/**
 * The timeouts of a member, from `zoo.cfg`. `EnsembleLimits` has those that depend on no key. The
 * examples are in ms, for `tickTime=2000`, `syncLimit=5` and `initLimit=10`.
 *
 * ```text
 *  Name             Example  Is                             So that
 *  round                500  at most ping, a quarter of     a lease outlasts two rounds, and no
 *                            leader and of leasedSession    follower suspects a leader that runs
 *  (suspicion)          750  one and a half such rounds     a quorum agrees in time for `leader`
 *  ping               1,000  half a tick                    it is ZooKeeper's
 *  leader             2,000  leaderTimeoutMs, at most       the next leader serves before the
 *                            syncLimit; 0 for none          shortest lease ends
 *  readOnly           2,000  a tick, at least 2,000         it is ZooKeeper's
 *  margin             2,500  a quarter of syncLimit         a slow leader is replaced in time
 *  (shortest lease)   2,667  two thirds of leasedSession    a client has a third to move
 *  reportedSession    4,000  minSessionTimeout, at most     a leader hears of a session four times
 *                            four pings                     in its timeout
 *  leasedSession      4,000  the same, at least 200         there are at most 20 rounds a second
 *  return             5,000  half of syncLimit              no leader gives way to a dead voter
 *  slowAttempt        9,000  nine tenths of syncLimit       all members count an attempt that the
 *                                                           timeout of one has ended
 *  syncLimit         10,000  syncLimit ticks                it is ZooKeeper's
 *  learner           11,000  syncLimit and a ping           a leader that is at fault ends before
 *                                                           it drops its quorum
 *  connectLimit      20,000  connectToLearnerMasterLimit    it is ZooKeeper's
 *  initLimit         20,000  initLimit ticks                it is ZooKeeper's
 * ```
 */
import { assert } from '@meerkat/protocol';
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { EnsembleLimits } from '../../base/limits.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';

type SessionTime = 'round' | 'reportedSession' | 'leasedSession' | 'readOnly';
type PeerTime = 'ping' | 'leader' | 'learner' | 'margin' | 'return' | 'slowAttempt';
type KeyTime = 'tick' | 'syncLimit' | 'initLimit' | 'connectLimit';
export type Timeouts = Readonly<Record<`${SessionTime | PeerTime | KeyTime}Ms`, number>>;

export function timeoutsOf(
  { tickTimeMs: tickMs, minSessionTimeoutMs }: ReplicaConfig,
  ensemble: EnsembleConfig,
  limits: EnsembleLimits,
): Timeouts {
  const pingMs = tickMs / 2;
  const syncLimitMs = ensemble.syncLimitTicks * tickMs;
  const reportedSessionMs = Math.min(minSessionTimeoutMs, 4 * pingMs);
  const leasedSessionMs = Math.max(reportedSessionMs, limits.leaseTimeoutMsMin);
  const wantedMs = Math.max(ensemble.leaderTimeoutMs, limits.leaseTimeoutMsMin);
  const leaderMs = ensemble.leaderTimeoutMs ? Math.min(wantedMs, syncLimitMs) : 0;
  const roundMs = Math.ceil(
    Math.min(pingMs, leasedSessionMs / 4, roundShare * leaderMs || Infinity),
  );
  assert(leaderMs === 0 || roundMs <= Math.ceil(suspicionShare * leaderMs), 'a round is in time');
  assert(2 * roundMs < leasedShare * leasedSessionMs, 'a lease outlasts two rounds', roundMs);
  return {
    tickMs,
    pingMs,
    roundMs,
    leaderMs,
    readOnlyMs: Math.max(2000, tickMs),
    reportedSessionMs,
    leasedSessionMs,
    syncLimitMs,
    marginMs: syncLimitMs / 4,
    returnMs: syncLimitMs / 2,
    learnerMs: syncLimitMs + pingMs,
    slowAttemptMs: 0.9 * syncLimitMs,
    initLimitMs: ensemble.initLimitTicks * tickMs,
    connectLimitMs: (ensemble.connectLimitTicks || ensemble.initLimitTicks) * tickMs,
  };
}

/** The parts of `leaderMs` after which a round is due, and a learner suspects its leader. */
export const roundShare = 0.25;
export const suspicionShare: number = 1.5 * roundShare;
/** The part of a session timeout for which a lease lets a member serve. The rest is for a move. */
export const leasedShare: number = 2 / 3;
/** The part for a hold without a lease. The client may have been silent for another third. */
export const unleasedShare: number = 1 / 3;
