import type { LatencySteps, SampledSummary } from '../base/sample.ts';

/** Returns the growth of a counter. One that has shrunk was reset in between. */
export function growth(before = 0, now = 0): number {
  return now < before ? now : now - before;
}

/** Returns the values that a summary has gained between two samples. */
export function gained(
  before: SampledSummary = empty,
  now: SampledSummary = empty,
): Required<SampledSummary> {
  const earlier = now.count < before.count || now.sum < before.sum ? empty : before;
  const counts = new Map(earlier.steps);
  return {
    count: now.count - earlier.count,
    sum: now.sum - earlier.sum,
    steps: (now.steps ?? [])
      .map(([endMs, count]) => [endMs, growth(counts.get(endMs), count)] as const)
      .filter(([, count]) => count > 0),
  };
}

/** Returns the latency that the given share of all values does not exceed; NaN without values. */
export function quantileMs(steps: LatencySteps, share: number): number {
  let rank = share * steps.reduce((sum, [, count]) => sum + count, 0);
  for (const [endMs, count] of steps.toSorted(([a], [b]) => a - b)) {
    rank -= count;
    if (rank <= 0) return endMs;
  }
  return Number.NaN;
}

const empty: SampledSummary = { count: 0, sum: 0 };
