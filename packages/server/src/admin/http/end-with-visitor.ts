import type { Api } from './api.ts';

/**
 * Ends a request when its visitor closes its side of the connection. Otherwise a quiet event stream
 * or a long search would keep its slot, since only a write shows that the visitor has left.
 */
export function endWithVisitor(api: Api): void {
  api.addHook('onRequest', ({ socket }, reply, done) => {
    const end = (): void => void socket.end();
    if (socket.readableEnded) end();
    socket.once('end', end);
    reply.raw.once('close', () => socket.off('end', end));
    done();
  });
}
