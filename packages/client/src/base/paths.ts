import {
  checkStringPath,
  PathFault,
  parentOf,
  pathFaultOf,
  pathFaultOffsetOf,
} from '@meerkat/protocol';
import { badArgument } from './arguments.ts';
import type { BadArgumentsError } from './errors.ts';

/**
 * Checks a path by the rules of ZooKeeper's `common/PathUtils.java`.
 *
 * @param action for the message, as in "create"
 * @throws BadArgumentsError when the path is not absolute, has empty, `.` or `..` segments, ends in
 * `/` or holds a character that is not allowed
 */
export function validatePath(path: string, action: string): void {
  const rule = typeof path === 'string' ? pathProblem(path) : 'a string';
  if (rule !== null) throw invalidPath(path, action, rule);
}

/**
 * As `validatePath`, for a sequential znode: the server appends a number, so the path may end with
 * `/`.
 *
 * @throws BadArgumentsError when the path with a number at its end is not valid
 */
export function validateSequentialPath(path: string, action: string): void {
  const rule = typeof path === 'string' ? pathProblem(`${path}1`) : 'a string';
  if (rule !== null) throw invalidPath(path, action, rule);
}

/**
 * Returns the rule that a path breaks, as in "a path that starts with "/""; null when the path is
 * valid.
 */
export function pathProblem(path: string): string | null {
  const result = checkStringPath(path);
  if (result === 0) return null;
  const at = pathFaultOffsetOf(result);
  switch (pathFaultOf(result)) {
    case PathFault.empty:
      return 'a path that is not empty';
    case PathFault.noLeadingSlash:
      return 'a path that starts with "/"';
    case PathFault.trailingSlash:
      return 'a path that does not end with "/"';
    case PathFault.emptyName:
      return `a path without empty names (at ${at})`;
    case PathFault.relativeName:
      return `a path without the names "." and ".." (at ${path.lastIndexOf('/', at) + 1})`;
    default:
      return `a path without the character U+${path.charCodeAt(at).toString(16).padStart(4, '0')} (at ${at})`;
  }
}

/** Adds the chroot to a path. `chroot` is '' when there is none. */
export function toServerPath(chroot: string, path: string): string {
  if (chroot === '') return path;
  return path === '/' ? chroot : chroot + path;
}

/**
 * Removes the chroot from a path on the server; a path outside the chroot is returned unchanged.
 */
export function toClientPath(chroot: string, serverPath: string): string {
  if (chroot === '') return serverPath;
  if (serverPath === chroot) return '/';
  return serverPath.startsWith(`${chroot}/`) ? serverPath.slice(chroot.length) : serverPath;
}

/**
 * Says which znode is missing when a server answers NONODE: for a create the parent, which may be
 * the chroot.
 *
 * @param chroot '' when there is none
 */
export function explainNoNode(path: string, chroot: string, isCreate: boolean): string {
  const missing = isCreate ? parentOf(path) : path;
  if (missing === '/' && chroot !== '')
    return `the chroot ${chroot} does not exist: create it, or use option createChroot and wait for connected()`;
  const text = isCreate ? `the parent ${missing} does not exist` : 'the znode does not exist';
  return chroot === '' ? text : `${text} (the chroot is ${chroot})`;
}

function invalidPath(path: unknown, action: string, rule: string): BadArgumentsError {
  const own = typeof path === 'string' ? path : undefined;
  return badArgument(`${action} a znode`, 'path', path, rule, own);
}
