import type { ErrorCode } from '@meerkat/protocol';
import type { TurnClock } from '../base/turn-clock.ts';
import type { ClientConnection } from '../connections/client-connection.ts';

/** Services of `ClientIntake` that `SaslRequests` and `RequiredIdentity` use. */
export interface AuthenticationHost {
  readonly clock: TurnClock;
  readonly counters: { authFailures: number };
  readonly replies: {
    header(connection: ClientConnection, xid: number, zxid: number, error: ErrorCode): void;
    saslToken(
      connection: ClientConnection,
      xid: number,
      error: ErrorCode,
      token: Uint8Array | null,
    ): void;
  };
  notice(kind: string, connection: ClientConnection, detail: string): void;
  refuse(connection: ClientConnection, kind: string, detail: string): void;
  close(connection: ClientConnection): void;
  /** Applies the rules for a new identity, which may close the connection. */
  readonly ruleEnforcement: { onSignedIn(connection: ClientConnection): void };
  /** Delays the requests behind a token. */
  onSaslToken(connection: ClientConnection): void;
  /** Runs the requests that waited for the answer to a token, and ends the turn. */
  onSaslAnswered(connection: ClientConnection): void;
}
