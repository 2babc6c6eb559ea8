import type { DigestAuthConfig } from '../base/replica-config.ts';
import type { Scheme } from './scheme.ts';

/**
 * The scheme digest (`DigestAuthenticationProvider.java`). The credentials `user:password` prove
 * the id `user:<base64 of their hash>`. A wrong password is no error: it proves another id.
 */
export function digestScheme({ superDigest }: DigestAuthConfig, hash: DigestHash): Scheme {
  return {
    isProved: true,
    superusers: superDigest === null ? [] : [superDigest.reveal()],
    authenticate(credentials) {
      if (credentials === null) return { reason: 'it has no credentials' };
      const colon = credentials.indexOf(0x3a);
      const user = lenient.decode(colon === -1 ? credentials : credentials.subarray(0, colon));
      return [`${user}:${base64(hash(credentials))}`];
    },
    // Two parts for Java's `String.split`, which drops empty parts at the end.
    isValid: (aclId) => /^[^:]*:[^:]+:*$/.test(aclId),
  };
}

/**
 * The hash function of the digest scheme (`DigestAuthenticationProvider.digestAlg`). The server
 * provides it, because the engine has no cryptography.
 */
export type DigestHash = (bytes: Uint8Array) => Uint8Array;

/** Replaces malformed bytes by U+FFFD, like Java's `new String(bytes)`. */
const lenient = new TextDecoder('utf-8');

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

function base64(bytes: Uint8Array): string {
  let text = '';
  for (let i = 0; i < bytes.length; i += 3) {
    const [a = 0, b = 0, c = 0] = bytes.subarray(i, i + 3);
    const bits = (a << 16) | (b << 8) | c;
    const left = bytes.length - i;
    text += alphabet.charAt(bits >> 18) + alphabet.charAt((bits >> 12) & 63);
    text += left > 1 ? alphabet.charAt((bits >> 6) & 63) : '=';
    text += left > 2 ? alphabet.charAt(bits & 63) : '=';
  }
  return text;
}
