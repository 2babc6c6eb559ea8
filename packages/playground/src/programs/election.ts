import { LeaderLatch } from '@meerkat/client/recipes';
import { keepRunning } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

/** Takes part in the election of one active client at `/election`. */
export function election(context: ProgramContext): Promise<void> {
  return keepRunning(context, async (zk) => {
    const latch = new LeaderLatch(zk, '/election', { id: context.name });
    for await (const { leadership } of latch.changes())
      context.report({ code: leadership === null ? 'standby' : 'active' });
  });
}
