import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import { ConnectionLossError } from '../base/errors.ts';
import type { Clock, TimerHandle } from '../base/ports.ts';
import { sessionEndedError } from '../base/session-ended.ts';
import { type ConnectionState, isConnected, isFinal } from '../base/states.ts';
import type { RequestOptions } from '../requests/request.ts';
import type { Session } from './session.ts';

/**
 * Resolves once a server serves the session.
 *
 * @param next a promise to await after that, with the same time limit and signal
 * @param warn is told after a session timeout why a wait without any limit goes on
 * @throws ConnectionLossError after `timeoutMs`; SessionExpiredError or AuthFailedError when the
 * session has ended; the signal's reason
 */
export function waitForConnection(
  session: Session,
  clock: Clock,
  options: RequestOptions,
  next: Promise<void> | null = null,
  warn?: (message: string) => void,
): Promise<void> {
  const { signal, timeoutMs = Infinity } = options;
  return new Promise((resolve, reject) => {
    const onAbort = (): void => finish(() => reject(signal?.reason));
    const stopListening = session.feed.listen(onState);
    addAbortListener(signal, onAbort);
    let timer: TimerHandle | null = null;
    if (timeoutMs !== Infinity) {
      timer = clock.startTimer(timeoutMs, () => finish(() => reject(timedOut())));
    } else if (warn !== undefined && signal === undefined) {
      timer = clock.startTimer(session.sessionTimeoutMs, () => {
        const reason = session.lastDialError?.message ?? 'no server has answered';
        if (session.state.status === 'connecting')
          warn(`A call waits, because no server has accepted its client yet: ${reason}`);
      });
    }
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
