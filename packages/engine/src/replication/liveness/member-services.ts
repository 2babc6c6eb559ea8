import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { EnsembleLimits } from '../../base/limits.ts';
import type { Clock } from '../../base/ports.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { HeardVoters } from '../trust/heard-voters.ts';
import type { Trust } from '../trust/trust.ts';
import type { RunningClock } from './running-clock.ts';
import type { Timeouts } from './timeouts.ts';

/** The timers of `Member`, by their tokens. */
export const memberTimers = ['pause', 'gracePeriod', 'wait'] as const;
export type MemberTimer = (typeof memberTimers)[number];

/** The part of `MemberContext` that its own parts use. For these, `Needs` would be a cycle. */
export interface MemberServices {
  readonly config: ReplicaConfig;
  readonly ensemble: EnsembleConfig;
  readonly limits: EnsembleLimits;
  readonly timeouts: Timeouts;
  readonly clock: Clock;
  readonly runningClock: RunningClock;
  readonly ownAddress: string;
  readonly storage: ReplicaStorage;
  readonly view: QuorumView;
  readonly voters: HeardVoters;
  readonly trust: Trust;
  startTimer(delayMs: number, purpose: MemberTimer): number;
  notice(kind: string, peer: number | null, text: string): void;
  endTurn(): void;
}
