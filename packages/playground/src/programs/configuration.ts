import { keepRunning, untilChanged } from './keep-running.ts';
import type { ProgramContext } from './program.ts';

/** Reports the data of `/config`, and reads it again after each change. */
export function configuration(context: ProgramContext): Promise<void> {
  return keepRunning(context, (zk) =>
    untilChanged(async (watch) => {
      if ((await zk.exists('/config', { watch })) === null) {
        context.report({ code: 'unconfigured' });
        return;
      }
      const { data } = await zk.getData('/config');
      const value = new TextDecoder().decode(data ?? undefined);
      context.report({ code: 'configured', values: { value } });
    }),
  );
}
