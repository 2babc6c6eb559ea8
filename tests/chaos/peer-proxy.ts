import { connect, createServer, type Server, type Socket } from 'node:net';
import { listenOnLoopback } from '../support/ports.ts';
import type { WayState } from './members-network.ts';

/**
 * A proxy from one member to a port of another. The first member is configured with the proxy as
 * the address of the second one, so that both directions of its connections pass the proxy.
 */
export class PeerProxy {
  readonly #targetPort: number;
  readonly #server: Server;
  readonly #pairs = new Set<readonly [Socket, Socket]>();
  #state: WayState = 'open';
  port = 0;

  private constructor(targetPort: number) {
    this.#targetPort = targetPort;
    this.#server = createServer({ noDelay: true, allowHalfOpen: false }, (socket) => {
      this.#accept(socket);
    });
  }

  /** Opens a proxy to a port of this machine. */
  static async open(targetPort: number): Promise<PeerProxy> {
    const proxy = new PeerProxy(targetPort);
    proxy.port = await listenOnLoopback(proxy.#server);
    return proxy;
  }

  /** Changes the treatment of all further packets. */
  set(state: WayState): void {
    this.#state = state;
    for (const [near, far] of this.#pairs) {
      if (state === 'cut') {
        near.destroy();
        far.destroy();
      } else if (state === 'stalled') {
        near.pause();
        far.pause();
      } else {
        near.resume();
        far.resume();
      }
    }
  }

  close(): void {
    this.set('cut');
    this.#server.close();
  }

  #accept(near: Socket): void {
    if (this.#state === 'cut') {
      near.destroy();
      return;
    }
    const far = connect({ port: this.#targetPort, host: '127.0.0.1', noDelay: true });
    const pair = [near, far] as const;
    this.#pairs.add(pair);
    const end = (): void => {
      this.#pairs.delete(pair);
      near.destroy();
      far.destroy();
    };
    for (const [from, to] of [pair, [far, near] as const]) {
      from.on('data', (bytes: Buffer) => {
        if (to.write(bytes)) return;
        from.pause();
        to.once('drain', () => {
          if (this.#state === 'open') from.resume();
        });
      });
      // Closing a connection is forwarded only while packets are.
      from.on('end', () => {
        if (this.#state === 'open') to.end();
      });
      from.on('error', end);
      from.on('close', end);
    }
    if (this.#state === 'stalled') {
      near.pause();
      far.pause();
    }
  }
}
