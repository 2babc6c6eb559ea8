/* Paths as strings, for all code outside the engine. Except for the check, they must be valid. */
import { faultAt, PathFault } from './paths.ts';

/** Returns the path of the parent. The root is its own parent. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Returns the last name in a path, which is empty for the root. */
export function znodeName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns the path of the child `name`. */
export function childPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** Appends a path to another: `/a` and `/b` give `/a/b`. Each may be `/`. */
export function joinPaths(root: string, path: string): string {
  if (root === '/') return path;
  return path === '/' ? root : root + path;
}

/** Whether `path` is `root` or one of its descendants. */
export function isInSubtree(path: string, root: string): boolean {
  return root === '/' || (path.startsWith(root) && (path[root.length] ?? '/') === '/');
}

/** Returns the number of names in a path: 0 for the root. */
export function depthOf(path: string): number {
  return path === '/' ? 0 : path.split('/').length - 1;
}

/** Like `checkPath`, with the offset of the fault in UTF-16 units. */
export function checkStringPath(path: string): number {
  const { length } = path;
  if (length === 0) return faultAt(PathFault.empty, 0);
  if (path.charCodeAt(0) !== slash) return faultAt(PathFault.noLeadingSlash, 0);
  if (length === 1) return 0;
  if (path.charCodeAt(length - 1) === slash) return faultAt(PathFault.trailingSlash, length - 1);
  let nameStart = 1;
  for (let at = 1; at <= length; at++) {
    const unit = at === length ? slash : path.charCodeAt(at);
    if (unit === slash) {
      if (at === nameStart) return faultAt(PathFault.emptyName, at);
      const isDots = path.charCodeAt(nameStart) === dot && path.charCodeAt(at - 1) === dot;
      if (isDots && at - nameStart <= 2) return faultAt(PathFault.relativeName, at - 1);
      nameStart = at + 1;
    } else if (unit < 0x20 || (unit >= 0x7f && isForbidden(unit))) {
      return faultAt(unit === 0 ? PathFault.nullCharacter : PathFault.invalidCharacter, at);
    }
  }
  return 0;
}

function isForbidden(unit: number): boolean {
  return unit <= 0x9f || (unit >= 0xd800 && unit <= 0xf8ff) || unit >= 0xfff0;
}

const slash = 0x2f;
const dot = 0x2e;
