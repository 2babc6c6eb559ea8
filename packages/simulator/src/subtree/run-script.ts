import { SeededRandom } from '@meerkat/world';
import { SubtreeWorld } from './subtree-world.ts';

/** Runs a script in the operator's process without other faults, and then all checkers. */
export async function runScript(body: (world: SubtreeWorld) => Promise<void>): Promise<void> {
  let isDone = false;
  const world: SubtreeWorld = new SubtreeWorld(new SeededRandom(1), async (process) => {
    if (process !== world.operator) return;
    await process.zk.connected();
    await body(world);
    isDone = true;
  });
  await world.start();
  await world.runUntil(
    () => isDone,
    60_000,
    'a script ends',
    () => 'it still runs',
  );
  world.check();
}
