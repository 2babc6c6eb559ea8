import { serverLimits } from '../../base/limits.ts';

/** Finds the addresses from which SASL has failed too often within the last second. */
export class RecentFailures {
  /**
   * The times of each address's newest failures, ms. The address that failed last is at the end.
   */
  readonly #times = new Map<string, number[]>();

  add(address: string, nowMs: number): void {
    const times = [...(this.#times.get(address) ?? []), nowMs];
    this.#times.delete(address);
    this.#times.set(address, times.slice(-serverLimits.saslFailuresMax));
    if (this.#times.size <= serverLimits.saslAddressesMax) return;
    const [oldest = ''] = this.#times.keys();
    this.#times.delete(oldest);
  }

  /** Whether answers to this address have to be delayed. */
  isOverLimit(address: string, nowMs: number): boolean {
    const firstMs = this.#times.get(address)?.at(-serverLimits.saslFailuresMax);
    return firstMs !== undefined && nowMs - firstMs <= serverLimits.saslDelayMs;
  }
}
