import type { SaslServerStep } from '@meerkat/protocol';
import type { AuthClient } from '../access/auth-provider.ts';

/** The port to the SASL mechanisms, which need files, random numbers and other threads. */
export interface Authenticator {
  /**
   * Starts the exchange of a connection.
   *
   * @param onResult called once for each token, in a later event, and never after `close`
   */
  start(client: AuthClient, onResult: (result: SaslResult) => void): SaslExchange;
}

/** The server's side of one exchange. */
export interface SaslExchange {
  /** Checks a token, and owns its bytes. Not called again before the result. */
  step(token: Uint8Array): void;
  /** Called once for every exchange: after its last result, or earlier if the connection ends. */
  close(): void;
}

/** The answer to a token, where `user` is the id for the scheme `sasl`; or why it is refused. */
export type SaslResult = SaslServerStep | { readonly reason: string };
