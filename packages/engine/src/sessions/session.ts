/** The last report of a member with a lease, as its leader knows it. */
export interface SessionReporter {
  /** By the member's clock, ms. */
  readonly sentMs: number;
  /** By the leader's clock, ms. */
  readonly receivedMs: number;
}

/** A session as this replica knows it. */
export class Session {
  readonly idHi: number;
  readonly idLo: number;
  /** The negotiated timeout, ms. Part of the createSession transaction and of snapshots. */
  timeoutMs: number;
  /** The timeout of its last known connection, ms. A reconnect negotiates it again. */
  connectionTimeoutMs: number;
  /** Whether its closeSession is pending. Further requests are refused. */
  closing = false;
  /** Whether its createSession is applied. Only then is it part of snapshots. */
  committed = false;
  /**
   * Whether only this replica knows it. Transactions and other members ignore it
   * (`LocalSessionTracker.java`).
   */
  isLocal = false;
  /** The state in which it has begun; null if that is before the snapshot, or not applied yet. */
  startZxid: number | null = null;
  /** Sequence number of its newest transaction in the log; 0 for none. */
  newestPendingSequence = 0;
  /** The zxid of its newest create of an ephemeral znode that this replica has prepared, or 0. */
  newestEphemeralZxid = 0;
  /** Whether it was active since the last report to the leader. Used by learners only. */
  wasTouched = false;
  /**
   * Where its client is connected, as the leader knows it: the leader itself or a learner; null
   * when unknown.
   */
  owner: object | null = null;
  /** The member that has last reported it for a lease, and the `sentMs` of that report. */
  reporter: SessionReporter | null = null;
  reportedMs = 0;
  /** The previous reporter. After a move, the report of the old member may arrive last. */
  formerReporter: SessionReporter | null = null;
  formerReportedMs = 0;
  /** Whether the history has a move of it that is later than its connection to this replica. */
  hasMoved = false;
  /** The address that created it; null unless that happened at this replica. */
  creator: string | null = null;
  /**
   * When its client was last heard, here or in a learner's report, monotonic ms; NaN if not since
   * this replica began to serve. For explanations, and for the limit of a crowd's grace.
   */
  heardMs: number = Number.NaN;
  /** Its expiry bucket, monotonic ms; 0 for none. */
  bucketMs = 0;

  constructor(idHi: number, idLo: number, timeoutMs: number) {
    this.idHi = idHi;
    this.idLo = idLo;
    this.timeoutMs = timeoutMs;
    this.connectionTimeoutMs = timeoutMs;
  }
}

/** The cxid of the transaction with SESSIONMOVED that logs a move. No client library uses it. */
export const moveXid = -65;
