import type { MemberFacts } from '../../members/member-facts.ts';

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
