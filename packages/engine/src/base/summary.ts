/** Statistics for `mntr`. Adding a value allocates nothing. */

/** Count, sum, smallest and largest value; all 0 before the first one (`AvgMinMaxCounter.java`). */
export class Summary {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;

  add(value: number): void {
    if (this.count === 0 || value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    this.sum += value;
    this.count++;
  }

  /** Removes all values. */
  reset(): void {
    this.count = 0;
    this.sum = 0;
    this.min = 0;
    this.max = 0;
  }
}

/**
 * Statistics of latencies with percentiles. Java uses a random sample of 4096 values. This class
 * counts all of them: in steps of 1/16 ms up to 16 ms, of 1 ms up to a second, and of 64 ms up to a
 * minute.
 */
export class LatencySummary extends Summary {
  /** The number of values in each step. `stepStartMs` has the bounds. */
  readonly steps: Float64Array = new Float64Array(stepCount);

  override add(valueMs: number): void {
    super.add(valueMs);
    const step = valueMs < fineEndMs ? (valueMs * fineStepsPerMs) | 0 : longStepOf(valueMs);
    this.steps[step] = (this.steps[step] as number) + 1;
  }

  /**
   * Returns the latency that the given share of all values does not exceed, with `0 < share < 1`,
   * in whole ms like Java.
   */
  quantile(share: number): number {
    const rank = Math.ceil(this.count * share);
    let seen = 0;
    for (let step = 0; step < stepCount; step++) {
      seen += this.steps[step] as number;
      if (seen >= rank) return Math.floor(stepStartMs(step));
    }
    return Math.floor(this.max);
  }

  override reset(): void {
    super.reset();
    this.steps.fill(0);
  }
}

/** Returns the smallest latency that counts in a step of a `LatencySummary`. */
export function stepStartMs(step: number): number {
  if (step < firstWholeStep) return step / fineStepsPerMs;
  if (step < firstCoarseStep) return fineEndMs + step - firstWholeStep;
  return wholeEndMs + (step - firstCoarseStep) * coarseMs;
}

function longStepOf(valueMs: number): number {
  if (valueMs < wholeEndMs) return firstWholeStep + Math.floor(valueMs - fineEndMs);
  return Math.min(firstCoarseStep + Math.floor((valueMs - wholeEndMs) / coarseMs), stepCount - 1);
}

const fineStepsPerMs = 16;
const fineEndMs = 16;
const wholeEndMs = 1024;
const coarseMs = 64;
const coarseEndMs = 65_536;
const firstWholeStep = fineEndMs * fineStepsPerMs;
const firstCoarseStep = firstWholeStep + wholeEndMs - fineEndMs;
const stepCount = firstCoarseStep + (coarseEndMs - wholeEndMs) / coarseMs;
