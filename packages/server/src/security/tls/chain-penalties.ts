import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';

/**
 * Refuses addresses that send long certificate chains which are not valid.
 *
 * Node checks every signature of such a chain, and the peer chooses keys that make this slow. A
 * refusal must not depend on the load of the machine, so the work is estimated from the received
 * bytes. They add to a debt of the address, which runs off with time.
 */
export class ChainPenalties implements TimerListener {
  readonly #clock: Clock;
  readonly #onPenalty: (address: string, durationMs: number) => void;
  /** Bounded by the limits of the ports on their handshakes. */
  readonly #pending = new Set<WatchedHandshake>();
  /** The time at which the debt of an address ends, in the order of the last charge. */
  readonly #debtEndsMs = new Map<string, number>();
  #hasTimer = false;

  constructor(clock: Clock, onPenalty: (address: string, durationMs: number) => void) {
    this.#clock = clock;
    this.#onPenalty = onPenalty;
  }

  /** Whether no handshake with this address may start now. */
  refuses(address: string): boolean {
    return this.#penaltyMs(address) > 0;
  }

  /** Watches a handshake until `onCompleted` or `onFailed`. */
  watch(handshake: WatchedHandshake): void {
    this.#pending.add(handshake);
    this.#startTimer();
  }

  /** Charges for a handshake that has reached its end, if its chain is invalid. */
  onCompleted(handshake: WatchedHandshake): void {
    if (isCostly(handshake)) this.onFailed(handshake);
    else this.#pending.delete(handshake);
  }

  /** Charges for a handshake whatever its chain, which a closed socket does not have any more. */
  onFailed(handshake: WatchedHandshake): void {
    if (!this.#pending.delete(handshake)) return;
    const { address } = handshake;
    this.#charge(handshake);
    if (!this.refuses(address)) return;
    for (const other of this.#pending) {
      if (other.address !== address) continue;
      this.#pending.delete(other);
      this.#charge(other);
      other.drop();
    }
    this.#onPenalty(address, this.#penaltyMs(address));
  }

  /** Finds peers that stay silent after their chain, for which Node has no event. */
  onTimer(): void {
    this.#hasTimer = false;
    for (const handshake of this.#pending) {
      if (!isCostly(handshake)) continue;
      this.onFailed(handshake);
      if (this.refuses(handshake.address)) handshake.drop();
    }
    this.#startTimer();
  }

  #charge(handshake: WatchedHandshake): void {
    const { tlsFreeBytes, tlsDebtPerKilobyteMs, tlsDebtorsMax } = serverLimits;
    const debtMs = ((handshake.receivedBytes() - tlsFreeBytes) / 1024) * tlsDebtPerKilobyteMs;
    if (debtMs <= 0) return;
    const { address } = handshake;
    const startMs = Math.max(this.#clock.monotonicMs(), this.#debtEndsMs.get(address) ?? 0);
    this.#debtEndsMs.delete(address);
    this.#debtEndsMs.set(address, startMs + debtMs);
    const [oldest = address] = this.#debtEndsMs.keys();
    if (this.#debtEndsMs.size > tlsDebtorsMax) this.#debtEndsMs.delete(oldest);
  }

  #penaltyMs(address: string): number {
    const debtMs = (this.#debtEndsMs.get(address) ?? 0) - this.#clock.monotonicMs();
    return debtMs - serverLimits.tlsToleratedDebtMs;
  }

  #startTimer(): void {
    if (this.#hasTimer || this.#pending.size === 0) return;
    this.#hasTimer = true;
    this.#clock.startTimer(serverLimits.tlsChainCheckMs, this, 0);
  }
}

/** An accepted handshake in progress. */
export interface WatchedHandshake {
  /** The address of the peer. */
  readonly address: string;
  /** The bytes that OpenSSL has processed. */
  receivedBytes(): number;
  /** False while the chain is incomplete. */
  hasInvalidChain(): boolean;
  /** Closes the connection. */
  drop(): void;
}

function isCostly(handshake: WatchedHandshake): boolean {
  return handshake.receivedBytes() > serverLimits.tlsFreeBytes && handshake.hasInvalidChain();
}
