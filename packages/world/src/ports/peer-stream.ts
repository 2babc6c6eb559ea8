import type { PeerNetwork, PeerStreamEvents, PeerStreamId } from '@meerkat/engine';
import { type Arrival, Pipe, type PipeFabric, type Route } from './peer-pipe.ts';

/** Like the server, processes read all streams into one buffer, which the next read overwrites. */
const readBuffer = new Uint8Array(64 * 1024);

/** A stream between two ends: two directions. */
export class Stream {
  readonly #ends: readonly [StreamEnd, StreamEnd];
  readonly #pipes: readonly [Pipe, Pipe];
  readonly #fabric: StreamFabric;
  #isHalfOver = false;
  isCut = false;

  constructor(fabric: StreamFabric, dialler: StreamEnd, acceptor: StreamEnd, port: number) {
    this.#fabric = fabric;
    this.#ends = [dialler, acceptor];
    this.#pipes = [
      new Pipe(fabric, dialler, acceptor, port, true),
      new Pipe(fabric, acceptor, dialler, port, false),
    ];
  }

  belongsTo(network: StreamHost): boolean {
    return this.#ends.some((end) => end.network === network);
  }

  isOf(host: string): boolean {
    return this.#ends.some((end) => end.network.host === host);
  }

  unsentBytes(from: StreamEnd): number {
    return Math.max(0, this.#pipeFrom(from).bytes - this.#fabric.options.systemBytesMax);
  }

  send(from: StreamEnd, bytes: Uint8Array): void {
    if (this.isCut) return;
    const pipe = this.#pipeFrom(from);
    pipe.push(bytes);
    const { from: sender, to, port, isFromDialler, arrivesMs } = pipe.route;
    const departure = { stream: this, isFromDialler, from: sender, to, port, arrivesMs };
    this.#fabric.onSent?.(departure, bytes);
    this.#fabric.onWritten?.(departure, bytes);
  }

  /** Closes one end. The other end notices after the bytes already sent. */
  closeEnd(from: StreamEnd): void {
    this.#pipeFrom(from).push('end');
    if (this.#ends.every(({ isOver }) => isOver)) this.#fabric.forget(this);
  }

  /**
   * Breaks the stream. Bytes in flight are lost from a random position, and each end notices after
   * its own delay.
   */
  cut(): void {
    if (this.isCut) return;
    this.isCut = true;
    for (const pipe of this.#pipes) pipe.cut();
    this.#fabric.clock.after(2000, () => this.#fabric.forget(this));
  }

  /** Closes one end without notifying the other. */
  endFor(host: string): void {
    this.#isHalfOver = true;
    this.#ends.find((end) => end.network.host === host)?.ended('reset by the peer');
  }

  deliver(): void {
    const [{ host: a }, { host: b }] = [this.#ends[0].network, this.#ends[1].network];
    if (this.#isHalfOver && this.#fabric.reaches(a, b) && this.#fabric.reaches(b, a)) this.cut();
    for (const pipe of this.#pipes) pipe.deliver();
  }

  #pipeFrom(end: StreamEnd): Pipe {
    return end === this.#ends[0] ? this.#pipes[0] : this.#pipes[1];
  }
}

/** One end of a stream. */
export class StreamEnd {
  readonly id: PeerStreamId;
  readonly network: StreamHost;
  events: PeerStreamEvents | null = null;
  /** The first message of a dialled stream. */
  hello: Uint8Array | null = null;
  /** The host at the other end. */
  peerHost = '';
  isReading = true;
  isOver = false;
  /** Whether its own process has closed it, and so reads nothing more. */
  isClosed = false;
  #stream: Stream | null = null;
  #isDrainAwaited = false;

  constructor(id: PeerStreamId, network: StreamHost) {
    this.id = id;
    this.network = network;
  }

  get unsentBytes(): number {
    return this.#stream?.unsentBytes(this) ?? 0;
  }

  /** Hands the stream to the process. */
  opened(stream: Stream): void {
    this.#stream = stream;
    stream.deliver();
  }

  connected(stream: Stream): void {
    if (this.isOver) {
      stream.closeEnd(this);
      return;
    }
    this.#stream = stream;
    this.network.notify(this, (events) => {
      if (this.hello !== null) this.network.send(this.id, this.hello, 0, this.hello.length);
      events.onPeerOpened(this.id);
    });
    stream.deliver();
  }

  /** Whether the end knows that it is connected and is reading. */
  get isListening(): boolean {
    return this.#stream !== null && this.isReading && !this.isOver;
  }

  send(bytes: Uint8Array): boolean {
    if (this.isOver || this.#stream === null) return true;
    this.#stream.send(this, bytes);
    this.#isDrainAwaited = this.unsentBytes > 0;
    return !this.#isDrainAwaited;
  }

  /** @param arrival the message that these bytes complete; null while part of it is in flight */
  received(bytes: Uint8Array, arrival: Arrival | null): void {
    const { id } = this;
    const deliver = (events: PeerStreamEvents): void => {
      const buffer = bytes.length > readBuffer.length ? new Uint8Array(bytes.length) : readBuffer;
      buffer.set(bytes);
      this.network.onRead(bytes.length);
      events.onPeerBytes(id, buffer, 0, bytes.length);
      buffer.fill(0xaa, 0, bytes.length);
    };
    this.network.notify(this, deliver, arrival);
  }

  drained(): void {
    if (!this.#isDrainAwaited || this.unsentBytes > 0) return;
    this.#isDrainAwaited = false;
    this.network.notify(this, (events) => events.onPeerDrained(this.id));
  }

  setReading(reading: boolean): void {
    this.isReading = reading;
    this.#stream?.deliver();
  }

  close(): void {
    const stream = this.#stream;
    this.isClosed = true;
    this.ended('closed');
    stream?.closeEnd(this);
  }

  destroy(): void {
    this.close();
  }

  ended(reason: string): void {
    if (this.isOver) return;
    this.isOver = true;
    this.network.forgetEnd(this, reason);
  }
}

/** Bytes that leave a process. */
export interface Departure extends Route {
  /** The same object for both directions of a stream. */
  readonly stream: object;
}

/** The part of `PeerFabric` that a stream uses. */
interface StreamFabric extends PipeFabric {
  readonly onSent: ((departure: Departure, bytes: Uint8Array) => void) | null;
  readonly onWritten: StreamFabric['onSent'];
  forget(stream: Stream): void;
}

/** The part of `SimulatedPeerNetwork` that the end of a stream uses. */
interface StreamHost extends Pick<PeerNetwork, 'send'> {
  readonly host: string;
  readonly isDown: boolean;
  onRead(bytes: number): void;
  notify(
    end: StreamEnd,
    action: (events: PeerStreamEvents) => void,
    arrival?: Arrival | null,
  ): void;
  forgetEnd(end: StreamEnd, reason: string): void;
}
