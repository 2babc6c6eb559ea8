import { connect, type Socket } from 'node:net';

/** A connection for requests that an HTTP client would not send. */
export interface RawConnection {
  readonly socket: Socket;
  /** Resolves with all received text when the connection is closed. */
  readonly closed: Promise<string>;
}

/** Connects to the port of a URL and sends a text. */
export function openRaw(url: string, text: string, localAddress = '127.0.0.1'): RawConnection {
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port), localAddress });
  let received = '';
  socket.on('data', (bytes) => (received += bytes.toString())).on('error', () => {});
  socket.write(text);
  return { socket, closed: new Promise((resolve) => socket.on('close', () => resolve(received))) };
}
