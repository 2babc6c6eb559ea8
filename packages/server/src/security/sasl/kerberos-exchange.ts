import { mapPrincipal, type PrincipalMapping, type SaslServerStep } from '@meerkat/protocol';
import type { SaslMechanism, Slots } from '@meerkat/security/sasl';

/** A GSSAPI exchange with a client: waits for a slot, and turns the principal into an id. */
export class KerberosExchange implements SaslMechanism<SaslServerStep> {
  readonly #mechanism: SaslMechanism<SaslServerStep>;
  readonly #mapping: PrincipalMapping;
  readonly #slots: Slots;
  readonly #closed = new AbortController();
  readonly #admitted: Promise<void>;

  constructor(mechanism: SaslMechanism<SaslServerStep>, mapping: PrincipalMapping, slots: Slots) {
    this.#mechanism = mechanism;
    this.#mapping = mapping;
    this.#slots = slots;
    this.#admitted = slots.acquire(this.#closed.signal);
  }

  async step(received: Uint8Array): Promise<SaslServerStep> {
    await this.#admitted;
    this.#closed.signal.throwIfAborted();
    const { token, user } = await this.#mechanism.step(received);
    return { token, user: user === null ? null : mapPrincipal(user, this.#mapping) };
  }

  close(): void {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    // An exchange that was still waiting has no slot to release.
    this.#admitted.then(
      () => this.#slots.release(),
      () => {},
    );
    this.#mechanism.close();
  }
}
