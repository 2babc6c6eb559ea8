import { utf8 } from '../jute/utf8.ts';
import {
  computeProofs,
  type DigestService,
  fromBinary,
  isSameProof,
  parseDirectives,
  quote,
  toBinary,
} from './digest-md5.ts';
import { type SaslClientStep, SaslError } from './steps.ts';

/** A user for SASL DIGEST-MD5, which Java's client reads from the JAAS section `Client`. */
export interface DigestCredential {
  readonly username: string;
  readonly password: string;
}

/**
 * The client's side of one DIGEST-MD5 exchange (RFC 2831), compatible with Java: an empty token,
 * the server's challenge, the response, and the server's proof that it knows the password.
 */
export class DigestMd5Client {
  readonly #uri: string;
  readonly #credential: DigestCredential;
  readonly #cnonce: string;
  #hasStarted = false;
  #expectedProof: string | null = null;

  /** @param cnonce random ASCII text, used for this exchange only */
  constructor(service: DigestService, credential: DigestCredential, cnonce: string) {
    this.#uri = service.uri;
    this.#credential = credential;
    this.#cnonce = cnonce;
  }

  /**
   * Handles a token of the server. The first call starts the exchange, and ignores its token.
   *
   * @throws SaslError when the server does not support SASL or this mechanism, or does not know the
   * password
   */
  step(token: Uint8Array): SaslClientStep {
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      return { token: new Uint8Array(0), isComplete: false };
    }
    const directives = parseDirectives(token);
    if (this.#expectedProof === null)
      return { token: this.#respond(directives), isComplete: false };
    if (!isSameProof(this.#expectedProof, directives.get('rspauth') ?? '')) {
      throw new SaslError('the server does not know the password');
    }
    return { token: null, isComplete: true };
  }

  #respond(challenge: ReadonlyMap<string, string>): Uint8Array {
    if (challenge.size === 0) {
      throw new SaslError('the server sent no challenge: it is not configured for SASL');
    }
    const nonce = challenge.get('nonce');
    const qops = (challenge.get('qop') ?? 'auth').split(/[ ,]+/);
    if (
      nonce === undefined ||
      challenge.get('algorithm') !== 'md5-sess' ||
      !qops.includes('auth')
    ) {
      throw new SaslError(
        'the server does not offer DIGEST-MD5 with algorithm md5-sess and qop auth',
      );
    }
    const realm = challenge.get('realm') ?? '';
    const { username, password } = this.#credential;
    const uri = this.#uri;
    const cnonce = this.#cnonce;
    const { response, rspauth } = computeProofs({ username, password, realm, uri, nonce, cnonce });
    this.#expectedProof = rspauth;
    const user =
      challenge.get('charset') === 'utf-8'
        ? `charset=utf-8,username=${quote(toBinary(utf8(username)))}`
        : `username=${quote(username)}`;
    return fromBinary(
      `${user},realm=${quote(realm)},nonce=${quote(nonce)},nc=00000001,cnonce=${quote(cnonce)},` +
        `digest-uri=${quote(uri)},maxbuf=65536,response=${response},qop=auth`,
    );
  }
}
