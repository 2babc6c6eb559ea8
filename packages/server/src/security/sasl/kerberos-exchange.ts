import { mapPrincipal, type PrincipalMapping, type SaslServerStep } from '@meerkat/protocol';
import type { SaslMechanism, Slots } from '@meerkat/sasl';

/** A GSSAPI exchange with a client: waits for a slot, and turns the principal into an id. */
export class KerberosExchange implements SaslMechanism<SaslServerStep> {
  readonly #mechanism: SaslMechanism<SaslServerStep>;
  readonly #mapping: PrincipalMapping;
  readonly #closed = new AbortController();
  readonly #admitted: Promise<void>;

  constructor(mechanism: SaslMechanism<SaslServerStep>, mapping: PrincipalMapping, slots: Slots) {
    this.#mechanism = mechanism;
    this.#mapping = mapping;
    const { signal } = this.#closed;
    this.#admitted = slots.acquire(signal);
    const release = (): void =>
      void this.#admitted.then(
        () => slots.release(),
        () => {},
      );
    signal.addEventListener('abort', release);
  }

  async step(received: Uint8Array): Promise<SaslServerStep> {
    await this.#admitted;
    this.#closed.signal.throwIfAborted();
    const { token, user } = await this.#mechanism.step(received);
    return { token, user: user === null ? null : mapPrincipal(user, this.#mapping) };
  }

  close(): void {
    this.#closed.abort();
    this.#mechanism.close();
  }
}
