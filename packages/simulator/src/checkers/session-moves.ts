/** A connection on which a client asks a member to accept its session. */
export interface AskingConnection {
  /** The stream id at the client's end. */
  readonly stream: number;
  readonly serverHost: string;
  /** When its client sent the connect request, ms. */
  readonly askedMs: number;
  /** When the client learned that the member accepted the session, ms; `Infinity` until then. */
  readonly establishedMs: number;
}

/**
 * Tracks the members that a client has asked to accept its session. A revalidation may reach the
 * leader late: the session then moves to that member, although another one has served the client
 * since.
 */
export class SessionMoves {
  readonly #arrived: AskingConnection[] = [];
  /**
   * Connect requests that may still be in flight, by stream. A later one may arrive first, at
   * another member, while this one's member is paused.
   */
  readonly #underWay = new Map<number, AskingConnection>();

  /** The client sends a connect request. */
  asked(connection: AskingConnection): void {
    this.#underWay.set(connection.stream, connection);
  }

  /** A packet that the client sent has arrived at a member that serves clients. */
  arrived(stream: number): void {
    const connection = this.#underWay.get(stream);
    if (connection === undefined) return;
    this.#underWay.delete(stream);
    this.#arrived.push(connection);
  }

  /** Whether a member has accepted the session on a later connection, as its client knows. */
  hasLeft({ askedMs }: AskingConnection): boolean {
    return this.#arrived.some((other) => other.askedMs > askedMs && other.establishedMs < Infinity);
  }

  /**
   * Whether the session may have moved away from a connection: another member was asked to take it,
   * and had not answered when the member of this connection was asked.
   */
  mayHaveMovedFrom({ serverHost, askedMs }: AskingConnection): boolean {
    return this.#arrived.some((other) => {
      return other.serverHost !== serverHost && other.establishedMs >= askedMs;
    });
  }
}
