import { connect, createServer, type Server, type Socket } from 'node:net';
import { listenOnLoopback } from './ports.ts';

/** A recorded frame. */
export interface RecordedFrame {
  /** Name of the step in which it was sent. */
  readonly step: string;
  readonly from: 'client' | 'server';
  /** The frame, including its length. */
  readonly bytes: Buffer;
  /** The index of the connection. */
  readonly connection: number;
  /** Whether it is the first frame in its direction: the connect request or response. */
  readonly first: boolean;
}

/** A proxy between a client and a server that records all frames. */
export class RecordingProxy {
  readonly frames: RecordedFrame[] = [];
  /** The current step, recorded with each frame. */
  step = '';
  port = 0;
  #server: Server;
  #connections = new Set<Socket>();
  #connectionCount = 0;

  private constructor(targetPort: number) {
    this.#server = createServer((client) => this.#serve(client, targetPort));
  }

  static async start(targetPort: number): Promise<RecordingProxy> {
    const proxy = new RecordingProxy(targetPort);
    proxy.port = await listenOnLoopback(proxy.#server);
    return proxy;
  }

  /** Closes all connections, but not the port. */
  cut(): void {
    for (const socket of this.#connections) socket.destroy();
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #serve(client: Socket, targetPort: number): void {
    const connection = this.#connectionCount++;
    const server = connect(targetPort, '127.0.0.1');
    for (const socket of [client, server]) {
      this.#connections.add(socket);
      socket.on('error', () => {});
      socket.once('close', () => {
        this.#connections.delete(socket);
        client.destroy();
        server.destroy();
      });
    }
    this.#forward('client', client, server, connection);
    this.#forward('server', server, client, connection);
  }

  #forward(from: 'client' | 'server', source: Socket, sink: Socket, connection: number): void {
    let pending: Buffer = Buffer.alloc(0);
    let first = true;
    source.on('data', (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk]);
      while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
        const end = 4 + pending.readInt32BE(0);
        const bytes = Buffer.from(pending.subarray(0, end));
        this.frames.push({ step: this.step, from, bytes, connection, first });
        first = false;
        pending = pending.subarray(end);
      }
      sink.write(chunk);
    });
  }
}
