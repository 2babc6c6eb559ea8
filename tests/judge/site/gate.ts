/** Lets a seed act between any two requests of the operator's tools. */
import { OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '#packages/server/src/listener/client-connection.ts';
import { NodeNetwork } from '#packages/server/src/listener/node-network.ts';

/**
 * Runs `work`. The server gets each request of a connection that opens meanwhile only after
 * `beforeRequest`, one at a time. That includes the sessions in which the HTTP API writes, which
 * no proxy could reach. Earlier connections are not delayed.
 */
export async function withGate<Result>(
  beforeRequest: () => Promise<void>,
  work: () => Promise<Result>,
): Promise<Result> {
  const gate = new Gate(beforeRequest);
  openGate = gate;
  try {
    return await work();
  } finally {
    openGate = null;
    await gate.close();
  }
}

class Gate {
  readonly #beforeRequest: () => Promise<void>;
  /** The beginning of the next frame of each connection. */
  readonly #unread = new Map<ClientConnection, Buffer>();
  #queue = Promise.resolve();
  #failure: Error | undefined;
  #isClosed = false;

  constructor(beforeRequest: () => Promise<void>) {
    this.#beforeRequest = beforeRequest;
  }

  take(network: NodeNetwork, connection: ClientConnection, bytes: Uint8Array): void {
    let unread = Buffer.concat([this.#unread.get(connection) ?? Buffer.alloc(0), bytes]);
    while (unread.length >= 4 && unread.length >= 4 + unread.readInt32BE()) {
      const frame = unread.subarray(0, 4 + unread.readInt32BE());
      unread = unread.subarray(frame.length);
      this.#queue = this.#queue.then(() => this.#pass(network, connection, frame));
    }
    this.#unread.set(connection, unread);
  }

  /** @throws the first failure of `beforeRequest` */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#queue;
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** A failure does not hold the request back, because the tool has to come to its end. */
  async #pass(network: NodeNetwork, connection: ClientConnection, frame: Buffer): Promise<void> {
    // Pings depend on the clock, and would change the draws.
    const isPing = frame.readInt32BE(8) === OpCode.ping;
    if (!isPing && !this.#isClosed && this.#failure === undefined) {
      await this.#beforeRequest().catch((error: Error) => {
        this.#failure = error;
      });
    }
    deliver.call(network, connection, frame, frame.length);
  }
}

let openGate: Gate | null = null;
const gates = new WeakMap<ClientConnection, Gate | null>();

// oxlint-disable-next-line typescript/unbound-method -- each call names its network
const deliver = NodeNetwork.prototype.onBytes;

NodeNetwork.prototype.onBytes = function (connection, bytes, end) {
  // A session begins with the length of a small frame, and a four-letter word with a letter.
  if (!gates.has(connection)) gates.set(connection, bytes[0] === 0 ? openGate : null);
  const gate = gates.get(connection);
  if (gate) gate.take(this, connection, bytes.subarray(0, end));
  else deliver.call(this, connection, bytes, end);
};
