/*
 * The policy for errors of all recipes, and of the client's calls that take several requests.
 * docs/reference/recipes.md#errors has it as a table.
 */

import { ErrorCode } from '@meerkat/protocol';
import { NoAuthError, RequestQueueFullError, ZooKeeperError } from '../base/errors.ts';
import { recipeLimits } from '../base/limits.ts';
import type { RequestOptions } from './request.ts';
import {
  type Connection,
  type HasPorts,
  type ProblemListener,
  problemListeners,
  sleep,
  waitForState,
} from './waits.ts';
import { warnLater, warnOfWait } from './warnings.ts';

/**
 * The meaning of an error for the work that has met it.
 *
 * - `unanswered`: the connection was lost. The request may have been applied.
 * - `readOnly`: the server has no quorum. The request was not applied.
 * - `refused`: there is no room or no time for the request at present. It was not applied.
 * - `ended`: the session is over.
 * - `lasting`: any other error. Unless the work expects it, it needs a person.
 */
export type ErrorKind = 'unanswered' | 'readOnly' | 'refused' | 'ended' | 'lasting';

const kindsByCode: ReadonlyMap<number, ErrorKind> = new Map<number, ErrorKind>([
  [ErrorCode.connectionLoss, 'unanswered'],
  [ErrorCode.requestTimeout, 'unanswered'],
  [ErrorCode.operationTimeout, 'unanswered'],
  [ErrorCode.notReadOnly, 'readOnly'],
  [ErrorCode.quotaExceeded, 'refused'],
  // Meerkat's answer when it has no room for a watch.
  [ErrorCode.systemError, 'refused'],
  [ErrorCode.throttledOp, 'refused'],
  [ErrorCode.sessionMoved, 'refused'],
  [ErrorCode.sessionExpired, 'ended'],
  [ErrorCode.authFailed, 'ended'],
]);

export function errorKind(error: unknown): ErrorKind {
  if (error instanceof ZooKeeperError) return kindsByCode.get(error.code) ?? 'lasting';
  return error instanceof RequestQueueFullError ? 'refused' : 'lasting';
}

/** True when a call failed without an answer from a server. */
export function isUnanswered(error: unknown): error is ZooKeeperError {
  return errorKind(error) === 'unanswered';
}

/** True when a call failed because the session has ended. */
export function isSessionEnded(error: unknown): boolean {
  return errorKind(error) === 'ended';
}

/** True when the cause of an error may pass without a person. */
export function mayPass(error: unknown): boolean {
  const kind = errorKind(error);
  return kind !== 'lasting' && kind !== 'ended';
}

/**
 * Options of a request that may be repeated. It ignores the client's `requestTimeoutMs`, because it
 * would still be in flight after that time, and a repetition would only wait behind it.
 */
export const untimed: RequestOptions = { timeoutMs: Infinity };

/** One attempt. `request` has the options for its requests: `untimed`, and the signal. */
export type Attempt<T> = (request: RequestOptions) => Promise<T>;

/**
 * Repeats an attempt of a recipe after each error that may pass. An attempt that must not be
 * applied twice has to handle `isUnanswered` itself.
 *
 * @throws a lasting error; SessionExpiredError | AuthFailedError; the signal's reason
 */
export function retry<T>(zk: Connection, attempt: Attempt<T>, signal?: AbortSignal): Promise<T> {
  return hasPorts(zk) ? repeat(zk, attempt, signal, mayPass) : untilAnswered(zk, attempt, signal);
}

/**
 * As `retry`, but throws a refusal, too. For calls of the client, which report every answer, and
 * for a recipe that others wait for. Their znodes may be what fills a quota, so it gives up its
 * place before it pauses.
 */
export function untilAnswered<T>(
  zk: Connection,
  attempt: Attempt<T>,
  signal?: AbortSignal,
): Promise<T> {
  return repeat(zk, attempt, signal, (error) => needsConnection(errorKind(error)));
}

/**
 * As `retry`, but also repeats after a lasting error. For work in the background, which has no
 * caller to start it again when a person has removed the cause.
 *
 * @param signal the recipe's own, which has no other `onProblem`
 * @param onProblem also gets the refusals of each `retry` with this signal
 * @throws SessionExpiredError | AuthFailedError; the signal's reason
 */
export function keepTrying<T>(
  zk: Connection & HasPorts,
  attempt: Attempt<T>,
  signal: AbortSignal,
  onProblem: ProblemListener,
): Promise<T> {
  problemListeners.set(signal, onProblem);
  return repeat(zk, attempt, signal, (error) => !isSessionEnded(error));
}

/**
 * Removes something of this session that would block others. As `retry`, but the end of the session
 * counts as success.
 *
 * @throws a lasting error. After NoAuthError the attempts go on in the background, since a rule or
 *   an ACL may change again
 */
export async function cleanUp(zk: Connection & HasPorts, attempt: Attempt<unknown>): Promise<void> {
  try {
    await retry(zk, attempt);
  } catch (error) {
    if (isSessionEnded(error)) return;
    const isRepeated = (next: unknown): boolean => next instanceof NoAuthError || mayPass(next);
    if (isRepeated(error)) repeat(zk, attempt, undefined, isRepeated).catch(() => {});
    throw error;
  }
}

/**
 * Waits until an attempt may be repeated: for a pause that doubles with each failure, and for a
 * server that can serve it. The pause is partly random, so that clients do not return together.
 *
 * @param failures the number of failures in a row, from 1
 * @throws SessionExpiredError | AuthFailedError; the signal's reason
 */
export async function pauseAfter(
  zk: Connection,
  error: unknown,
  failures: number,
  signal?: AbortSignal,
): Promise<void> {
  const kind = errorKind(error);
  if (kind === 'unanswered') warnIfNeverConnected(zk);
  if (kind === 'refused' && failures >= recipeLimits.silentRefusalsMax && hasPorts(zk)) {
    const message = `A recipe waits, because its request is refused again and again. ${(error as Error).message}`;
    warnOfWait(zk, 'refused', message);
  }
  // The client has its own pause before it connects again.
  if (hasPorts(zk) && (failures > 1 || !needsConnection(kind))) {
    const { firstRetryPauseMs, retryPauseMsMax } = recipeLimits;
    const halfMs = Math.min(firstRetryPauseMs * 2 ** (failures - 1), retryPauseMsMax) / 2;
    await sleep(zk, halfMs + zk.ports.random.below(halfMs + 1), signal);
  }
  if (kind === 'readOnly') await untilWritable(zk, signal);
  await zk.connected(signal === undefined ? {} : { signal });
}

/**
 * Starts a `connected` without a limit, once for each client, which warns if no server accepts it.
 * Only a session that has begun can expire, so nothing else would end or explain such a wait.
 */
export function warnIfNeverConnected(zk: Connection): void {
  if (zk.state?.status !== 'connecting' || warnedClients.has(zk)) return;
  warnedClients.add(zk);
  zk.connected().catch(() => {});
}

const warnedClients = new WeakSet<Connection>();

/** Waits until a read-write server serves the session. @throws like `pauseAfter` */
export async function untilWritable(zk: Connection, signal?: AbortSignal): Promise<void> {
  const message =
    'A recipe waits, because its server is read-only. Check the quorum of the ensemble';
  const isReadOnly = zk.state?.status === 'connectedReadOnly';
  const cancel = isReadOnly && hasPorts(zk) ? warnLater(zk, 'readOnly', message) : null;
  try {
    await waitForState(zk, ({ status }) => status === 'connected', signal);
  } finally {
    cancel?.();
  }
}

async function repeat<T>(
  zk: Connection,
  attempt: Attempt<T>,
  signal: AbortSignal | undefined,
  isRepeated: (error: unknown) => boolean,
): Promise<T> {
  const request = signal === undefined ? untimed : { ...untimed, signal };
  let onProblem: ProblemListener | undefined;
  try {
    for (let failures = 1; ; failures++) {
      signal?.throwIfAborted();
      try {
        return await attempt(request);
      } catch (error) {
        if (!isRepeated(error)) throw error;
        signal?.throwIfAborted();
        if (signal !== undefined && !needsConnection(errorKind(error))) {
          onProblem = problemListeners.get(signal);
          onProblem?.(error as Error);
        }
        await pauseAfter(zk, error, failures, signal);
      }
    }
  } finally {
    onProblem?.(null);
  }
}

/** `createParents` and `deleteGuaranteed` also accept a part of a client, which cannot pause. */
function hasPorts(zk: Connection): zk is Connection & HasPorts {
  return 'ports' in zk;
}

function needsConnection(kind: ErrorKind): boolean {
  return kind === 'unanswered' || kind === 'readOnly';
}
