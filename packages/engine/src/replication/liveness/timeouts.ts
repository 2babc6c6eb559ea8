/**
 * The timeouts of a member. They derive from `zoo.cfg` and from `EnsembleLimits`, which also has
 * those that depend on no setting.
 */
import { assert } from '@meerkat/protocol';
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { EnsembleLimits } from '../../base/limits.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';

export interface Timeouts {
  readonly tickMs: number;
  readonly pingMs: number;
  readonly roundMs: number;
  readonly reportedSessionMs: number;
  readonly leasedSessionMs: number;
  readonly syncLimitMs: number;
  readonly learnerMs: number;
  readonly slowAttemptMs: number;
  readonly initLimitMs: number;
}

export function timeoutsOf(
  { tickTimeMs: tickMs, minSessionTimeoutMs }: ReplicaConfig,
  ensemble: EnsembleConfig,
  limits: Required<EnsembleLimits>,
): Timeouts {
  const pingMs = tickMs / 2;
  const syncLimitMs = ensemble.syncLimitTicks * tickMs;
  const reportedSessionMs = Math.min(minSessionTimeoutMs, 4 * pingMs);
  const leasedSessionMs = Math.max(reportedSessionMs, limits.leaseTimeoutMsMin);
  const roundMs = Math.ceil(Math.min(pingMs, leasedSessionMs / 4));
  assert(2 * roundMs < leasedShare * leasedSessionMs, 'a lease outlasts two rounds', roundMs);
  return {
    tickMs,
    pingMs,
    roundMs,
    reportedSessionMs,
    leasedSessionMs,
    syncLimitMs,
    learnerMs: syncLimitMs + pingMs,
    slowAttemptMs: 0.9 * syncLimitMs,
    initLimitMs: ensemble.initLimitTicks * tickMs,
  };
}

/** The part of a session timeout for which a lease lets a member serve. The rest is for a move. */
export const leasedShare: number = 2 / 3;
/** The part for a hold without a lease. The client may have been silent for another third. */
export const unleasedShare: number = 1 / 3;
