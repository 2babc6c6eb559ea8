import { ErrorCode, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { AuthenticationHost } from './authentication-host.ts';

/**
 * Closes connections that send a request without an identity of a required scheme
 * (`AuthenticationHelper.java`), or stay without one for too long. The session is left to expire:
 * its client may have signed in before, and may do so again.
 */
export class RequiredIdentity {
  readonly #schemes: readonly string[];
  readonly #timeoutMs: number;
  readonly #host: AuthenticationHost;
  /** The connections with `mustSignIn`, oldest first. */
  readonly #unchecked = new Set<ClientConnection>();

  constructor({ config, limits }: ReplicaState, host: AuthenticationHost) {
    this.#schemes = config.access.requiredSchemes;
    this.#timeoutMs = limits.signInTimeoutMs;
    this.#host = host;
  }

  /** Starts the time limit of a new connection. */
  add(connection: ClientConnection): void {
    if (this.#schemes.length === 0) return;
    connection.mustSignIn = true;
    this.#unchecked.add(connection);
  }

  /** Returns whether a request may run. If not, answers it and closes the connection. */
  admits(connection: ClientConnection, { type, xid }: ClientRequest): boolean {
    if (this.hasSignedIn(connection) || type === OpCode.auth) return true;
    this.#host.replies.header(connection, xid, 0, ErrorCode.sessionClosedRequireSaslAuth);
    this.#refuse(connection, 'before its first request');
    return false;
  }

  /** Closes the connections that have not signed in within the time limit. */
  closeOverdue(nowMs: number): void {
    for (const connection of this.#unchecked) {
      if (nowMs - connection.openedMs < this.#timeoutMs) return;
      if (!this.hasSignedIn(connection)) this.#refuse(connection, `within ${this.#timeoutMs} ms`);
    }
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#unchecked.delete(connection);
  }

  /** Identities are never removed, so a connection that has passed needs no further checks. */
  hasSignedIn(connection: ClientConnection): boolean {
    if (!connection.mustSignIn) return true;
    if (!connection.authIds.some(({ scheme }) => this.#schemes.includes(scheme))) return false;
    connection.mustSignIn = false;
    this.#unchecked.delete(connection);
    return true;
  }

  #refuse(connection: ClientConnection, when: string): void {
    const detail = `the client has not signed in with ${this.#schemes.join(' or ')} ${when}`;
    this.#host.refuse(connection, 'auth-required', detail);
  }
}
