/** Whether `path` is `root` or one of its descendants. */
export function isInSubtree(path: string, root: string): boolean {
  return root === '/' || (path.startsWith(root) && (path[root.length] ?? '/') === '/');
}

/** Returns the path of the parent. The root is its own parent. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Returns the path of a child. */
export function childOf(parent: string, name: string): string {
  return `${parent === '/' ? '' : parent}/${name}`;
}

/** Returns the number of names in a path: 0 for the root. */
export function depthOf(path: string): number {
  return path === '/' ? 0 : path.split('/').length - 1;
}
