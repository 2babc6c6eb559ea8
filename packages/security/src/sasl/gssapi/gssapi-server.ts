import { SaslError, type SaslServerStep } from '@meerkat/protocol';
import { GssContext, type KerberosLogin } from './gss-context.ts';
import { noLayer, noLayerMessage } from './security-layer.ts';

/**
 * The server's side of one GSSAPI exchange (RFC 4752): accepts the ticket, proves its own identity
 * if the client asks for that, offers no security layer, and checks the client's choice.
 */
export class GssapiServer {
  readonly #context: GssContext;
  #expected: 'ticket' | 'acknowledgement' | 'choice' | 'nothing' = 'ticket';

  /** @throws SaslError when Kerberos is not installed */
  constructor(login: KerberosLogin) {
    this.#context = new GssContext('server', login);
  }

  /** See `SaslMechanism`. */
  async step(token: Uint8Array): Promise<SaslServerStep> {
    const expected = this.#expected;
    this.#expected = 'nothing';
    switch (expected) {
      case 'ticket':
        return await this.#accept(token);
      case 'acknowledgement':
        return this.#offer();
      case 'choice':
        return this.#checkChoice(token);
      case 'nothing':
        throw new SaslError('the exchange has ended');
    }
  }

  /** See `SaslMechanism`. */
  close(): void {
    this.#context.close();
  }

  async #accept(ticket: Uint8Array): Promise<SaslServerStep> {
    if (ticket.length === 0) {
      throw new SaslError('the client sent no Kerberos ticket; it probably uses DIGEST-MD5');
    }
    const { token, isEstablished } = await this.#context.accept(ticket);
    // Kerberos needs one token. So only clients with a ticket can keep a context open.
    if (!isEstablished) throw new SaslError('the token is not a Kerberos ticket');
    if (token.length === 0) return this.#offer();
    this.#expected = 'acknowledgement';
    return { token, user: null };
  }

  #offer(): SaslServerStep {
    this.#expected = 'choice';
    return { token: this.#context.wrap(noLayerMessage), user: null };
  }

  #checkChoice(token: Uint8Array): SaslServerStep {
    const choice = this.#context.unwrap(token);
    const user = this.#context.peer;
    if (user.startsWith('WELLKNOWN/ANONYMOUS@')) throw new SaslError('the ticket is anonymous');
    if (choice.length < noLayerMessage.length || choice[0] !== noLayer) {
      throw new SaslError(`${user} chose a security layer that was not offered`);
    }
    const authorisationId = choice.subarray(noLayerMessage.length).toString();
    if (authorisationId !== '' && authorisationId !== user) {
      throw new SaslError(`${user} sent an authorisation id that differs from its principal`);
    }
    return { token: null, user };
  }
}
