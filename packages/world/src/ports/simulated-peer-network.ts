import {
  type DialTarget,
  dialTimedOut,
  type ExpectedServer,
  type NetworkAddress,
  type PeerListenerEvents,
  type PeerListenerId,
  type PeerNetwork,
  type PeerStreamEvents,
  type PeerStreamId,
  type Random,
} from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { Bottleneck } from './bottleneck.ts';
import { ByteArena } from './byte-arena.ts';
import type { Obstacles, PeerFabricOptions } from './fabric-options.ts';
import type { ManualClock } from './manual-clock.ts';
import type { Arrival, Route } from './peer-pipe.ts';
import { type Departure, Stream, StreamEnd } from './peer-stream.ts';
import type { ProcessClock } from './process-clock.ts';

/**
 * The network between the members of a simulated ensemble, with all streams and bytes in flight.
 * Faults are applied here. Each host gets its own part from `networkOf`. Bytes on a blocked stream
 * wait, because TCP sends them again. A broken stream loses its bytes from any position on.
 */
export class PeerFabric {
  /** Called for each message once it has arrived completely. */
  onArrived: ((arrival: Arrival) => void) | null = null;
  /** Called for each write to a stream that is not broken. Must not change the bytes. */
  onSent: ((departure: Departure, bytes: Uint8Array) => void) | null = null;
  /** Like `onSent`, for the checkers. */
  onWritten: ((departure: Departure, bytes: Uint8Array) => void) | null = null;
  /** Called for any bytes that reach a host, also for a part of a message. */
  onDelivered: ((route: Route, sentMs: number) => void) | null = null;
  readonly clock: ManualClock;
  readonly random: Random;
  readonly options: PeerFabricOptions;
  /** Stores the bytes in flight. */
  readonly arena: ByteArena = new ByteArena();
  /** Called when a direction is unblocked. */
  onFreed: () => void = () => {};
  /**
   * Whether the process on a host can prove to be a server. Without TLS and SASL, every process
   * can.
   */
  canProve: (host: string, expected: ExpectedServer) => boolean = () => true;
  obstacles: Obstacles | null = null;
  /** When the last packet arrives that is delayed or repeated. `heal` does not speed it up. */
  delayedUntilMs = 0;
  readonly #listeners = new Map<string, Listener>();
  readonly #blocked = new Set<string>();
  readonly #slow = new Map<string, number>();
  readonly #lossPercent = new Map<string, number>();
  readonly #bottlenecks = new Map<string, Bottleneck>();
  readonly #misdirected = new Map<string, string>();
  #streams: Stream[] = [];
  #lastId = 0;

  constructor(clock: ManualClock, random: Random, options: PeerFabricOptions) {
    this.clock = clock;
    this.random = random;
    this.options = options;
  }

  /** Returns the network of a new process on `host` with this clock. */
  networkOf(host: string, clock: ProcessClock): SimulatedPeerNetwork {
    return new SimulatedPeerNetwork(this, host, clock);
  }

  /** Blocks or unblocks one direction between two hosts. */
  setBlocked(from: string, to: string, isBlocked: boolean): void {
    if (isBlocked) this.#blocked.add(`${from}>${to}`);
    else this.#blocked.delete(`${from}>${to}`);
    if (!isBlocked) this.onFreed();
    for (const stream of this.#streams) stream.deliver();
  }

  /** Sets the additional latency of one direction between two hosts, ms; 0 for none. */
  setSlow(from: string, to: string, ms: number): void {
    if (ms > 0) this.#slow.set(`${from}>${to}`, ms);
    else this.#slow.delete(`${from}>${to}`);
  }

  /** Sets the share of packets that one direction loses. It needs the option `backsOff`. */
  setLoss(from: string, to: string, percent: number): void {
    assert(this.options.backsOff === true, 'senders repeat lost packets');
    if (percent > 0) this.#lossPercent.set(`${from}>${to}`, percent);
    else this.#lossPercent.delete(`${from}>${to}`);
  }

  /**
   * Gives all directions from some hosts to others one link of limited bandwidth.
   *
   * @param queueMs the delay of its full queue
   * @returns a function that ends the limit
   */
  throttle(
    from: readonly string[],
    to: readonly string[],
    bytesPerMs: number,
    queueMs = 0,
  ): () => void {
    const bottleneck = new Bottleneck(this.clock, bytesPerMs, queueMs);
    const keys = from.flatMap((sender) => to.map((receiver) => `${sender}>${receiver}`));
    // A direction keeps its first bottleneck, in which bytes may be waiting.
    const free = keys.filter((key) => !this.#bottlenecks.has(key));
    for (const key of free) this.#bottlenecks.set(key, bottleneck);
    return () => {
      bottleneck.open();
      for (const key of free)
        if (this.#bottlenecks.get(key) === bottleneck) this.#bottlenecks.delete(key);
    };
  }

  bottleneckOf(from: string, to: string): Bottleneck | undefined {
    return this.#bottlenecks.size === 0 ? undefined : this.#bottlenecks.get(`${from}>${to}`);
  }

  /** Lets new streams to a host reach another one, as an outdated record in DNS does. */
  misdirect(host: string, to: string): void {
    this.#misdirected.set(host, to);
  }

  /** Removes all blocks, losses, bottlenecks, additional latencies and misdirections. */
  heal(): void {
    this.#misdirected.clear();
    this.#blocked.clear();
    this.#slow.clear();
    this.#lossPercent.clear();
    for (const bottleneck of this.#bottlenecks.values()) bottleneck.open();
    this.#bottlenecks.clear();
    this.onFreed();
    for (const stream of this.#streams) stream.deliver();
  }

  /** The directions that are blocked or slow, as `from>to`. */
  get impaired(): Set<string> {
    return new Set([...this.#blocked, ...this.#slow.keys(), ...this.#bottlenecks.keys()]);
  }

  /** Whether bytes go from one host to the other. */
  reaches(from: string, to: string): boolean {
    return this.#blocked.size === 0 || !this.#blocked.has(`${from}>${to}`);
  }

  /**
   * How much longer than usual it takes from one host to the other, ms; `Infinity` when it is
   * blocked. A bottleneck counts as a millisecond, because its delay depends on the traffic.
   */
  delayMs(from: string, to: string): number {
    if (!this.reaches(from, to)) return Number.POSITIVE_INFINITY;
    return this.#slowMs(from, to) + Number(this.bottleneckOf(from, to) !== undefined);
  }

  /** Cuts one of the open streams, in each direction at any byte that is in flight. */
  cutAny(): void {
    const open = this.#streams.filter((stream) => !stream.isCut);
    if (open.length > 0) open[this.random.below(open.length)]?.cut();
  }

  /** Cuts every stream of a host likewise. Returns how many. */
  cutAllOf(host: string): number {
    const open = this.#streams.filter((stream) => !stream.isCut && stream.isOf(host));
    for (const stream of open) stream.cut();
    return open.length;
  }

  /**
   * Closes the streams between two hosts on one side only. The other side notices once they reach
   * each other again. Call it while they are partitioned.
   */
  endFor(host: string, other: string): void {
    for (const stream of this.#streams) {
      if (!stream.isCut && stream.isOf(host) && stream.isOf(other)) stream.endFor(host);
    }
  }

  /** Streams with at least one open end. */
  get streamCount(): number {
    return this.#streams.length;
  }

  /** Draws the latency of one message. */
  drawLatencyMs(sender: string, receiver: string): number {
    const [from, to] = this.options.latencyMs;
    const slowMs = this.#slowMs(sender, receiver);
    if (slowMs > 0)
      this.delayedUntilMs = Math.max(this.delayedUntilMs, this.clock.monotonicMs() + slowMs);
    return from + this.random.below(to - from + 1) + slowMs;
  }

  /** Draws whether a packet is lost, so that its sender has to repeat it. */
  drawLoss(from: string, to: string): boolean {
    if (this.options.backsOff !== true) return false;
    if (!this.reaches(from, to)) return true;
    const percent =
      this.#lossPercent.size === 0 ? undefined : this.#lossPercent.get(`${from}>${to}`);
    return percent !== undefined && this.random.below(100) < percent;
  }

  /** Calls `send` when TCP repeats a packet that it has repeated so many times before. */
  retransmit(from: string, to: string, repetitions: number, send: () => void): void {
    const roundTripMs = this.drawLatencyMs(from, to) + this.drawLatencyMs(to, from);
    const waitMs = Math.min((retransmitMsMin + roundTripMs) * 2 ** repetitions, retransmitMsMax);
    this.delayedUntilMs = Math.max(this.delayedUntilMs, this.clock.monotonicMs() + waitMs);
    this.clock.after(waitMs, send);
  }

  nextId(): number {
    return ++this.#lastId;
  }

  addListener(listener: Listener): boolean {
    const key = `${listener.network.host}:${listener.port}`;
    if (this.#listeners.has(key)) return false;
    this.#listeners.set(key, listener);
    return true;
  }

  removeListener(listener: Listener): void {
    const key = `${listener.network.host}:${listener.port}`;
    if (this.#listeners.get(key) === listener) this.#listeners.delete(key);
  }

  /** Removes a host with its listeners and streams. Some peers are not notified. */
  removeHost(network: SimulatedPeerNetwork): void {
    for (const [key, listener] of this.#listeners) {
      if (listener.network === network) this.#listeners.delete(key);
    }
    for (const stream of this.#streams) {
      if (stream.belongsTo(network)) stream.cut();
    }
  }

  /**
   * A host has any number of names: `host1.a` is one of `host1`. Addresses of clients are not such
   * names.
   */
  connect(
    from: SimulatedPeerNetwork,
    address: DialTarget,
    timeoutMs: number,
    end: StreamEnd,
    repetitions = 0,
  ): void {
    const host = address.host.replace(/^(host\d+)\..*$/, '$1');
    const to = { host: this.#misdirected.get(host) ?? host, port: address.port };
    const isOpen = this.reaches(from.host, to.host) && this.reaches(to.host, from.host);
    const fate = this.obstacles?.onDial(from.host, to.host, to.port) ?? 'open';
    if (fate.startsWith('E')) return end.ended(fate);
    const isLost = this.drawLoss(from.host, to.host) || this.drawLoss(to.host, from.host);
    if (!isOpen || isLost || fate === 'lost') {
      const { backsOff, redialMs = timeoutMs } = this.options;
      const waitMs = Math.min(timeoutMs, backsOff ? firstSynMs * 2 ** repetitions : redialMs);
      this.clock.after(waitMs, () => {
        if (waitMs === timeoutMs || end.isOver) end.ended(dialTimedOut);
        else this.connect(from, address, timeoutMs - waitMs, end, repetitions + 1);
      });
      return;
    }
    this.clock.after(this.drawLatencyMs(from.host, to.host), () => {
      const listener = this.#listeners.get(`${to.host}:${to.port}`);
      if (listener === undefined) {
        this.clock.after(this.drawLatencyMs(to.host, from.host), () => {
          if (fate === 'proxied') from.notify(end, (events) => events.onPeerOpened(end.id));
          end.ended(fate === 'proxied' ? 'closed by the peer' : 'connection refused');
        });
        return;
      }
      const { claim } = address;
      if (claim === undefined || this.canProve(to.host, claim)) this.#open(end, listener);
      else end.ended(unprovedText);
    });
  }

  forget(stream: Stream): void {
    this.#streams = this.#streams.filter((other) => other !== stream);
  }

  #slowMs(from: string, to: string): number {
    return this.#slow.size === 0 ? 0 : (this.#slow.get(`${from}>${to}`) ?? 0);
  }

  #open(dialler: StreamEnd, listener: Listener): void {
    // A process that has ended meanwhile does not connect.
    if (dialler.isOver || dialler.network.isDown) return;
    dialler.peerHost = listener.network.host;
    const acceptor = listener.network.newEnd();
    const stream = new Stream(this, dialler, acceptor, listener.port);
    this.#streams.push(stream);
    const from = { host: dialler.network.host, port: 40_000 + (dialler.id % 20_000) };
    listener.network.accept(listener, acceptor, stream, from);
    const backMs = this.drawLatencyMs(listener.network.host, dialler.network.host);
    this.clock.after(backMs, () => dialler.connected(stream));
  }
}

/** One host's end of the network: the port that its process is given. */
export class SimulatedPeerNetwork implements PeerNetwork {
  readonly host: string;
  /**
   * Called before bytes are sent. Throwing from it crashes the process in the middle of an
   * operation.
   */
  beforeSend: () => void = () => {};
  /** Called with the size of all bytes that the process reads. */
  onRead: (bytes: number) => void = () => {};
  /** Called at the end of a turn, after all due events were delivered. */
  onTurnEnd: (() => void) | null = null;
  readonly #fabric: PeerFabric;
  readonly #clock: ProcessClock;
  readonly #ends = new Map<PeerStreamId, StreamEnd>();
  readonly #listeners = new Map<PeerListenerId, Listener>();
  #isDown = false;
  #isTurnOpen = false;
  #hasInput = false;
  #runWaiting: (() => void) | null = null;

  constructor(fabric: PeerFabric, host: string, clock: ProcessClock) {
    this.#fabric = fabric;
    this.#clock = clock;
    this.host = host;
  }

  /** Whether the process has stopped and receives no more events. */
  get isDown(): boolean {
    return this.#isDown;
  }

  /** Stops the process. */
  crash(): void {
    this.#isDown = true;
    this.#fabric.removeHost(this);
  }

  /** See `ReplicaHost.requestTurn`. As in the server, `run` follows `onTurnEnd`. */
  requestTurn(run: () => void): void {
    this.#runWaiting = run;
    this.#openTurn();
  }

  listen(address: NetworkAddress, events: PeerListenerEvents): PeerListenerId {
    const listener = { id: this.#fabric.nextId(), network: this, port: address.port, events };
    this.#listeners.set(listener.id, listener);
    this.#later(listener.id, () => {
      if (!this.#listeners.has(listener.id)) return;
      const error = this.#fabric.obstacles?.onListen(this.host, address.port) ?? null;
      if (error === null && this.#fabric.addListener(listener)) {
        events.onPeerListening(listener.id, address.port);
      } else events.onPeerListenFailed(listener.id, error ?? 'EADDRINUSE');
    });
    return listener.id;
  }

  stopListening(id: PeerListenerId): void {
    const listener = this.#listeners.get(id);
    if (listener !== undefined) this.#fabric.removeListener(listener);
    this.#listeners.delete(id);
  }

  dial(target: DialTarget, timeoutMs: number, events: PeerStreamEvents): PeerStreamId {
    const end = this.newEnd();
    end.events = events;
    end.hello = target.hello ?? null;
    this.#fabric.connect(this, target, timeoutMs, end);
    return end.id;
  }

  checkPeer(id: PeerStreamId, expected: ExpectedServer): string | null {
    const host = this.#ends.get(id)?.peerHost ?? '';
    return this.#fabric.canProve(host, expected) ? null : unprovedText;
  }

  send(id: PeerStreamId, bytes: Uint8Array, start: number, end: number): boolean {
    assert(end > start, 'nothing is sent', start, end);
    this.beforeSend();
    return this.#ends.get(id)?.send(this.#fabric.arena.copy(bytes, start, end)) ?? true;
  }

  unsentBytes(id: PeerStreamId): number {
    return this.#ends.get(id)?.unsentBytes ?? 0;
  }

  close(id: PeerStreamId): void {
    this.#ends.get(id)?.close();
  }

  destroy(id: PeerStreamId): void {
    this.#ends.get(id)?.destroy();
  }

  setReading(id: PeerStreamId, reading: boolean): void {
    this.#ends.get(id)?.setReading(reading);
  }

  newEnd(): StreamEnd {
    const end = new StreamEnd(this.#fabric.nextId(), this);
    this.#ends.set(end.id, end);
    return end;
  }

  /** The operating system has accepted a stream. The process is notified later. */
  accept(listener: Listener, end: StreamEnd, stream: Stream, from: NetworkAddress): void {
    const accept = this.#inTurn(() => {
      if (!this.#ends.has(end.id)) return;
      // Closing a port resets the streams that it has not accepted yet.
      if (!this.#listeners.has(listener.id)) return stream.cut();
      end.peerHost = from.host;
      end.events = listener.events.onPeerAccepted(listener.id, end.id, from);
      end.opened(stream);
    });
    this.#clock.onConnection(listener.id, accept);
  }

  /** Notifies the process in a separate event, if it still runs. */
  notify(
    end: StreamEnd,
    action: (events: PeerStreamEvents) => void,
    arrival: Arrival | null = null,
  ): void {
    this.#later(end.id, () => {
      if (!this.#ends.has(end.id) || end.events === null) return;
      const isRead = !end.isClosed;
      action(end.events);
      if (arrival !== null && isRead) this.#fabric.onArrived?.(arrival);
    });
  }

  forgetEnd(end: StreamEnd, reason: string): void {
    this.#later(end.id, () => {
      if (this.#ends.delete(end.id)) end.events?.onPeerClosed(end.id, reason);
    });
  }

  #later(socket: number, action: () => void): void {
    this.#clock.onInput(socket, this.#inTurn(action));
  }

  #inTurn(action: () => void): () => void {
    return () => {
      if (this.#isDown) return;
      this.#hasInput = this.onTurnEnd !== null;
      if (this.#hasInput) this.#openTurn();
      action();
    };
  }

  #openTurn(): void {
    if (this.#isTurnOpen) return;
    this.#isTurnOpen = true;
    this.#clock.atTurnEnd(() => {
      const [hasInput, runWaiting] = [this.#hasInput, this.#runWaiting];
      this.#isTurnOpen = false;
      this.#hasInput = false;
      this.#runWaiting = null;
      if (hasInput && !this.#isDown) this.onTurnEnd?.();
      if (!this.#isDown) runWaiting?.();
    });
  }
}

/** The retransmission timeouts of Linux. */
const retransmitMsMin = 200;
const retransmitMsMax = 120_000;
const firstSynMs = 1000;

const unprovedText = 'it has not proved its name';

interface Listener {
  readonly id: PeerListenerId;
  readonly network: SimulatedPeerNetwork;
  readonly port: number;
  readonly events: PeerListenerEvents;
}
