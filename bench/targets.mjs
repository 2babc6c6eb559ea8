import { hasJava } from './servers.mjs';

/**
 * The servers to compare.
 * @param {import('./servers.mjs').Target | undefined} only
 */
export function targetsOf(only) {
  const targets = /** @type {const} */ (['java', 'meerkat']).filter(
    (target) => only === undefined || only === target,
  );
  if (targets.includes('java') && !hasJava()) {
    throw new Error(
      'Cannot compare: no Java server here. Install it, or measure with --only meerkat',
    );
  }
  return targets;
}
