import { createHmac, randomBytes } from 'node:crypto';
import type { PasswordSigner } from '@meerkat/engine';

/** Signs the ids of sessions with HMAC-SHA-256. All members of an ensemble need the same code. */
export const passwordSigner: PasswordSigner = {
  drawSecret: () => randomBytes(32).toString('hex'),
  sign: (secret, message) => createHmac('sha256', secret).update(message).digest(),
};
