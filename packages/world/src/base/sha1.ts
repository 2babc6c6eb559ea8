// The engine needs a digest at once, and browsers offer only an asynchronous function.
import { sha1 } from '@noble/hashes/legacy.js';

export { sha1 };

/** Returns the identity of `user:password` (`DigestAuthenticationProvider.generateDigest`). */
export function digestIdOf(credentials: string): string {
  const digest = sha1(new TextEncoder().encode(credentials));
  return `${credentials.split(':', 1)[0]}:${btoa(String.fromCharCode(...digest))}`;
}
