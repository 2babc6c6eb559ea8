import { hasPeer } from '../tests/dist/harness/peers.js';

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
 * Yields the servers of all rounds. The order changes, so that neither always runs second.
 * @param {import('./run.mjs').BenchSettings} settings
 */
export function* alternate({ only, rounds }) {
  const targets = targetsOf(only);
  for (let round = 0; round < rounds; round++) {
    for (const target of round % 2 === 0 ? targets : targets.toReversed()) {
      console.error(`round ${round + 1} of ${rounds}: ${target}`);
      yield target;
    }
  }
}
