import { claim } from './claim.ts';
import { keepRunning, untilChanged } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

/**
 * Registers below `/services` and reports all instances. After a restart, the znode of the old
 * session may still exist; its deletion starts the round that replaces it.
 */
export function discovery(context: ProgramContext): Promise<void> {
  const { name } = context;
  return keepRunning(context, async (zk) => {
    await claim(zk, `/services/${name}`, `${name}:8080`);
    await untilChanged(async (watch) => {
      const names = await zk.getChildren('/services', { watch });
      context.report({ code: 'discovered', values: { value: names.sort().join(', ') } });
      // The old znode was deleted before the watch was set.
      if (!names.includes(name)) watch();
    });
  });
}
