import { FairQueue } from '../base/fair-queue.ts';
import type { Clock } from '../base/ports.ts';
import { Tally } from '../base/tally.ts';

/**
 * The new connections that wait until a member can start their handshakes. The server and the
 * simulator both run this class.
 *
 * **Addresses take turns, and a connection that has waited for `lateMs` goes behind all others.**
 * A client gives an attempt only a few seconds. If more clients arrive than the processor can
 * serve, the oldest one is about to leave, and strict order would waste each handshake. So the
 * *late* connections are served newest first. While there are any, the queue is *behind*: no
 * session expires (`ReturningCrowd`), and requests get only a ration (`RequestRation`).
 *
 * A connection whose client has left is dropped. That client is trying another member by now, and
 * a handshake here would take its session away from there.
 */
export class AdmissionQueue<Client extends WaitingClient> {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #host: AdmissionHost<Client>;
  readonly #fresh = new FairQueue<Client>();
  /** In the order in which they were found to be late, which is about that of their arrival. */
  #late: Client[] = [];
  readonly #lateByAddress = new Tally();
  /** Number of starts since the oldest connection was last offered a turn. */
  #startCount = 0;
  /** Number of handshakes that may still fail before requests need no ration any more. */
  #failuresLeft = 0;
  #requestUnits = 0;

  constructor(clock: Pick<Clock, 'monotonicMs'>, host: AdmissionHost<Client>) {
    this.#clock = clock;
    this.#host = host;
  }

  get size(): number {
    return this.#fresh.size + this.#late.length;
  }

  get isBehind(): boolean {
    return this.#late.length > 0;
  }

  countOf(address: string): number {
    return this.#fresh.countOf(address) + this.#lateByAddress.get(address);
  }

  /** The connection waits at least until the next call of `admit`. */
  add(client: Client): void {
    this.#fresh.add(client);
  }

  /** Starts handshakes while the host has room, for this time. A time of 0 allows one. */
  admit(durationMs: number): void {
    let nowMs = this.#clock.monotonicMs();
    const endMs = nowMs + durationMs;
    while (this.size > 0 && this.#host.hasRoom()) {
      const next = this.#takePatient() ?? this.#takeFresh(nowMs) ?? this.#takeLate('pop');
      if (next === undefined) return;
      if (!this.#host.dropIfGone(next)) this.#start(next);
      nowMs = this.#clock.monotonicMs();
      if (nowMs >= endMs) return;
    }
  }

  /** Removes and returns the oldest late connection, to make room for a new one. */
  takeOldest(): Client | undefined {
    return this.#takeLate('shift');
  }

  /** Removes and returns the connections that match. */
  remove(matches: (client: Client) => boolean): Client[] {
    const late = this.#late.filter(matches);
    this.#late = this.#late.filter((client) => !matches(client));
    for (const { address } of late) this.#lateByAddress.add(address, -1);
    const fresh = [...this.#fresh].filter(matches);
    for (const client of fresh) this.#fresh.remove(client);
    return [...late, ...fresh];
  }

  /** Notes that a client has completed its handshake. */
  onSuccess(): void {
    this.#failuresLeft = Math.min(this.#failuresLeft + startsPerSuccess, failuresMax);
  }

  /** See `Network.takeRequestUnits`. Peers whose handshakes fail cannot slow requests down. */
  takeRequestUnits(): number {
    const units = this.#requestUnits;
    this.#requestUnits = 0;
    return this.isBehind && this.#failuresLeft > 0 ? units : Number.POSITIVE_INFINITY;
  }

  #start(client: Client): void {
    this.#startCount += 1;
    this.#failuresLeft = Math.max(0, this.#failuresLeft - 1);
    this.#requestUnits += requestUnitsPerStart;
    this.#host.start(client);
  }

  /**
   * Gives the oldest connection a turn now and then, because a patient client would wait for ever.
   * If older clients have just left, that client is about to leave too, and gets none.
   */
  #takePatient(): Client | undefined {
    if (this.#startCount < startsPerPatient) return undefined;
    this.#startCount = 0;
    const late = this.#late;
    const count = late.length;
    while (late[0] !== undefined && this.#host.dropIfGone(late[0])) this.#takeLate('shift');
    return late.length === count ? this.#takeLate('shift') : undefined;
  }

  #takeFresh(nowMs: number): Client | undefined {
    for (let next = this.#fresh.take(); next !== undefined; next = this.#fresh.take()) {
      if (next.acceptedMs > nowMs - lateMs) return next;
      this.#late.push(next);
      this.#lateByAddress.add(next.address, 1);
    }
    return undefined;
  }

  #takeLate(end: 'shift' | 'pop'): Client | undefined {
    const client = this.#late[end]();
    if (client !== undefined) this.#lateByAddress.add(client.address, -1);
    return client;
  }
}

/** A connection that has been accepted. */
export interface WaitingClient {
  readonly address: string;
  /** Monotonic time, ms. */
  readonly acceptedMs: number;
}

/** Makes the handshakes. */
export interface AdmissionHost<Client> {
  /** Whether a further handshake would start soon. */
  hasRoom(): boolean;
  /** Closes the connection if its client has left, and returns whether it has. */
  dropIfGone(client: Client): boolean;
  start(client: Client): void;
}

/**
 * A client with the shortest usual session, of four seconds, gives each of three members 1.3 s.
 * After this wait, that leaves enough time for the handshake of a member with half a core.
 */
const lateMs = 500;

/** The oldest connection may be about to leave, so at most one in so many starts is wasted. */
const startsPerPatient = 4;

/**
 * The cost units of short requests, and as many of long ones, that each handshake earns. They take
 * about a third of the handshake's time.
 */
const requestUnitsPerStart = 48;

/** Requests are rationed while one of so many handshakes succeeds. */
const startsPerSuccess = 4;

/** A ration outlasts so many failures in a row: the handshakes that all threads have under way. */
const failuresMax = 64;
