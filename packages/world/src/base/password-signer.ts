import type { PasswordSigner } from '@meerkat/engine';
import { sha1 } from './sha1.ts';

/** Signs the passwords of simulated sessions. Its secrets follow from `name`, so runs repeat. */
export function simulatedSigner(name: string): PasswordSigner {
  let count = 0;
  return {
    drawSecret: () => `${name}#${++count}`,
    sign: (key, message) => sha1(Uint8Array.of(...new TextEncoder().encode(key), ...message)),
  };
}
