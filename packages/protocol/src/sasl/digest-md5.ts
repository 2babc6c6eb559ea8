/**
 * The parts of DIGEST-MD5 (RFC 2831) that both sides use. Tokens mix encodings, so they are handled
 * as binary strings, with one character for each byte.
 */
import { utf8 } from '../jute/utf8.ts';
import { md5, toHex } from './md5.ts';
import { SaslError } from './steps.ts';

/** The service for which a proof is valid. */
export interface DigestService {
  readonly realm: string;
  readonly uri: string;
}

/** The service on the client port of every ZooKeeper server (`ZooKeeperSaslServer.java`). */
export const clientPortService: DigestService = {
  realm: 'zk-sasl-md5',
  uri: 'zookeeper/zk-sasl-md5',
};

/** The inputs of the proofs. User name and password are text, the others binary strings. */
interface ProofInputs extends DigestService {
  readonly username: string;
  readonly password: string;
  readonly nonce: string;
  readonly cnonce: string;
  readonly authzid?: string | undefined;
}

/** Computes the proofs of the client (`response`) and of the server (`rspauth`). */
export function computeProofs(inputs: ProofInputs): { response: string; rspauth: string } {
  const { username, password, realm, uri, nonce, cnonce, authzid } = inputs;
  const secret = toBinary(md5(fromBinary(`${hashed(username)}:${realm}:${hashed(password)}`)));
  const key = hash(`${secret}:${nonce}:${cnonce}${authzid === undefined ? '' : `:${authzid}`}`);
  const proof = (action: string): string =>
    hash(`${key}:${nonce}:00000001:${cnonce}:auth:${hash(`${action}:${uri}`)}`);
  return { response: proof('AUTHENTICATE'), rspauth: proof('') };
}

/** Compares proofs in a time that does not depend on where they differ. */
export function isSameProof(expected: string, received: string): boolean {
  let difference = expected.length ^ received.length;
  for (let i = 0; i < expected.length; i++) {
    difference |= expected.charCodeAt(i) ^ received.charCodeAt(i);
  }
  return difference === 0;
}

/**
 * Parses a token: `name=value,name="quoted \" value"`. Names become lower case. A server may offer
 * several realms, of which the first is returned.
 *
 * @throws SaslError when the token is too long or malformed, or repeats another directive
 */
export function parseDirectives(token: Uint8Array): ReadonlyMap<string, string> {
  if (token.length > tokenBytesMax) {
    throw new SaslError(`the DIGEST-MD5 token is longer than ${tokenBytesMax} bytes`);
  }
  const text = toBinary(token);
  const directives = new Map<string, string>();
  const directive = /\s*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^,"\s]+))\s*(?:,|$)/suy;
  while (directive.lastIndex < text.length) {
    const match = directive.exec(text);
    if (match === null) throw new SaslError('the token is not one of DIGEST-MD5');
    const [, written = '', inQuotes, bare = ''] = match;
    const name = written.toLowerCase();
    if (!directives.has(name)) directives.set(name, inQuotes?.replace(/\\(.)/gsu, '$1') ?? bare);
    else if (name !== 'realm') throw new SaslError('the DIGEST-MD5 token repeats a directive');
  }
  return directives;
}

/** Writes the value of a directive. */
export function quote(value: string): string {
  return `"${value.replace(/["\\]/gu, '\\$&')}"`;
}

/** The bytes of a binary string. */
export function fromBinary(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** Bytes as a binary string. */
export function toBinary(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}

/** Text that fits into Latin-1 is hashed as Latin-1, even if the charset is UTF-8. */
function hashed(text: string): string {
  return /[\u0100-\u{10ffff}]/u.test(text) ? toBinary(utf8(text)) : text;
}

function hash(binary: string): string {
  return toHex(md5(fromBinary(binary)));
}

/** The limit of RFC 2831 for the longest token, the response. */
const tokenBytesMax = 4096;
