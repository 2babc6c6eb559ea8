import { hasPeer } from '../../tests/support/peers.ts';
import { turnsOf } from './turns.mjs';

/**
 * The servers to compare.
 * @param {import('./servers.mjs').Target | undefined} only
 */
export function targetsOf(only) {
  const targets = /** @type {const} */ (['java', 'meerkat']).filter(
    (target) => only === undefined || only === target,
  );
  if (targets.includes('java') && !hasPeer('zookeeper.jar')) {
    throw new Error(
      'Cannot compare: no Java server here. Install it, or measure with --only meerkat',
    );
  }
  return targets;
}

/**
 * Yields the servers of all rounds, and prints the progress.
 * @param {import('../run.mjs').BenchSettings} settings
 */
export function* alternate({ only, rounds }) {
  for (const { subject: target, round } of turnsOf(targetsOf(only), 0, rounds)) {
    console.error(`round ${round + 1} of ${rounds}: ${target}`);
    yield target;
  }
}
