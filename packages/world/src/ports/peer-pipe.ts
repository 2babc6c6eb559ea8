import type { PeerStreamId, Random } from '@meerkat/engine';
import type { Bottleneck, WaitingSender } from './bottleneck.ts';
import type { Obstacles, PeerFabricOptions } from './fabric-options.ts';
import type { ManualClock } from './manual-clock.ts';

/** One direction of a stream. Owns its bytes in flight, in order. */
export class Pipe implements WaitingSender {
  readonly #fabric: PipeFabric;
  readonly #from: PipeEnd;
  readonly #to: PipeEnd;
  readonly #port: number;
  readonly #isFromDialler: boolean;
  readonly #openedMs: number;
  /** The writes that wait for a bottleneck. */
  #backlog: { item: Uint8Array | 'end'; readonly sentMs: number }[] = [];
  #items: (Uint8Array | 'end')[] = [];
  /** For each item, the message that it completes; null for the first part of a message. */
  #arrivals: (Arrival | null)[] = [];
  /** For each item, when it was sent. */
  readonly #sentMs: number[] = [];
  /** How many of the items have arrived and wait only to be taken. */
  #arrived = 0;
  #lastArrivalMs = 0;
  #bytes = 0;
  /** How many items are due, and wait because the first of them was lost. */
  #due = 0;
  #isCut = false;

  constructor(
    fabric: PipeFabric,
    from: PipeEnd,
    to: PipeEnd,
    port: number,
    isFromDialler: boolean,
  ) {
    this.#fabric = fabric;
    this.#from = from;
    this.#to = to;
    this.#port = port;
    this.#isFromDialler = isFromDialler;
    this.#openedMs = fabric.clock.monotonicMs();
  }

  /** Bytes in flight. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Its hosts and port, and when the latest bytes arrive unless it is blocked. */
  get route(): Route {
    const [from, to] = [this.#from.network.host, this.#to.network.host];
    return {
      from,
      to,
      port: this.#port,
      isFromDialler: this.#isFromDialler,
      arrivesMs: this.#lastArrivalMs,
    };
  }

  push(item: Uint8Array | 'end'): void {
    if (this.#isCut) return;
    if (item !== 'end') this.#bytes += item.length;
    const bottleneck = this.#fabric.bottleneckOf(this.#from.network.host, this.#to.network.host);
    if (bottleneck !== undefined || this.isWaiting) {
      this.#backlog.push({ item, sentMs: this.#fabric.clock.monotonicMs() });
      return bottleneck?.add(this);
    }
    // A chunk may be split at any byte. Its parts would pass an obstacle that it does not.
    const maySplit = item !== 'end' && item.length > 1 && this.#fabric.obstacles === null;
    if (maySplit && this.#fabric.random.below(4) === 0) {
      const at = 1 + this.#fabric.random.below(item.length - 1);
      this.#launch(item.subarray(0, at), false);
      this.#launch(item.subarray(at), true);
    } else {
      this.#launch(item, true);
    }
  }

  get isWaiting(): boolean {
    return this.#backlog.length > 0;
  }

  /** See `WaitingSender`. A receiver that has closed the stream resets it. */
  sendSegment(bytesMax: number, delayOf: (bytes: number) => number): void {
    if (this.#to.isOver) this.#backlog = [];
    let leftBytes = bytesMax;
    for (let first = this.#backlog[0]; first && leftBytes > 0; first = this.#backlog[0]) {
      const { item, sentMs } = first;
      const isWhole = item === 'end' || item.length <= leftBytes;
      const part = isWhole ? item : item.subarray(0, leftBytes);
      if (isWhole) this.#backlog.shift();
      else first.item = item.subarray(leftBytes);
      const bytes = part === 'end' ? 0 : part.length;
      leftBytes -= bytes;
      this.#launch(part, isWhole, sentMs, delayOf(bytes));
    }
  }

  /** Delivers the arrived bytes unless the direction is blocked. */
  deliver(): void {
    while (this.#arrived > 0 && this.#isFree()) {
      this.#arrived -= 1;
      const item = this.#items.shift();
      const arrival = this.#arrivals.shift() ?? null;
      const sentMs = this.#sentMs.shift() ?? 0;
      if (item === undefined) return;
      if (item !== 'end') {
        this.#bytes -= item.length;
        this.#fabric.onDelivered?.(this.route, sentMs);
      }
      if (item === 'end') this.#to.ended('closed by the peer');
      else this.#to.received(item, arrival);
      this.#from.drained();
    }
  }

  cut(): void {
    if (!this.#passes('end')) return;
    const kept = this.#isFree() ? this.#survivorCount() : 0;
    this.#isCut = true;
    this.#backlog = [];
    const torn = kept > 0 ? this.#items[kept] : undefined;
    this.#items = this.#items.slice(0, kept);
    this.#arrivals = this.#arrivals.slice(0, kept);
    if (torn !== undefined && torn !== 'end' && torn.length > 1) {
      this.#items.push(torn.subarray(0, 1 + this.#fabric.random.below(torn.length - 1)));
    }
    this.#arrived = this.#items.length;
    this.#bytes = 0;
    for (const item of this.#items) if (item !== 'end') this.#bytes += item.length;
    this.deliver();
    this.#fabric.clock.after(
      this.#fabric.options.resetMs ?? this.#fabric.random.below(1000),
      () => {
        this.#to.ended('reset by the peer');
      },
    );
  }

  /** How many items of a broken stream are delivered: with `resetMs`, none that is due later. */
  #survivorCount(): number {
    const { clock, random, options } = this.#fabric;
    if (options.resetMs === undefined) return random.below(this.#items.length + 1);
    return this.#lastArrivalMs <= clock.monotonicMs() + options.resetMs ? this.#items.length : 0;
  }

  #launch(
    item: Uint8Array | 'end',
    isWhole: boolean,
    sentMs: number = this.#fabric.clock.monotonicMs(),
    delayMs = 0,
  ): void {
    const nowMs = this.#fabric.clock.monotonicMs();
    const { host: from } = this.#from.network;
    const latencyMs = this.#fabric.drawLatencyMs(from, this.#to.network.host);
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + delayMs + latencyMs);
    this.#items.push(item);
    this.#sentMs.push(sentMs);
    const to = this.#to.network.host;
    const stream = this.#from.id;
    this.#arrivals.push(isWhole ? { stream, from, to, port: this.#port, sentMs } : null);
    this.#fabric.clock.after(this.#lastArrivalMs - nowMs, () => {
      this.#due += 1;
      if (this.#due === 1) this.#arrive(0);
    });
  }

  /** Lets the due items arrive, unless their packet is lost. They then wait for its repetition. */
  #arrive(repetitions: number): void {
    if (this.#isCut) return;
    const [from, to] = [this.#from.network.host, this.#to.network.host];
    if (!this.#to.isOver && this.#fabric.drawLoss(from, to))
      return this.#fabric.retransmit(from, to, repetitions, () => this.#arrive(repetitions + 1));
    this.#arrived += this.#due;
    this.#due = 0;
    this.deliver();
  }

  #isFree(): boolean {
    const isBlocked = !this.#fabric.reaches(this.#from.network.host, this.#to.network.host);
    return this.#isCut || (!isBlocked && this.#to.isListening && this.#passes(this.#items[0]));
  }

  #passes(item: Uint8Array | 'end' = 'end'): boolean {
    const [from, to] = [this.#from.network.host, this.#to.network.host];
    const bytes = item === 'end' ? 0 : item.length;
    return this.#fabric.obstacles?.passes(from, to, this.#port, bytes, this.#openedMs) ?? true;
  }
}

/** A message that has arrived at its receiver. */
export interface Arrival {
  /** The sender's end of the stream. */
  readonly stream: PeerStreamId;
  readonly from: string;
  readonly to: string;
  /** The listening port of the stream, at either end. */
  readonly port: number;
  readonly sentMs: number;
}

/** The way of bytes in flight. */
export interface Route extends Pick<Arrival, 'from' | 'to' | 'port'> {
  readonly isFromDialler: boolean;
  readonly arrivesMs: number;
}

/** The network that a pipe belongs to. */
export interface PipeFabric {
  readonly clock: ManualClock;
  readonly random: Random;
  readonly options: PeerFabricOptions;
  readonly obstacles: Obstacles | null;
  readonly onDelivered: ((route: Route, sentMs: number) => void) | null;
  drawLatencyMs(sender: string, receiver: string): number;
  drawLoss(from: string, to: string): boolean;
  retransmit(from: string, to: string, repetitions: number, send: () => void): void;
  reaches(from: string, to: string): boolean;
  bottleneckOf(from: string, to: string): Bottleneck | undefined;
}

/** The sender or the receiver of a pipe. */
interface PipeEnd {
  readonly id: PeerStreamId;
  readonly network: { readonly host: string };
  readonly isListening: boolean;
  readonly isOver: boolean;
  received(bytes: Uint8Array, arrival: Arrival | null): void;
  drained(): void;
  ended(reason: string): void;
}
