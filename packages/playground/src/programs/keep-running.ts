import { type ZooKeeper, ZooKeeperError } from '@meerkat/client/browser';
import type { ProgramContext } from './program.ts';

/**
 * Repeats `round` for the life of the process. An error of ZooKeeper is printed and delays the next
 * round; an expired session is replaced.
 */
export async function keepRunning(
  context: ProgramContext,
  round: (zk: ZooKeeper) => Promise<void>,
): Promise<never> {
  for (;;) {
    const zk = context.zk.state.status === 'expired' ? context.reopen() : context.zk;
    try {
      await zk.connected();
      await round(zk);
    } catch (error) {
      if (!(error instanceof ZooKeeperError || isLeaseLost(error))) throw error;
      context.report(null);
      context.print(error.message, 'error');
      await context.sleep(retryMs);
    }
  }
}

/** An import of the class would load the recipes for programs that do not use them. */
function isLeaseLost(error: unknown): error is Error {
  return error instanceof Error && error.name === 'LeaseLostError';
}

/** Runs `read`, and waits until the watch that it sets fires or the session ends. */
export function untilChanged(read: (watch: () => void) => Promise<void>): Promise<void> {
  let reading: Promise<void>;
  const fired = new Promise<void>((resolve, reject) => {
    reading = read(() => resolve());
    reading.catch(reject);
  });
  return fired.then(() => reading);
}

const retryMs = 1000;
