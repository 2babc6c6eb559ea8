/**
 * Runs many seeds on worker threads, one per core. The outcomes are in seed order and do not depend
 * on the number of workers.
 */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import type { EnsembleReport } from './ensemble-simulation.ts';

/** Options of a series of seeds. */
export interface SeedSeries {
  /** The first seed; the others follow. */
  readonly from: number;
  readonly count: number;
  /** Settings that are not drawn; none by default. */
  readonly overrides?: Partial<EnsembleSettings>;
  /** Worker threads; as many as there are cores by default. */
  readonly jobs?: number;
  /** Whether to stop at the first failed seed; default false. */
  readonly untilFailure?: boolean;
  /** Whether the traces include packets and disk operations (`traceTraffic`); default false. */
  readonly tracesTraffic?: boolean;
  /** Called after each seed, in the order in which they end. */
  readonly onDone?: (outcome: SeedOutcome, done: number) => void;
}

/** The outcome of one seed: a report, or a failure. */
export type SeedOutcome =
  | { readonly seed: number; readonly report: EnsembleReport; readonly failure?: undefined }
  | { readonly seed: number; readonly report?: undefined; readonly failure: SeedFailure };

/** A violated guarantee or a failed assertion. */
export interface SeedFailure {
  readonly message: string;
  /** The last lines of the trace. */
  readonly tail: readonly string[];
  /** The hash of the trace up to the failure. */
  readonly hash: string;
}

/** The options of a series that its workers need. */
export type WorkerOptions = Required<Pick<SeedSeries, 'overrides' | 'tracesTraffic'>>;

/**
 * Runs the seeds and returns their outcomes in order; with `untilFailure`, up to the first failure.
 */
export async function runSeries(series: SeedSeries): Promise<SeedOutcome[]> {
  const { from, count, untilFailure = false, jobs = availableParallelism() } = series;
  const { overrides = {}, tracesTraffic = false } = series;
  const outcomes: SeedOutcome[] = [];
  let next = from;
  let end = from + count;
  const takeSeed = (): number | null => (next < end ? next++ : null);
  const onDone = (outcome: SeedOutcome): void => {
    outcomes.push(outcome);
    series.onDone?.(outcome, outcomes.length);
    // An earlier seed may still be running, and fail as well.
    if (untilFailure && outcome.failure !== undefined) end = Math.min(end, outcome.seed + 1);
  };
  const workers = Array.from({ length: Math.max(1, Math.min(jobs, count)) }, () =>
    runWorker({ overrides, tracesTraffic }, takeSeed, onDone),
  );
  await Promise.all(workers);
  return outcomes.filter(({ seed }) => seed < end).sort((a, b) => a.seed - b.seed);
}

/** Gives seeds to one worker until there are none. */
function runWorker(
  options: WorkerOptions,
  takeSeed: () => number | null,
  onDone: (outcome: SeedOutcome) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL('./seed-worker.js', import.meta.url), {
      workerData: options,
      // Most objects of a seed then die before they are copied or promoted.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    let current: number | null = null;
    const startNext = (): void => {
      current = takeSeed();
      if (current === null) void worker.terminate();
      else worker.postMessage(current);
    };
    worker.on('message', (outcome: SeedOutcome) => {
      onDone(outcome);
      startNext();
    });
    worker.on('error', (cause) => {
      reject(new Error(`Cannot run seed ${current}: its worker ended`, { cause }));
    });
    worker.on('exit', () => resolve());
    startNext();
  });
}
