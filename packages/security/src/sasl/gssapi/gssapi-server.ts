import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { SaslError, type SaslServerStep } from '@meerkat/protocol';
import { type CredentialStore, GssContext, type KerberosLogin } from './gss-context.ts';
import { KeyVersionError } from './gss-library.ts';
import { defaultRealm } from './kerberos-setup.ts';
import { noLayer, noLayerMessage } from './security-layer.ts';

/**
 * The server's side of one GSSAPI exchange (RFC 4752): accepts the ticket, proves its own identity
 * if the client asks for that, offers no security layer, and checks the client's choice.
 */
export class GssapiServer {
  readonly #principal: string;
  readonly #store: CredentialStore;
  #context: GssContext;
  #isClosed = false;
  #expected: 'ticket' | 'acknowledgement' | 'choice' | 'nothing' = 'ticket';

  /**
   * @param dataDir takes the replay cache if the usual folder is read-only
   * @throws SaslError when Kerberos is not installed
   */
  constructor({ principal = '*', keytab }: KerberosLogin, dataDir?: string) {
    this.#principal = principal;
    this.#store = { keytab, rcache: replayCacheIn(dataDir) };
    this.#context = new GssContext('server', principal, () => this.#store);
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
    this.#isClosed = true;
    this.#context.close();
  }

  async #accept(ticket: Uint8Array): Promise<SaslServerStep> {
    if (ticket.length === 0) {
      throw new SaslError('the client sent no Kerberos ticket; it probably uses DIGEST-MD5');
    }
    const { token, isEstablished } = await this.#open(ticket);
    // Kerberos needs one token. So only clients with a ticket can keep a context open.
    if (!isEstablished) throw new SaslError('the token is not a Kerberos ticket');
    if (token.length === 0) return this.#offer();
    this.#expected = 'acknowledgement';
    return { token, user: null };
  }

  /**
   * A keytab that was made from a password often has the right key under another version number.
   * Java accepts that. The library does so only if it chooses the principal, which is checked here.
   */
  async #open(ticket: Uint8Array): ReturnType<GssContext['accept']> {
    const principal = this.#principal;
    try {
      return await this.#context.accept(ticket);
    } catch (error) {
      if (!(error instanceof KeyVersionError) || principal === '*' || this.#isClosed) throw error;
      const service = /^([^/@]+)\//.exec(principal)?.[1];
      this.#context.close();
      this.#context = new GssContext('server', service ? { service } : '*', () => this.#store);
      const step = await this.#context.accept(ticket);
      const expected = principal.includes('@') ? principal : `${principal}@${defaultRealm()}`;
      if (step.isEstablished && this.#context.acceptor === expected) return step;
      throw error;
    }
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

/** Returns the name of a replay cache; undefined if the library can write its usual one. */
function replayCacheIn(dataDir: string | undefined): string | undefined {
  const { KRB5RCACHENAME, KRB5RCACHETYPE, KRB5RCACHEDIR, TMPDIR } = process.env;
  if (dataDir === undefined || KRB5RCACHENAME || KRB5RCACHETYPE) return undefined;
  try {
    accessSync(KRB5RCACHEDIR ?? TMPDIR ?? '/var/tmp', constants.W_OK);
    return undefined;
  } catch {
    return `file2:${join(dataDir, 'kerberos-replay-cache')}`;
  }
}
