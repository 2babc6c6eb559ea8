/** Carries the progress of a lesson over a reload. The address stays that of the lesson's start. */

/** Keeps the link that `linkOf` returns when the page is left. The result ends that. */
export function keepOverReload(linkOf: () => string | null): () => void {
  const keep = () => withStorage((storage) => storage.setItem(key + location.hash, linkOf() ?? ''));
  addEventListener('pagehide', keep);
  return () => removeEventListener('pagehide', keep);
}

/** Returns the fragment that a reload has kept for this address, once; else that of the address. */
export function takeFragment(): string {
  const kept = withStorage((storage) => storage.getItem(key + location.hash));
  withStorage((storage) => storage.removeItem(key + location.hash));
  const [load] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return (kept && load?.type === 'reload' ? new URL(kept) : location).hash.slice(1);
}

const key = 'meerkat.lesson';

function withStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(sessionStorage);
  } catch {
    // The browser blocks storage, so a reload begins the lesson again.
    return undefined;
  }
}
