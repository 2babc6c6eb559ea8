import type { Stream, StreamHandler, Transport } from '@meerkat/client/browser';

/**
 * A transport that breaks a connection just as a reply arrives, so the server has handled the
 * request. Any request can be hit. The faults of the network seldom hit so short a moment.
 *
 * @param isLost is asked for each arrival after the handshake
 */
export function losingReplies(transport: Transport, isLost: () => boolean): Transport {
  return {
    dial(server, handler): Stream {
      let arrivals = 0;
      const losing: StreamHandler = {
        onOpen: () => handler.onOpen(),
        onDrained: () => handler.onDrained(),
        onClosed: (error) => handler.onClosed(error),
        onBytes: (bytes) => {
          if (++arrivals === 1 || !isLost()) return handler.onBytes(bytes);
          stream.close();
          handler.onClosed(lostReply);
        },
      };
      const stream = transport.dial(server, losing);
      return stream;
    },
  };
}

const lostReply = new Error('the connection broke before a reply');
