import type { Scratch } from '@meerkat/subtree';

/** Returns a scratch that holds copies, like a file. */
export function memoryScratch(heldBytesMax = Infinity): Scratch {
  return {
    heldBytesMax,
    put(value) {
      const copy = structuredClone(value);
      return () => structuredClone(copy);
    },
  };
}
