import { claim } from './claim.ts';
import { keepRunning, untilChanged } from './keep-running.ts';
import type { ProgramContext, Programs } from './program.ts';

/** All programs that a client can run. The large ones are loaded when a client is added. */
export const programs: Programs = {
  shell: { load: async () => (await import('./shell.ts')).shell },
  lock: { load: async () => (await import('./recipes.ts')).lock },
  election: { load: async () => (await import('./recipes.ts')).election },
  producer: { load: async () => (await import('./recipes.ts')).producer },
  consumer: { load: async () => (await import('./recipes.ts')).consumer },
  discovery,
  configuration,
  naming,
};

/**
 * Registers below `/services` and reports all instances. After a restart, the znode of the old
 * session may still exist; its deletion starts the round that replaces it.
 */
function discovery(context: ProgramContext): Promise<void> {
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

/** Reports the data of `/config`, and reads it again after each change. */
function configuration(context: ProgramContext): Promise<void> {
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

/** Claims the lowest free number below `/ids`, and another one if it loses its znode. */
function naming(context: ProgramContext): Promise<void> {
  let id = 1;
  return keepRunning(context, async (zk) => {
    while (!(await claim(zk, `/ids/${id}`, context.name))) id++;
    await untilChanged(async (watch) => {
      await zk.getData(`/ids/${id}`, { watch });
      context.report({ code: 'named', values: { value: id } });
    });
  });
}
