// The program of an I/O thread for the plain sockets that `Placement` lends to it.

import { SocketStream } from '../../listener/socket-stream.ts';
import { ThreadHost } from '../thread-host.ts';

new ThreadHost({
  // A connection must not lose its share of the processor by moving here.
  hasLowPriority: false,
  open: (socket) => new SocketStream(socket),
  onUpdate: () => {},
});
