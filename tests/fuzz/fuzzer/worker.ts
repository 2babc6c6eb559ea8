/** The thread of a `Fuzzer`. A finding is an uncaught error, which ends it. */
import { parentPort, workerData } from 'node:worker_threads';
import { runInput } from '../target.ts';
import { findTarget } from '../target-table.ts';
import { Coverage } from './coverage.ts';
import type { FuzzJob, Reach } from './fuzzer.ts';
import { instrumentPackages, type PlantedFault } from './instrument.ts';

instrumentPackages(workerData as PlantedFault[]);
// These import the packages, which must be loaded after the hooks.
const { Mutator } = await import('./mutator.ts');
const { SharedProgress } = await import('./shared-progress.ts');

parentPort?.on('message', (message: [FuzzJob, SharedArrayBuffer]) => {
  void fuzz(...message).then((reach) => parentPort?.postMessage(reach));
});

async function fuzz(job: FuzzJob, memory: SharedArrayBuffer): Promise<Reach> {
  const target = await findTarget(job.target).load();
  const seeds = job.startWith ?? target.seeds;
  const progress = new SharedProgress(memory);
  const mutator = new Mutator(job.seed, target.words ?? []);
  const coverage = new Coverage();
  let accepted = 0;
  for (let index = 0; index < job.inputs; index++) {
    const seed = seeds[index];
    const input = seed === undefined ? mutator.next() : Buffer.from(seed);
    progress.begin(input);
    // Memory of its own, so that a read beyond the end does not find other bytes of a pool.
    const isAccepted = await runInput(target, Buffer.from(new Uint8Array(input).buffer));
    if (isAccepted) accepted++;
    if (coverage.add() || seed !== undefined)
      mutator.keep({ input, isAccepted, steps: coverage.steps });
  }
  await target.close?.();
  return { accepted, branches: coverage.branches };
}
