import type { IncomingMessage, ServerResponse } from 'node:http';
import { adminLimits } from '../base/limits.ts';
import { refuse, tooSlow } from './responses.ts';

const deadlines = new WeakMap<IncomingMessage, NodeJS.Timeout>();

/** Closes the connection with 408 if the body of a request does not arrive in time. */
export function startBodyDeadline(
  request: IncomingMessage,
  response: ServerResponse,
  idleTimeoutMs: number,
): void {
  const { headers, socket } = request;
  if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return;
  const timeoutMs = Math.min(adminLimits.bodyTimeoutMs, idleTimeoutMs || Infinity);
  const expire = (): void => {
    if (request.complete) return;
    // The route must not act on the rest of a body that has been refused.
    request.removeAllListeners('end');
    if (response.headersSent) socket.destroy();
    else refuse(socket, tooSlow('body', timeoutMs));
  };
  const end = (): void => {
    endBodyDeadline(request);
    socket.off('close', end);
  };
  deadlines.set(request, setTimeout(expire, timeoutMs));
  request.once('timeout', expire).once('close', end);
  socket.once('close', end);
}

/** Lets a body take any time, as long as the connection is not idle. */
export function endBodyDeadline(request: IncomingMessage): void {
  clearTimeout(deadlines.get(request));
}
