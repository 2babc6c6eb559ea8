// Builds the workers of the seed player. Deliberate faults are in workers of their own.
import { join } from 'node:path';
import { build } from 'esbuild';
import { experiments } from '#packages/playground/src/seeds/lab.ts';
import { workerNameOf } from '#packages/playground/src/seeds/seed-run.ts';
import { pageOptions } from '../build/static-files.mjs';
import { root } from '../shared/set-up.mjs';
import { faultsPlugin } from './faults-plugin.mjs';

/** @typedef {{ fault?: string | undefined, recipe?: string | undefined }} Variant */

/**
 * Returns the workers for ensembles, for recipes, and for the experiments of the fault lab.
 * @param {string} outdir
 * @param {Variant} extra one more simulation that the build must be able to run
 */
export async function buildSeedWorkers(outdir, extra) {
  const faults = [...experiments, extra].flatMap(({ fault }) => fault ?? []);
  const withFaults = extra.fault === undefined ? experiments : [...experiments, extra];
  // A shared chunk would get the code of both kinds of simulations, and a page needs only one.
  const options = { ...pageOptions, outdir, splitting: false };
  const results = await Promise.all([
    build({ ...options, entryPoints: entriesOf([{}, { recipe: 'mutex' }]) }),
    build({ ...options, entryPoints: entriesOf(withFaults), plugins: [faultsPlugin(faults)] }),
  ]);
  return results.flatMap(({ outputFiles }) => outputFiles);
}

/** @param {readonly Variant[]} variants */
function entriesOf(variants) {
  const folder = join(root, 'packages', 'playground', 'src', 'seeds', 'runner');
  return Object.fromEntries(
    variants.map((variant) => [
      workerNameOf(variant),
      join(folder, variant.recipe === undefined ? 'ensemble-worker.ts' : 'recipe-worker.ts'),
    ]),
  );
}
