// The program of a `SeedThread`: receives seeds and posts their outcomes.
import { setImmediate } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import type { SeedJob, SeedOutcome } from './seed-job.ts';
import { createSimulation } from './simulations.ts';

// Only error messages are reported. Every closed stream creates an error, and stack traces are
// expensive.
Error.stackTraceLimit = 0;

/** Enough lines to show the cause of a failure, few enough to read. */
const tailLines = 60;

for (;;) {
  // The port has no listener during a seed, so a promise that never settles ends the thread.
  const job = await new Promise<SeedJob>((resolve) => parentPort?.once('message', resolve));
  const outcome = await outcomeOf(job);
  // An unhandled rejection ends the thread now, and so fails the seed that has caused it.
  await setImmediate();
  parentPort?.postMessage(outcome);
}

async function outcomeOf(job: SeedJob): Promise<SeedOutcome> {
  const simulation = createSimulation(job);
  const { trace } = simulation;
  const allowances = simulation.allowances.counts;
  try {
    const report = await simulation.run();
    return { seed: job.seed, hash: trace.hash, allowances, report };
  } catch (error) {
    const { name, message } = error instanceof Error ? error : new Error(String(error));
    const failure = { name, message, tail: trace.lines.slice(-tailLines) };
    return { seed: job.seed, hash: trace.hash, allowances, failure };
  }
}
