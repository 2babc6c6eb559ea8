import { isInSubtree, parentOf } from '@meerkat/protocol';

/** The paths that a query asks for. */
export interface PathSelection {
  /** A common ancestor of the paths, or the topmost one. */
  readonly root: string;
  has(path: string): boolean;
  /** Returns ranges of sorted paths that contain all selected ones, each including its ends. */
  ranges(): (readonly [first: string, last: string])[];
}

/** Selects a znode and its descendants. */
export function selectSubtree(root: string): PathSelection {
  const stem = root === '/' ? '' : root;
  return {
    root,
    has: (path) => isInSubtree(path, root),
    // `0` follows `/`. Siblings like `/app-2` are sorted between `/app` and `/app/`.
    ranges: () => [
      [root, root],
      [`${stem}/`, `${stem}0`],
    ],
  };
}

/** Selects single znodes. The set may shrink during a query. */
export function selectPaths(paths: ReadonlySet<string>): PathSelection {
  let [root = '/'] = paths;
  let lengthMax = 0;
  for (const path of paths) {
    while (!isInSubtree(path, root)) root = parentOf(root);
    lengthMax = Math.max(lengthMax, path.length);
  }
  return {
    root,
    // Lookups of very long paths take quadratic time in a `Set`, even in a small one.
    has: (path) => path.length <= lengthMax && paths.has(path),
    ranges: () => [...paths].map((path) => [path, path]),
  };
}
