import { parentPort, workerData } from 'node:worker_threads';
import { errorText } from '@meerkat/protocol';
import { EnsembleSimulation } from './ensemble-simulation.ts';
import type { SeedOutcome, WorkerOptions } from './seed-series.ts';
import { traceTraffic } from './traffic-trace.ts';

// Only error messages are reported. Every closed stream creates an error, and stack traces are
// expensive.
Error.stackTraceLimit = 0;

// A worker of `runSeries`: receives seeds and posts their outcomes.
parentPort?.on('message', (seed: number) => parentPort?.postMessage(outcomeOf(seed)));

function outcomeOf(seed: number): SeedOutcome {
  const { overrides, tracesTraffic } = workerData as WorkerOptions;
  const simulation = new EnsembleSimulation(seed, overrides);
  if (tracesTraffic) traceTraffic(simulation);
  try {
    return { seed, report: simulation.run() };
  } catch (error) {
    const { lines, hash } = simulation.trace;
    return { seed, failure: { message: errorText(error), tail: lines.slice(-tailLines), hash } };
  }
}

/** Enough lines to show the cause of a failure, few enough to read. */
const tailLines = 60;
