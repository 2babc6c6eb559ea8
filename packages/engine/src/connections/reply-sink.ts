import type { ErrorCode, JuteWriter, OpCode } from '@meerkat/protocol';
import type { Session } from '../sessions/session.ts';
import type { ClientConnection } from './client-connection.ts';

/** Answers clients when transactions are applied. */
export interface ReplySink {
  /**
   * @param connection the open connection to answer
   * @param type operation code of the request
   * @param error result of the transaction
   * @param body body of the reply, valid during the call; empty unless `error` is ok
   */
  onWriteApplied(
    connection: ClientConnection,
    xid: number,
    type: OpCode,
    error: ErrorCode,
    body: JuteWriter,
    receivedMs: number,
  ): void;
  /**
   * A session ends, or moves to another member. Its connection here, if there is one, has to be
   * closed.
   */
  onSessionEnding(sessionHi: number, sessionLo: number): void;
  /**
   * A leader with a quorum has moved a session to this connection. The answer to
   * `WriteRoute.revalidate` still waits for a commit.
   */
  onMoveConfirmed(connection: ClientConnection, session: Session | undefined): void;
  /** The answer to `WriteRoute.revalidate`: the session, or null when it has ended. */
  revalidated(connection: ClientConnection, session: Session | null): void;
}
