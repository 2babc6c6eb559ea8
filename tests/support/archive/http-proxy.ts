import { createServer, request as forward, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TestContext } from 'node:test';
import { listenOnLoopback } from '../ports.ts';

/** A forward proxy. Like a network with one way out, it leads only to ports of 127.0.0.1. */
export class HttpProxy {
  /** Its own address, with a password. */
  url = '';
  /** The method and the target of each request. */
  readonly requests: string[] = [];
  /** May handle a CONNECT in place of the proxy. */
  onConnect: ((socket: Duplex) => void) | undefined;

  /** Starts a proxy that is closed after the test. */
  static async start(t: TestContext): Promise<HttpProxy> {
    const proxy = new HttpProxy();
    const server = createServer((request, response) => {
      if (!proxy.#admits(request)) return void response.writeHead(407).end();
      const { port, pathname, search } = new URL(request.url ?? '');
      const { method, headers } = request;
      const target = { host: '127.0.0.1', port, path: pathname + search, method, headers };
      const onward = forward(target, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      request.pipe(onward.on('error', () => response.destroy()));
    });
    server.on('connect', (request: IncomingMessage, socket: Duplex) => {
      t.after(() => socket.destroy());
      socket.on('error', () => {});
      if (!proxy.#admits(request)) return void socket.end('HTTP/1.1 407 Who?\r\n\r\n');
      if (proxy.onConnect) return proxy.onConnect(socket);
      const onward = connect(Number(request.url?.split(':').at(-1)), '127.0.0.1');
      socket.on('close', () => onward.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      socket.pipe(onward.on('error', () => socket.destroy())).pipe(socket);
    });
    proxy.url = `http://ann:se%40cret@127.0.0.1:${await listenOnLoopback(server)}`;
    t.after(() => server.close().closeAllConnections());
    return proxy;
  }

  #admits({ method, url, headers }: IncomingMessage): boolean {
    this.requests.push(`${method} ${url}`);
    return headers['proxy-authorization'] === `Basic ${btoa('ann:se@cret')}`;
  }
}
