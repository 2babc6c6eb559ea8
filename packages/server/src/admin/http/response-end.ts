import type { ServerResponse } from 'node:http';

/**
 * Resolves when a response is sent or its connection is lost; it is `destroyed` then. Fastify's
 * reply does not report the loss.
 */
export function responseEnd(response: ServerResponse): Promise<void> {
  const { socket } = response.req;
  return new Promise((resolve) => {
    const onEnd = (): void => {
      socket.off('close', onEnd);
      if (socket.destroyed) response.destroy();
      resolve();
    };
    socket.on('close', onEnd);
    response.on('close', onEnd);
    if (socket.destroyed || response.destroyed) onEnd();
  });
}
