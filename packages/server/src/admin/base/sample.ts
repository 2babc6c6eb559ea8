import type { ClusterEvent } from '@meerkat/api';

/** The numbers of the main thread at one moment. */
export interface Sample {
  /** Milliseconds since 1970. */
  readonly timeMs: number;
  /** The time of `performance.now()` in the main thread. */
  readonly monotonicMs: number;
  /** Gauges and counters by their names in Prometheus, with labels. Empty during recovery. */
  readonly numbers: Readonly<Record<string, number>>;
  /** Summaries, named in the same way. */
  readonly summaries: Readonly<Record<string, SampledSummary>>;
  readonly facts: MemberFacts;
}

/** All values of a summary since the start of the server or the last reset. */
export interface SampledSummary {
  readonly count: number;
  readonly sum: number;
  /** Only latencies have a distribution. */
  readonly steps?: LatencySteps;
}

/** A distribution of latencies: the end of each step that has values, and their number. */
export type LatencySteps = readonly (readonly [endMs: number, count: number])[];

/** A server's knowledge of itself and of its ensemble. */
export interface MemberFacts {
  /** 0 for a standalone server. */
  readonly id: number;
  /** The configuration in force, then a proposed one, as texts; none for a standalone server. */
  readonly configurations: readonly string[];
  /** The leader that it serves with; null if there is none. */
  readonly leaderId: number | null;
  /** Milliseconds since 1970; null while it has a leader. */
  readonly leaderlessSinceMs: number | null;
  /** The address of its client port; null for all addresses. */
  readonly clientHost: string | null;
  readonly clientPort: number | null;
  readonly secureClientPort: number | null;
  /** Null until the admin server listens. */
  readonly adminPort: number | null;
  readonly tickTimeMs: number;
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
}
