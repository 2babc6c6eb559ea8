import type {
  ClientPorts,
  Clock,
  HostPort,
  Random,
  Stream,
  StreamHandler,
  TimerHandle,
  Transport,
} from '@meerkat/client/browser';
import type { PeerStreamEvents, PeerStreamId } from '@meerkat/engine';
import {
  type ManualClock,
  type PeerFabric,
  ProcessClock,
  type SimulatedPeerNetwork,
} from '@meerkat/world';

/** Observes the traffic of a client connection in both directions, before the client does. */
export interface ConnectionTap {
  /** The stream id at the client's end. */
  onDialled?(stream: PeerStreamId): void;
  onSent(bytes: Uint8Array): void;
  onReceived(bytes: Uint8Array): void;
  /** The client's side of the stream is closed, by either side. */
  onEnded(): void;
}

/** Makes a tap for each connection that a client opens to `server`. */
export type TapMaker = (server: HostPort) => ConnectionTap;

/** The ports of the client library's core on a simulated host of its own. */
export class SimulatedClientPorts implements ClientPorts, Clock, Transport {
  readonly clock: Clock = this;
  readonly transport: Transport = this;
  readonly random: Random;
  readonly process: ProcessClock;
  readonly network: SimulatedPeerNetwork;
  readonly #newTap: TapMaker;
  readonly #locate: (server: HostPort) => HostPort;
  #endOfTurn: (() => void)[] = [];

  constructor(
    host: string,
    options: {
      clock: ManualClock;
      fabric: PeerFabric;
      random: Random;
      process?: ProcessClock;
      /** Resolves a listed server to its current client address. Default: the listed address. */
      locate?: (server: HostPort) => HostPort;
    },
    newTap: TapMaker,
  ) {
    this.#locate = options.locate ?? ((server) => server);
    this.random = options.random;
    this.process = options.process ?? new ProcessClock(options.clock);
    this.network = options.fabric.networkOf(host, this.process);
    this.network.onTurnEnd = () => this.#runEndOfTurn();
    this.#newTap = newTap;
  }

  /** Stops the process. */
  crash(): void {
    this.process.stop();
    this.network.crash();
  }

  nowMs(): number {
    return this.process.monotonicMs();
  }

  startTimer(delayMs: number, callback: () => void): TimerHandle {
    return this.process.after(delayMs, () => {
      callback();
      this.#runEndOfTurn();
    });
  }

  cancelTimer(handle: TimerHandle): void {
    this.process.cancelTimer(handle as number);
  }

  endOfTurn(callback: () => void): void {
    this.#endOfTurn.push(callback);
  }

  /** Runs an action in the client's process and ends the turn. */
  run(action: () => void): void {
    action();
    this.#runEndOfTurn();
  }

  dial(server: HostPort, handler: StreamHandler): Stream {
    return new SimulatedStream(this.network, this.#locate(server), handler, this.#newTap(server));
  }

  #runEndOfTurn(): void {
    while (this.#endOfTurn.length > 0) {
      const callbacks = this.#endOfTurn;
      this.#endOfTurn = [];
      for (const callback of callbacks) callback();
    }
  }
}

/** One stream of a client to a member. */
class SimulatedStream implements Stream, PeerStreamEvents {
  readonly #network: SimulatedPeerNetwork;
  readonly #handler: StreamHandler;
  readonly #tap: ConnectionTap;
  readonly #id: PeerStreamId;
  #isOver = false;

  constructor(
    network: SimulatedPeerNetwork,
    server: HostPort,
    handler: StreamHandler,
    tap: ConnectionTap,
  ) {
    this.#network = network;
    this.#handler = handler;
    this.#tap = tap;
    this.#id = network.dial(server, dialTimeoutMs, this);
    tap.onDialled?.(this.#id);
  }

  get unsentBytes(): number {
    return this.#network.unsentBytes(this.#id);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isOver) return true;
    this.#tap.onSent(bytes);
    return this.#network.send(this.#id, bytes, 0, bytes.length);
  }

  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#tap.onEnded();
    this.#network.close(this.#id);
  }

  onPeerOpened(): void {
    if (!this.#isOver) this.#handler.onOpen();
  }

  onPeerBytes(_stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    if (this.#isOver) return;
    // A client owns the bytes that it receives.
    const own = bytes.slice(start, end);
    this.#tap.onReceived(own);
    this.#handler.onBytes(own);
  }

  onPeerDrained(): void {
    if (!this.#isOver) this.#handler.onDrained();
  }

  onPeerClosed(_stream: PeerStreamId, reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#tap.onEnded();
    this.#handler.onClosed(reason === 'closed by the peer' ? null : errorOf(reason));
  }
}

/** Errors are expensive to create, and a stream ends for one of a few reasons. */
function errorOf(reason: string): Error {
  const error = errors.get(reason) ?? new Error(reason);
  errors.set(reason, error);
  return error;
}

const errors = new Map<string, Error>();

/** The client core times out much earlier. */
const dialTimeoutMs = 120_000;
