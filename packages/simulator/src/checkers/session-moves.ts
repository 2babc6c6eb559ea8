import { asZxid, epochOf } from '@meerkat/protocol';

/** A connection on which a client asks a member to accept its session. */
export interface AskingConnection {
  /** The stream id at the client's end. */
  readonly stream: number;
  readonly serverHost: string;
  /** When its client sent the connect request, ms. */
  readonly askedMs: number;
  /** When the client learned that the member accepted the session, ms; `Infinity` until then. */
  readonly establishedMs: number;
  /** The newest proposal of any leader at `askedMs`. */
  readonly askedZxid: number;
  /** The same at `establishedMs`; `Infinity` until then. */
  readonly establishedZxid: number;
  /** Whether its client has had an event or a reply, other than to a ping or a sign-in. */
  readonly isServed: boolean;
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

  /**
   * Whether a write of a connection comes too late, if it is committed now as `zxid`. It does if a
   * later connection has been served. It also does if it was proposed after the answer to a later
   * handshake, unless an election has lost that move.
   *
   * @param movedZxid the newest move of the session in the history; 0 for none
   */
  isLate({ askedMs }: AskingConnection, zxid: number, movedZxid: number): boolean {
    return this.#arrived.some((other) => {
      if (other.askedMs <= askedMs) return false;
      const hasNewLeader = epochOf(asZxid(zxid)) > epochOf(asZxid(other.askedZxid));
      const isMoveLost = hasNewLeader && movedZxid <= other.askedZxid;
      return other.isServed || (zxid > other.establishedZxid && !isMoveLost);
    });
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
