import { errorText } from '@meerkat/protocol';
import type { SeedOptions, SeedReply } from '../seed-run.ts';
import { recordSeed, type Simulation } from './record-seed.ts';

/** Makes this worker run the seed that the page posts to it. */
export function serve(newSimulation: (options: SeedOptions) => Simulation): void {
  // Every closed stream creates an error, and its stack would take much of the time of a run.
  Object.assign(Error, { stackTraceLimit: 0 });
  self.onmessage = async ({ data: options }: MessageEvent<SeedOptions>) => {
    try {
      const onProgress = (simulatedMs: number): void => reply({ simulatedMs });
      reply({ run: { options, ...(await recordSeed(newSimulation(options), { onProgress })) } });
    } catch (error) {
      reply({ error: errorText(error) });
    }
  };
}

function reply(message: SeedReply): void {
  self.postMessage(message);
}
