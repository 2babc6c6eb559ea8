import { claim } from './claim.ts';
import { keepRunning, untilChanged } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

/** Claims the lowest free number below `/ids`, and another one if it loses its znode. */
export function naming(context: ProgramContext): Promise<void> {
  let id = 1;
  return keepRunning(context, async (zk) => {
    while (!(await claim(zk, `/ids/${id}`, context.name))) id++;
    await untilChanged(async (watch) => {
      await zk.getData(`/ids/${id}`, { watch });
      context.report({ code: 'named', values: { value: id } });
    });
  });
}
