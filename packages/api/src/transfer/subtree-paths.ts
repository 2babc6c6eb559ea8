/** Whether `path` is `root` or one of its descendants. */
export function isWithin(root: string, path: string): boolean {
  return root === '/' || path === root || (path.startsWith(root) && path[root.length] === '/');
}

/** The parent of a path. The root is its own parent. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Appends a path to another: `/a` and `/b` give `/a/b`. Each may be `/`. */
export function joinPaths(root: string, path: string): string {
  if (root === '/') return path;
  return path === '/' ? root : root + path;
}

/** Whether a path belongs to the server: its quotas and its configuration. */
export function isReserved(path: string): boolean {
  return isWithin('/zookeeper', path);
}
