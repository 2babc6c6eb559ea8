import type { Id } from '@meerkat/protocol';
import type { Session } from './session.ts';

/**
 * Receives the events in the life of sessions, so that their end can be explained. It is never
 * called for ordinary requests, and must not change the replica.
 */
export interface SessionObserver {
  /** A connection to this replica has taken the session, or has gained an identity. */
  onClient(session: Session, client: ObservedClient): void;
  /**
   * The session's connection to this replica has ended.
   * @param reason why the replica has refused the client; null if it has not
   */
  onDisconnected(session: Session, by: ClosingSide, reason: string | null): void;
  /** This replica has found the session expired, and closes it. */
  onExpired(session: Session): void;
  /**
   * The end of the session is committed. Its ephemeral znodes and its connection still exist. Not
   * called when the log is replayed.
   *
   * @param xid of the closeSession: the client's, or one of `CloseXid`
   * @param transaction null for a local session
   */
  onEnding(session: Session, xid: number, transaction: ClosingTransaction | null): void;
}

/** The header of a closeSession. */
export interface ClosingTransaction {
  readonly zxid: number;
  /** Time on the leader, ms since 1970. */
  readonly timeMs: number;
}

/** The other end of a session's connection. */
export interface ObservedClient {
  readonly address: string;
  readonly port: number;
  readonly authIds: readonly Id[];
  /** True if the connection has created the session, and not resumed it. */
  readonly hasCreatedSession?: boolean;
}

/**
 * The side that has closed a connection. `client` includes the network. An error code would prove
 * no more: a process that exits, or a proxy, can cause both a reset and an ordinary close.
 */
export type ClosingSide = 'client' | 'member';

/**
 * The cxid of a closeSession that no client has sent. ZooKeeper uses 0 for all of them. No client
 * library uses the second value, so it tells every member that the session has not expired.
 */
export const CloseXid = { expired: 0, operator: -64 } as const;
