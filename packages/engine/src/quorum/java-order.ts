/**
 * The order in which Java's maps return their entries. Java members print their configuration in
 * that order, and the config node and its digest must be the same on every member.
 */

/**
 * Returns the iteration order of a `java.util.HashMap<Long, …>` to which these keys were added one
 * by one.
 */
export function hashMapOrder(ids: Iterable<number>): readonly number[] {
  return inBucketOrder([...new Set(ids)], hashOfLong);
}

/** Sorts distinct entries like a `java.util.HashMap` to which they were added one by one. */
export function inBucketOrder<T>(
  distinct: readonly T[],
  hashOf: (entry: T) => number,
  initialBuckets: number = bucketsMin,
): T[] {
  let buckets = initialBuckets;
  while (distinct.length > buckets * loadFactor) buckets *= 2;
  const placed = distinct.map((entry) => ({
    entry,
    bucket: spread(hashOf(entry)) & (buckets - 1),
  }));
  // Entries of a bucket keep their order, because sort() is stable.
  return placed.sort((a, b) => a.bucket - b.bucket).map(({ entry }) => entry);
}

/**
 * Returns the iteration order of a `java.util.Properties` that was filled in the order of `keys`.
 */
export function propertiesOrder(keys: Iterable<string>): readonly string[] {
  let bins: HashedKey[][] = Array.from({ length: bucketsMin }, () => []);
  let count = 0;
  for (const key of new Set(keys)) {
    const hash = spread(hashOfString(key));
    bins[hash & (bins.length - 1)]?.push({ key, hash });
    count += 1;
    if (count >= bins.length * loadFactor) bins = doubled(bins);
  }
  return bins.flat().map(({ key }) => key);
}

interface HashedKey {
  readonly key: string;
  readonly hash: number;
}

/** Initial number of buckets of a `HashMap`, and of a `Properties` since Java 9. */
const bucketsMin = 16;
const loadFactor = 0.75;

function hashOfLong(id: number): number {
  return (id | 0) ^ Math.floor(id / 4294967296);
}

/** `String.hashCode`. */
export function hashOfString(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

function spread(hash: number): number {
  return hash ^ (hash >>> 16);
}

/**
 * `ConcurrentHashMap.transfer`: the last run of a bin keeps its order, the entries before it are
 * reversed.
 */
function doubled(bins: readonly (readonly HashedKey[])[]): HashedKey[][] {
  const low: HashedKey[][] = [];
  const high: HashedKey[][] = [];
  for (const bin of bins) {
    const isHigh = ({ hash }: HashedKey): boolean => (hash & bins.length) !== 0;
    let runStart = bin.length;
    const last = bin.at(-1);
    while (runStart > 0 && last !== undefined) {
      const entry = bin[runStart - 1];
      if (entry === undefined || isHigh(entry) !== isHigh(last)) break;
      runStart -= 1;
    }
    const ordered = [...bin.slice(0, runStart).reverse(), ...bin.slice(runStart)];
    low.push(ordered.filter((entry) => !isHigh(entry)));
    high.push(ordered.filter(isHigh));
  }
  return [...low, ...high];
}
