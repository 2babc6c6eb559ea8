/** The rules for the counters of a znode at the end of their 32 bits. */

/** The last value of a create counter. Further creates change neither it nor the pzxid. */
export const createCounterMax = 0x7fffffff;

/** Returns the create counter of a parent after one more create (`DataTree.createNode`). */
export function createCounterAfter(counter: number): number {
  return counter === createCounterMax ? counter : counter + 1;
}

/** Returns the next version. It skips -1, which means "any version" (ZOOKEEPER-4743). */
export function versionAfter(version: number): number {
  const next = (version + 1) | 0;
  return next === -1 ? 0 : next;
}
