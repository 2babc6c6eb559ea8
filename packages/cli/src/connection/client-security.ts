import type { ConnectOptions } from '@meerkat/client';
import { parseStartOptions } from '../shell/start-options.ts';
import type { ConnectionOptions } from './connection-options.ts';

/**
 * Returns the client's options for TLS and SASL, from the same places as the shell, and the
 * credential in `MEERKAT_AUTH`. That is no option, because other users can see the command line.
 */
export function connectOptionsOf({ clientConfiguration }: ConnectionOptions): ConnectOptions {
  const args =
    clientConfiguration === undefined ? [] : ['-client-configuration', clientConfiguration];
  const { client } = parseStartOptions(args, process.env);
  if (!process.env.MEERKAT_AUTH) return client;
  const [, scheme, auth] = /^(\S+) (.+)$/s.exec(process.env.MEERKAT_AUTH) ?? [];
  if (scheme === undefined || auth === undefined) {
    throw new Error("Cannot sign in: MEERKAT_AUTH has no scheme, expected 'digest user:password'.");
  }
  return { ...client, auth: [{ scheme, auth }] };
}
