import { assert, ErrorCode, JuteError } from '@meerkat/protocol';
import type { ClientConnection } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { AuthenticationHost } from './authentication-host.ts';
import type { Authenticator, SaslExchange, SaslResult } from './authenticator.ts';
import { signIn } from './sign-in.ts';

/**
 * Passes the tokens of SASL requests to the `Authenticator`, and answers them
 * (`ZooKeeperServer.processSasl`). A connection has one exchange. While a token is checked,
 * `ClientConnection.awaitsSasl` delays the requests behind it.
 */
export class SaslRequests {
  readonly #state: ReplicaState;
  readonly #host: AuthenticationHost;
  readonly #authenticator: Authenticator | null;
  /** Oldest first. */
  readonly #running = new Map<ClientConnection, RunningExchange>();

  constructor(state: ReplicaState, host: AuthenticationHost, authenticator: Authenticator | null) {
    this.#state = state;
    this.#host = host;
    this.#authenticator = authenticator;
  }

  /** Handles a SASL request. All earlier requests of the connection are answered. */
  handle(connection: ClientConnection, request: ClientRequest): void {
    const { xid } = request;
    const token = readToken(request);
    if (token === null)
      return this.#host.refuse(connection, 'sasl-packet', 'a SASL request has no token');
    if (this.#authenticator === null) {
      const detail =
        'the client uses SASL, but java.security.auth.login.config sets up none for clients';
      this.#host.notice('sasl-disabled', connection, detail);
      return this.#host.replies.saslToken(connection, xid, ErrorCode.ok, null);
    }
    if (!connection.hasStartedSasl) this.#start(connection, this.#authenticator);
    const running = this.#running.get(connection);
    if (running === undefined) return this.#fail(connection, xid, 'the exchange has ended');
    running.xid = xid;
    this.#host.onSaslToken(connection);
    running.exchange.step(token);
  }

  /** Closes the connections whose exchange takes too long. */
  closeOverdue(nowMs: number): void {
    const { signInTimeoutMs } = this.#state.limits;
    for (const [connection, { startedMs }] of this.#running) {
      if (nowMs - startedMs < signInTimeoutMs) return;
      this.#host.refuse(
        connection,
        'sasl-timeout',
        `the SASL exchange has not ended within ${signInTimeoutMs} ms`,
      );
    }
  }

  /** Whether a connection has begun an exchange that has not ended. */
  isRunning(connection: ClientConnection): boolean {
    return this.#running.has(connection);
  }

  /** Ends the exchange of a connection, if it has one. */
  forget(connection: ClientConnection): void {
    this.#running.get(connection)?.exchange.close();
    this.#running.delete(connection);
  }

  /** Ends all exchanges, so that no result arrives at a closed replica. */
  close(): void {
    for (const connection of this.#running.keys()) this.forget(connection);
  }

  #start(connection: ClientConnection, authenticator: Authenticator): void {
    connection.hasStartedSasl = true;
    const exchange = authenticator.start(connection, (result) =>
      this.#onResult(connection, result),
    );
    this.#running.set(connection, { exchange, xid: 0, startedMs: this.#host.clock.nowMs });
  }

  #onResult(connection: ClientConnection, result: SaslResult): void {
    const xid = this.#running.get(connection)?.xid;
    assert(xid !== undefined && connection.awaitsSasl, 'a result answers a token');
    this.#host.clock.refresh();
    if ('reason' in result) this.#fail(connection, xid, result.reason);
    else if (result.user === null || this.#complete(connection, xid, result.user)) {
      this.#host.replies.saslToken(connection, xid, ErrorCode.ok, result.token);
      if (result.user !== null) this.#host.ruleEnforcement.onSignedIn(connection);
    }
    this.#host.onSaslAnswered(connection);
  }

  /** Returns false when the identity is over a limit. */
  #complete(connection: ClientConnection, xid: number, id: string): boolean {
    this.forget(connection);
    const refusal = signIn(this.#state, connection, { scheme: 'sasl', id });
    if (refusal !== null) this.#reject(connection, xid, ErrorCode.authFailed, refusal);
    return refusal === null;
  }

  #fail(connection: ClientConnection, xid: number, reason: string): void {
    this.forget(connection);
    this.#state.signIns.onSignInFailed(connection, 'sasl', reason);
    const { requiredSchemes, isRequiredByOlderKey, allowSaslFailedClients } =
      this.#state.config.access;
    let error: ErrorCode = allowSaslFailedClients ? ErrorCode.ok : ErrorCode.authFailed;
    if (requiredSchemes.includes('sasl')) {
      error =
        isRequiredByOlderKey === true
          ? ErrorCode.authFailed
          : ErrorCode.sessionClosedRequireSaslAuth;
    }
    this.#reject(connection, xid, error, reason);
  }

  #reject(connection: ClientConnection, xid: number, error: ErrorCode, reason: string): void {
    this.#host.counters.authFailures++;
    this.#host.notice('sasl-failed', connection, reason);
    this.#host.replies.saslToken(connection, xid, error, null);
    if (error !== ErrorCode.ok) this.#host.close(connection);
  }
}

interface RunningExchange {
  readonly exchange: SaslExchange;
  readonly startedMs: number;
  /** The request with the newest token. */
  xid: number;
}

/** Returns a copy of the token; null when the request has none or is malformed. */
function readToken({ reader }: ClientRequest): Uint8Array | null {
  try {
    const token = reader.readBuffer();
    return token === null ? null : new Uint8Array(token);
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}
