import { SimpleQueue } from '@meerkat/client/recipes';
import { keepRunning } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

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
