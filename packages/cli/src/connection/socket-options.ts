import type { ConnectionOptions } from 'node:tls';
import { secureContextOf, type TlsOptions } from '@meerkat/client';

/** Reads the stores for a socket of Node.js. @throws Error when they cannot be used */
export async function socketOptionsOf(tls: TlsOptions): Promise<ConnectionOptions> {
  return {
    secureContext: await secureContextOf(tls),
    ...(tls.hostnameVerification === false ? { checkServerIdentity: () => undefined } : {}),
  };
}
