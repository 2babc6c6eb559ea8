import { type SaslClientStep, SaslError } from '@meerkat/protocol';
import { GssContext, type KerberosLogin, type KerberosTarget } from './gss-context.ts';
import { noLayer, noLayerMessage } from './security-layer.ts';

/**
 * The client's side of one GSSAPI exchange (RFC 4752): sends a ticket, checks the server's proof,
 * and chooses no security layer.
 */
export class GssapiClient {
  readonly #context: GssContext;
  readonly #target: KerberosTarget;
  #phase: 'new' | 'establishing' | 'established' = 'new';

  /** @throws SaslError when Kerberos is not installed */
  constructor(login: KerberosLogin, target: KerberosTarget) {
    this.#context = new GssContext('client', login);
    this.#target = target;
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
    if (isEstablished) this.#phase = 'established';
    return { token, isComplete: false };
  }

  /** See `SaslMechanism`. */
  close(): void {
    this.#context.close();
  }

  async #requestTicket(): Promise<SaslClientStep> {
    const target = this.#target;
    this.#phase = 'establishing';
    try {
      const { token } = await this.#context.initiate(target, new Uint8Array(0));
      return { token, isComplete: false };
    } catch (error) {
      if (error instanceof SaslError) {
        const name = 'principal' in target ? target.principal : `${target.service}/${target.host}`;
        error.message = `there is no ticket for ${name}; check this name, and kinit or the keytab. ${error.message}`;
      }
      throw error;
    }
  }

  #choose(token: Uint8Array): SaslClientStep {
    const [layers = 0] = this.#context.unwrap(token);
    if ((layers & noLayer) === 0) throw new SaslError('the server requires a security layer');
    return { token: this.#context.wrap(noLayerMessage), isComplete: true };
  }
}
