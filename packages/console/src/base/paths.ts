import { parentOf } from '@meerkat/protocol';

/** The paths from the root down to `path`, including both. */
export function pathsDownTo(path: string): string[] {
  return path === '/' ? ['/'] : [...pathsDownTo(parentOf(path)), path];
}

/**
 * Makes an absolute path of typed text. `.` and `..` are dropped: they are not valid names, and in
 * a URL they would lead to another endpoint.
 */
export function normalisePath(text: string): string {
  const names = text.split('/').filter((name) => !['', '.', '..'].includes(name));
  return `/${names.join('/')}`;
}
