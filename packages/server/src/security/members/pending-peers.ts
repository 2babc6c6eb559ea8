import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';
import { DeadlineQueue } from '../../listener/deadline-queue.ts';

/** An accepted connection whose peer is not authenticated yet. */
export interface PendingPeer {
  readonly address: string;
  /** Ends the authentication with this reason. */
  abort(reason: string): void;
  /** The time limit is over. */
  onDeadline(): void;
}

/**
 * Limits the number, the lifetime and the processor time of unauthenticated connections, in such a
 * way that others cannot keep a member out. A new connection is never refused: it replaces one of
 * the address that has the most. Known addresses of members come first.
 */
export class PendingPeers implements TimerListener {
  readonly #clock: Clock;
  readonly #deadlines: DeadlineQueue<PendingPeer>;
  /** Oldest first. */
  readonly #peers = new Set<PendingPeer>();
  /** The handshakes that wait for their start, oldest first. */
  readonly #waiting = new Map<PendingPeer, () => void>();
  /** Least recently used first. */
  readonly #knownAddresses = new Set<string>();
  #timer = 0;

  /** @param timeoutMs time limit for the whole authentication */
  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#deadlines = new DeadlineQueue(clock, timeoutMs, (peer) => peer.onDeadline());
  }

  /** Adds a connection, and aborts another one if there are too many. */
  add(peer: PendingPeer): void {
    if (this.#peers.size >= serverLimits.pendingPeersMax) {
      const rankOf = this.#ranking();
      const last = [...this.#peers].reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
      this.remove(last);
      last.abort('too many connections are not authenticated yet');
    }
    this.#peers.add(peer);
    this.#deadlines.add(peer);
  }

  /** Removes a connection after its success or failure. */
  remove(peer: PendingPeer): void {
    this.#peers.delete(peer);
    this.#waiting.delete(peer);
    this.#deadlines.remove(peer);
  }

  /**
   * Calls `start` when the handshake of this connection may begin. The rate is limited and not the
   * number in progress, because silent peers could hold all places.
   */
  schedule(peer: PendingPeer, start: () => void): void {
    this.#waiting.set(peer, start);
    if (this.#timer === 0) this.onTimer();
  }

  /** Whether a member was dialled or admitted at this address. */
  isKnown(address: string): boolean {
    return this.#knownAddresses.has(address);
  }

  /** Records that a member was dialled or admitted at this address. */
  addKnown(address: string): void {
    const known = this.#knownAddresses;
    known.delete(address);
    known.add(address);
    const [oldest = ''] = known;
    if (known.size > serverLimits.knownPeerAddressesMax) known.delete(oldest);
  }

  /** Starts the next handshake. */
  onTimer(): void {
    this.#timer = 0;
    if (this.#waiting.size === 0) return;
    const rankOf = this.#ranking();
    const [peer, start] = [...this.#waiting].reduce((a, b) =>
      rankOf(b[0]) < rankOf(a[0]) ? b : a,
    );
    this.#waiting.delete(peer);
    this.#timer = this.#clock.startTimer(serverLimits.peerHandshakeIntervalMs, this, 0);
    start();
  }

  /** Aborts all connections. */
  close(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#deadlines.clear();
    for (const peer of this.#peers) peer.abort('the server stops');
  }

  /** Returns the rank of each connection. The lowest is started first and aborted last. */
  #ranking(): (peer: PendingPeer) => number {
    const counts = new Map<string, number>();
    for (const { address } of this.#peers) counts.set(address, (counts.get(address) ?? 0) + 1);
    return ({ address }) => {
      const count = counts.get(address) ?? 0;
      const isPreferred =
        this.#knownAddresses.has(address) && count <= serverLimits.preferredPeersMax;
      return isPreferred ? 0 : count;
    };
  }
}
