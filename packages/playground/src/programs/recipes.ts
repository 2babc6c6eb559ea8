import { LeaderLatch, Mutex, SimpleQueue } from '@meerkat/client/recipes';
import { keepRunning } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

/**
 * Acquires `/lock`, writes to the resource `storage` three times, and queues again. With the
 * argument `keep`, it writes until it loses the lock.
 */
export function lock(context: ProgramContext): Promise<void> {
  const writes = context.argument === 'keep' ? Number.POSITIVE_INFINITY : 3;
  return keepRunning(context, async (zk) => {
    context.report({ code: 'waiting' });
    const lease = await new Mutex(zk, '/lock', { data: context.name }).acquire();
    const token = Number(lease.token);
    context.report({ code: 'holding', values: { token } });
    for (let count = 0; count < writes && lease.isHeld; count++) {
      // A process can be paused between any check of its lease and its write.
      await context.sleep(workMs);
      if (writeFenced(context, token)) continue;
      context.report({ code: 'refused', values: { token } });
      await context.sleep(workMs);
      break;
    }
    context.report(null);
    await lease.release();
  });
}

/** The rule of the storage: it refuses a token below the highest one that it has seen. */
function writeFenced(context: ProgramContext, token: number): boolean {
  const highest = Math.max(token, Number(context.readResource('storage')?.values?.highest ?? 0));
  const isAccepted = token === highest;
  context.writeResource('storage', {
    code: isAccepted ? 'accepted' : 'refused',
    values: { token, highest },
  });
  return isAccepted;
}

const workMs = 1000;

/** Takes part in the election of one active client at `/election`. */
export function election(context: ProgramContext): Promise<void> {
  return keepRunning(context, async (zk) => {
    const latch = new LeaderLatch(zk, '/election', { id: context.name });
    for await (const { leadership } of latch.changes())
      context.report({ code: leadership === null ? 'standby' : 'active' });
  });
}

/** Adds a numbered item to `/queue` every two seconds. */
export function producer(context: ProgramContext): Promise<void> {
  let count = 0;
  return keepRunning(context, async (zk) => {
    const value = `${context.name}-${++count}`;
    await new SimpleQueue(zk, path).put(value);
    context.report({ code: 'produced', values: { value } });
    await context.sleep(produceMs);
  });
}

/** Takes items from `/queue`. It is slower than a producer, so a second consumer has work too. */
export function consumer(context: ProgramContext): Promise<void> {
  return keepRunning(context, async (zk) => {
    context.report({ code: 'idle' });
    const value = new TextDecoder().decode(await new SimpleQueue(zk, path).take());
    context.report({ code: 'consuming', values: { value } });
    await context.sleep(consumeMs);
  });
}

const path = '/queue';
const produceMs = 2000;
const consumeMs = 3000;
