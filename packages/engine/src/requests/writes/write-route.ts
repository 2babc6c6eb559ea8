import { type Id, type JuteReader, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { Session } from '../../sessions/session.ts';
import type { PendingTransactions } from './pending-transactions.ts';

/** A write request. */
export interface WriteRequest {
  connection: ClientConnection | null;
  sessionHi: number;
  sessionLo: number;
  authIds: readonly Id[];
  xid: number;
  type: OpCode;
  receivedMs: number;
  /** Size of the request if it counts as large, else 0. */
  largeBytes: number;
  /** The learner that has forwarded the request; null when its client is connected here. */
  owner: object | null;
}

/** Returns an empty request, to be filled and reused. */
export function newWriteRequest(): WriteRequest {
  return {
    connection: null,
    sessionHi: 0,
    sessionLo: 0,
    authIds: [],
    xid: 0,
    type: OpCode.error,
    receivedMs: 0,
    largeBytes: 0,
    owner: null,
  };
}

/**
 * The route of writes. A leader or standalone server prepares them itself (`WritePipeline`), a
 * learner forwards them to its leader (`ForwardedWrites`).
 */
export interface WriteRoute {
  /** Requests whose transactions are not applied yet, in transaction order. */
  readonly pending: PendingTransactions;
  /** Their total size, bytes. */
  readonly pendingBytes: number;
  /** Total size of the large requests among them, bytes (`largeRequestThreshold`). */
  readonly largeBytes: number;
  /** Whether this replica decides which sessions live. If not, `revalidate` asks the leader. */
  readonly ownsSessions: boolean;
  /** Whether only reads are served, because there is no leader. */
  readonly isReadOnly: boolean;
  /** Whether `prepare` handles syncs as well. */
  readonly preparesSyncs: boolean;
  /**
   * Accepts a write.
   *
   * @param reader positioned at the record, which is that of `proposedType`
   * @param wallMs time of the transaction, ms since 1970
   * @returns its sequence number among the pending transactions
   * @throws JuteError when the request does not decode; nothing has changed then
   */
  prepare(request: WriteRequest, reader: JuteReader, wallMs: number): number;
  /**
   * Finds out whether the session of a client that reconnects still lives. The answer arrives in
   * `ReplySink.revalidated`, after all earlier transactions. `onMoveConfirmed` may precede it.
   * A session is called expired only after its closeSession is committed.
   * A member that loses its leader does not answer.
   */
  revalidate(connection: ClientConnection, sessionHi: number, sessionLo: number): void;
  /**
   * Calls back when a quorum has confirmed the leader since this call, and this member has applied
   * what was committed at this call. A member that loses its leader may never call back.
   */
  confirmReads(onConfirmed: () => void): void;
  /** Asks the leader to close a session on behalf of this member. Only a learner has it. */
  forwardClose?(session: Session, xid: number): void;
}
