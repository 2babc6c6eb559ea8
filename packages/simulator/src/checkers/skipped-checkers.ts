/** The checkers that a script can leave out, each with the reason why it cannot apply. */
export interface SkippedCheckers {
  /** All members serve one history, in which each epoch has one leader and no commit is lost. */
  readonly history?: string;
  /** A committed transaction is on the disks of a quorum. */
  readonly durability?: string;
  /** Only a voter leads, and new `server.N` lines are known to a quorum of the old ones. */
  readonly voters?: string;
  /** Votes and acknowledgements are durable, and no file of a replaced history is left. */
  readonly promises?: string;
  /** A learner with the history of its leader gets no snapshot. */
  readonly snapshots?: string;
  /** A member trusts a disk that has lost nothing. */
  readonly trust?: string;
  /** Members accept each other's packets. */
  readonly links?: string;
  /** A member that is cut off stops serving. */
  readonly isolation?: string;
  /** A member that reaches a quorum serves. */
  readonly service?: string;
}
