/** Runs one seed on a site. */
import { defaultLimits } from '#packages/client/src/base/limits.ts';
import { subtreeLimits } from '#packages/subtree/src/base/limits.ts';
import { Applications } from './applications.ts';
import { operations } from './operations/operations.ts';
import { Scene } from './scene.ts';
import { requestBytesMax, type Site } from './site/site.ts';

/** The result of a seed. */
export interface Outcome extends Pick<Scene, 'lines' | 'counts'> {
  /** A `Fault`, or the exception of a tool; null if all rules were kept. */
  readonly failure: Error | null;
}

const operationsPerSeed = 4;

// No option tells the shell that its servers take less than the default, so the default is lowered.
Object.assign(defaultLimits, { requestBytesMax });

export async function runSeed(site: Site, seed: number): Promise<Outcome> {
  await using zk = await site.connect();
  const scene = new Scene(site, seed, new Applications(zk));
  // With a low limit, the commands need a series of plans for a small tree too.
  Object.assign(subtreeLimits, { planZnodesMax: scene.draws.pick([3, 8, 4000]) });
  let failure: Error | null = null;
  try {
    await scene.plant();
    for (let left = operationsPerSeed; left > 0; left--)
      await scene.draws.weighted(operations)(scene);
  } catch (error) {
    failure = error as Error;
  }
  await zk.deleteTree(scene.base);
  const lines = scene.lines.map((line) => line.replaceAll(scene.base, ''));
  return { lines, counts: scene.counts, failure };
}
