import { type SaslClientStep, SaslError } from '@meerkat/protocol';
import {
  type CredentialStore,
  GssContext,
  type KerberosLogin,
  type KerberosTarget,
} from './gss-context.ts';
import { KdcUnreachableError } from './gss-library.ts';
import { withRealmOfHost } from './kerberos-setup.ts';
import { KeytabTicket } from './keytab-ticket.ts';
import { noLayer, noLayerMessage } from './security-layer.ts';

/**
 * The client's side of one GSSAPI exchange (RFC 4752): sends a ticket, checks the server's proof,
 * and chooses no security layer.
 */
export class GssapiClient {
  readonly #context: GssContext;
  readonly #target: KerberosTarget;
  /** Null without a keytab: the tickets of `kinit` are its user's. */
  readonly #ticket: KeytabTicket | null;
  /** The store of the ticket that was sent, until the server has proved that it could open it. */
  #unproved: CredentialStore | null = null;
  #store: CredentialStore;
  #phase: 'new' | 'establishing' | 'established' = 'new';

  /** @throws SaslError when Kerberos is not installed */
  constructor({ principal, keytab, ticketCache }: KerberosLogin, target: KerberosTarget) {
    this.#context = new GssContext('client', principal, () => this.#store);
    this.#target =
      'principal' in target ? { principal: withRealmOfHost(target.principal) } : target;
    this.#ticket =
      keytab === undefined ? null : KeytabTicket.of({ principal, keytab }, this.#target);
    this.#store = { ccache: ticketCache };
  }

  /** See `SaslMechanism`. */
  async step(received: Uint8Array): Promise<SaslClientStep> {
    if (this.#phase === 'new') return await this.#requestTicket();
    if (received.length === 0) {
      throw new SaslError(
        'the server sent no token: it is not configured for SASL, or has not accepted the ticket',
      );
    }
    if (this.#phase === 'established') return this.#choose(received);
    const { token, isEstablished } = await this.#context.initiate(this.#target, received);
    if (isEstablished) [this.#phase, this.#unproved] = ['established', null];
    return { token, isComplete: false };
  }

  /** See `SaslMechanism`. */
  close(): void {
    if (this.#unproved !== null) this.#ticket?.onFailed(this.#unproved);
    this.#unproved = null;
    this.#context.close();
  }

  async #requestTicket(): Promise<SaslClientStep> {
    const target = this.#target;
    this.#phase = 'establishing';
    try {
      await this.#ticket?.prepare();
      this.#store = this.#ticket?.store ?? this.#store;
      const { token } = await this.#context.initiate(target, new Uint8Array(0));
      this.#unproved = this.#store;
      return { token, isComplete: false };
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      const name = 'principal' in target ? target.principal : `${target.service}/${target.host}`;
      // A new error, because all exchanges that have waited for the same ticket get this one.
      const Kind = error instanceof KdcUnreachableError ? KdcUnreachableError : SaslError;
      throw new Kind(
        `there is no ticket for ${name}; check this name, and kinit or the keytab. ${error.message}`,
      );
    }
  }

  #choose(token: Uint8Array): SaslClientStep {
    const [layers = 0] = this.#context.unwrap(token);
    if ((layers & noLayer) === 0) throw new SaslError('the server requires a security layer');
    return { token: this.#context.wrap(noLayerMessage), isComplete: true };
  }
}
