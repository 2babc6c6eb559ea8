import { NoNodeError } from '@meerkat/client/browser';
import type { RecipeProcess } from './recipe-process.ts';

/**
 * Changes eight children of a path a hundred times a second, without waiting for the answers. Their
 * data is valid as instances of a service. They disappear with the session, in the end.
 */
export async function keepBusy(process: RecipeProcess, parent: string, ms: number): Promise<void> {
  const { zk } = process;
  for (let number = 0; number < ms / intervalMs; number++) {
    const id = `busy-${number % 8}`;
    const data = JSON.stringify({ id, payload: { alias: number } });
    const path = `${parent}/${id}`;
    const write = zk.setData(path, data).catch(async (error: unknown) => {
      if (error instanceof NoNodeError) await zk.create(path, data, { mode: 'ephemeral' });
    });
    // Others may delete the parent, and the trees show which writes have happened.
    write.catch(() => {});
    await process.sleep(intervalMs);
  }
  await zk.close();
}

const intervalMs = 10;
