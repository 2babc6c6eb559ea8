import { pathProblem } from '@meerkat/client';
import type { Unread } from '@meerkat/client/walk';
import { ApiError } from '../base/api-error.ts';

/**
 * Returns the result of a read.
 *
 * @throws ApiError NONODE or NOAUTH
 */
export function found<Result extends object>(path: string, result: Result | Unread): Result {
  if (typeof result !== 'string') return result;
  if (result === 'unreadable') throw unreadable(path);
  throw new ApiError('NONODE', `${path} does not exist.`, 'Check the path.', { details: { path } });
}

/** The error for a read without permission. Like the client port, it does not reveal the ACL. */
export function unreadable(path: string): ApiError {
  const hint =
    'Its ACL or a rule keeps you out. Sign in as a user that both admit, or as a superuser.';
  return new ApiError('NOAUTH', `You cannot read ${path}.`, hint, { details: { path } });
}

/**
 * Returns a path from a request.
 *
 * @throws ApiError BADARGUMENTS if it is invalid
 */
export function validPath(path: string): string {
  const rule = pathProblem(path);
  if (rule === null) return path;
  const message = `Cannot find the znode: path is ${JSON.stringify(path)}, expected ${rule}.`;
  throw new ApiError('BADARGUMENTS', message, 'In a URL, percent-encode each name.');
}
