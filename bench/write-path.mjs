// Measures the cost of history for writes: authors, and the changes that watches are replayed from.
import { compareWrites } from './write-cost.mjs';

const off = { watchReplay: 'off', 'history.authors': 'off' };

const variants = [
  { name: 'none', config: off, isBase: true },
  { name: 'authors, replay', config: {} },
  { name: 'none (control)', config: off, isBase: true },
];

/** @param {import('./run.mjs').BenchSettings} settings */
export async function writePath(settings) {
  for (const mix of /** @type {const} */ (['set', 'create'])) {
    await compareWrites(
      { feature: 'history', variants, mix, depth: 50, lossPercentMax: 2 },
      settings,
    );
  }
}
