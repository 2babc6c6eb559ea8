import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import { ConnectionLossError } from '../base/errors.ts';
import type { Clock } from '../base/ports.ts';
import { sessionEndedError } from '../base/session-ended.ts';
import { type ConnectionState, isConnected, isFinal } from '../base/states.ts';
import type { RequestOptions } from '../requests/request.ts';
import type { Session } from './session.ts';

/**
 * Resolves once a server serves the session.
 *
 * @param next a promise to await after that, with the same time limit and signal
 * @throws ConnectionLossError after `timeoutMs`; SessionExpiredError or AuthFailedError when the
 * session has ended; the signal's reason
 */
export function waitForConnection(
  session: Session,
  clock: Clock,
  options: RequestOptions,
  next: Promise<void> | null = null,
): Promise<void> {
  const { signal, timeoutMs = Infinity } = options;
  return new Promise((resolve, reject) => {
    const onAbort = (): void => finish(() => reject(signal?.reason));
    const stopListening = session.feed.listen(onState);
    addAbortListener(signal, onAbort);
    const timer =
      timeoutMs === Infinity
        ? null
        : clock.startTimer(timeoutMs, () => finish(() => reject(timedOut())));
    if (signal?.aborted === true) onAbort();
    else onState(session.state);

    function onState(state: ConnectionState): void {
      if (isConnected(state) && next === null) finish(resolve);
      else if (isConnected(state))
        next?.then(
          () => finish(resolve),
          (error) => finish(() => reject(error)),
        );
      else if (isFinal(state)) finish(() => reject(sessionEndedError(state, 'connect')));
    }

    function finish(settle: () => void): void {
      stopListening();
      removeAbortListener(signal, onAbort);
      if (timer !== null) clock.cancelTimer(timer);
      settle();
    }
  });

  function timedOut(): ConnectionLossError {
    const cause = session.lastDialError;
    const reason = cause === null ? 'no server has answered' : cause.message;
    const message = `Cannot connect: timed out after ${timeoutMs} ms in state ${session.state.status}, ${reason}`;
    const details = { message, neverSent: true };
    return new ConnectionLossError(cause === null ? details : { ...details, cause });
  }
}
