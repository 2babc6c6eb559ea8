import type { Id } from '@meerkat/protocol';
import type { AuthClient } from './auth-provider.ts';

/** Receives the results of authentication, for the log and the audit log. */
export interface SignInEvents {
  /** A connection has gained an identity. Show it only through `userName`. */
  onSignIn(client: SessionClient, id: Id, isSuperuser: boolean): void;
  /**
   * A connection has failed to gain an identity. `scheme` is null if the server has no such one.
   */
  onSignInFailed(client: SessionClient, scheme: string | null, reason: string): void;
  /** A connection is closed because of a limit, a missing identity or a malformed packet. */
  onRefused(client: SessionClient, reason: string): void;
}

/** A client with its session, which is null before the handshake. */
export interface SessionClient extends AuthClient {
  readonly session: { readonly idHi: number; readonly idLo: number } | null;
  /** Whether the client has yet to show a required identity. Default: false. */
  readonly mustSignIn?: boolean;
}

/** Discards the events. */
export const ignoredSignIns: SignInEvents = { onSignIn() {}, onSignInFailed() {}, onRefused() {} };
