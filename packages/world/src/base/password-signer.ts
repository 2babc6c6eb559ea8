import type { PasswordSigner } from '@meerkat/engine';
import { sha1 } from './sha1.ts';

/** Signs the passwords of simulated sessions. Its only secret is `secret`, so that runs repeat. */
export function simulatedSigner(secret: string): PasswordSigner {
  return {
    drawSecret: () => secret,
    sign: (key, message) => sha1(Uint8Array.of(...new TextEncoder().encode(key), ...message)),
  };
}
