import { parentPort, workerData } from 'node:worker_threads';
import { errorText } from '@meerkat/protocol';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { EnsembleSimulation } from './ensemble-simulation.ts';
import type { SeedOutcome } from './seed-series.ts';

// Only error messages are reported. Every closed stream creates an error, and stack traces are
// expensive.
Error.stackTraceLimit = 0;

// A worker of `runSeries`: receives seeds and posts their outcomes.
parentPort?.on('message', (seed: number) => parentPort?.postMessage(outcomeOf(seed)));

function outcomeOf(seed: number): SeedOutcome {
  const simulation = new EnsembleSimulation(seed, workerData as Partial<EnsembleSettings>);
  try {
    return { seed, report: simulation.run() };
  } catch (error) {
    const message = errorText(error);
    return { seed, failure: { message, tail: simulation.trace.lines.slice(-tailLines) } };
  }
}

/** Enough lines to show the cause of a failure, few enough to read. */
const tailLines = 60;
