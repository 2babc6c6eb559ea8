import { errorName, ZooKeeperError } from '@meerkat/client';
import { ApiError } from '../base/api-error.ts';

/**
 * Converts an error of the client to that of the API. Returns other errors as they are.
 *
 * @param details further fields of the answer. Default: the index of a failed operation
 */
export function writeError(error: unknown, details?: Record<string, number>): unknown {
  if (!(error instanceof ZooKeeperError)) return error;
  const fields = { path: error.path || undefined, ...(details ?? { index: error.multi?.index }) };
  const hint = error.mayHaveHappened ? unknownOutcome : undefined;
  return codedError(errorName(error.code), `${error.message}.`, fields, hint);
}

/** Returns the error for a code of ZooKeeper, by default with the usual hint of that code. */
export function codedError(
  code: string,
  message: string,
  details: Record<string, unknown>,
  hint?: string,
): ApiError {
  const [status, usualHint] = answers[code] ?? [503, 'Try again, or use another member.'];
  return new ApiError(code, message, hint ?? usualHint, { status, details });
}

const unknownOutcome = 'The change may have been made. Read the znode before you try again.';

const answers: Readonly<Record<string, readonly [status: number, hint: string]>> = {
  BADARGUMENTS: [400, 'Check the path and the size of the request.'],
  INVALIDACL: [400, 'Use the schemes of this server. The scheme auth needs a sign-in.'],
  NOCHILDRENFOREPHEMERALS: [400, 'Choose another parent.'],
  AUTHFAILED: [401, 'Sign in again.'],
  SESSIONCLOSEDREQUIRESASLAUTH: [401, 'Sign in again.'],
  NOAUTH: [
    403,
    "Sign in as a user that the ACL and the rules admit. To create or delete, the parent's ACL counts.",
  ],
  NONODE: [404, 'Check the path. A new znode needs its parent.'],
  NODEEXISTS: [409, 'Choose another path, or set the data of this znode with its version.'],
  NOTEMPTY: [409, 'Delete its children first, or add ?recursive.'],
  QUOTAEXCEEDED: [
    409,
    'Delete other znodes, or raise the znode quota. `meerkat status` shows if the memory quota is full, or the leader is overloaded.',
  ],
  BADVERSION: [412, 'Read the znode again, compare, and send its new version.'],
  MARSHALLINGERROR: [413, 'Send less in one request. The limit is jute.maxbuffer.'],
  THROTTLEDOP: [429, 'Try again later.'],
};
