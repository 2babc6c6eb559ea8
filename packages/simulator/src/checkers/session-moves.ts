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

/** When a write is committed. The two cases in the middle are allowances. */
export type Lateness = 'in time' | 'write-after-handshake' | 'write-after-lost-move' | 'too late';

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
   * Judges a write of a connection that is committed now as `zxid`. The write is in time until a
   * later handshake is answered. It is too late if that connection has been served, or if it was
   * proposed after that answer, unless an election has lost the move.
   *
   * @param movedZxid the newest move of the session in the history; 0 for none
   */
  lateness({ askedMs }: AskingConnection, zxid: number, movedZxid: number): Lateness {
    const later = this.#arrived.filter((other) => other.askedMs > askedMs);
    const isTooLate = later.some((other) => {
      const hasNewLeader = epochOf(asZxid(zxid)) > epochOf(asZxid(other.askedZxid));
      const isMoveLost = hasNewLeader && movedZxid <= other.askedZxid;
      return other.isServed || (zxid > other.establishedZxid && !isMoveLost);
    });
    if (isTooLate) return 'too late';
    if (later.some((other) => zxid > other.establishedZxid)) return 'write-after-lost-move';
    const isAnswered = later.some((other) => Number.isFinite(other.establishedMs));
    return isAnswered ? 'write-after-handshake' : 'in time';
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
