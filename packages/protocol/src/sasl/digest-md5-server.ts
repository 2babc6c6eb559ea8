import type { Secret } from '../base/secret.ts';
import { decodeUtf8, utf8 } from '../jute/utf8.ts';
import {
  computeProofs,
  type DigestService,
  fromBinary,
  isSameProof,
  parseDirectives,
  quote,
  toBinary,
} from './digest-md5.ts';
import { SaslError, type SaslServerStep } from './steps.ts';

/**
 * The server's side of one DIGEST-MD5 exchange (RFC 2831), with the tokens of Java's server. It
 * checks one response, and shares no state with other exchanges (ZOOKEEPER-4839).
 */
export class DigestMd5Server {
  readonly #service: DigestService;
  readonly #users: ReadonlyMap<string, Secret>;
  readonly #nonce: string;
  #tokenCount = 0;

  /**
   * @param users the password of each user
   * @param nonce unpredictable ASCII text, used for this exchange only
   */
  constructor(service: DigestService, users: ReadonlyMap<string, Secret>, nonce: string) {
    this.#service = service;
    this.#users = users;
    this.#nonce = nonce;
  }

  /**
   * Handles a token of the client. The content of the first one is ignored.
   *
   * @throws SaslError when the client is refused
   */
  step(token: Uint8Array): SaslServerStep {
    this.#tokenCount++;
    if (this.#tokenCount > 2) throw new SaslError('the exchange has ended');
    if (this.#tokenCount === 2) return this.#verify(parseDirectives(token));
    const challenge = `realm=${quote(this.#service.realm)},nonce=${quote(this.#nonce)},charset=utf-8,algorithm=md5-sess`;
    return { token: fromBinary(challenge), user: null };
  }

  #verify(directives: ReadonlyMap<string, string>): SaslServerStep {
    const { realm, uri } = this.#service;
    const nonce = this.#nonce;
    const read = (name: string): string => {
      const value = directives.get(name) ?? (name === 'qop' ? 'auth' : '');
      if (value === '') throw new SaslError(`the response has no ${name}`);
      return value;
    };
    const expected = { realm, nonce, nc: '00000001', qop: 'auth', 'digest-uri': uri };
    for (const [name, value] of Object.entries(expected)) {
      if (read(name) !== value) throw new SaslError(`the ${name} of the response is not ${value}`);
    }
    const sent = read('username');
    const isUtf8 = directives.get('charset') === 'utf-8';
    const username = isUtf8 ? decodeUtf8(fromBinary(sent), 0, sent.length) : sent;
    const secret = this.#users.get(username);
    // An unknown user causes the same work, so that the time does not tell which users exist.
    const password = secret?.reveal() ?? '';
    const authzid = directives.get('authzid');
    const cnonce = read('cnonce');
    const proofs = computeProofs({ username, password, realm, uri, nonce, cnonce, authzid });
    const isProved = isSameProof(proofs.response, read('response'));
    // An unknown name is not reported: it may be a password in the wrong field.
    if (secret === undefined) throw new SaslError('the user is unknown');
    if (!isProved) throw new SaslError(`the password of ${username} is wrong`);
    if (authzid !== undefined && authzid !== toBinary(utf8(username)))
      throw new SaslError(`${username} sent an authorisation id that differs from its name`);
    return { token: fromBinary(`rspauth=${proofs.rspauth}`), user: username };
  }
}
