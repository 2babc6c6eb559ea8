/** The state of a member, as in notifications (`QuorumPeer.ServerState`). */
export const PeerState = { looking: 0, following: 1, leading: 2, observing: 3 } as const;
export type PeerState = (typeof PeerState)[keyof typeof PeerState];

/**
 * Java's `Long.MIN_VALUE`: leader, zxid and epoch in the vote of a member that names no candidate.
 */
export const noCandidate: number = -(2 ** 63);

/** A possible leader and its history. */
export interface Candidate {
  /** The server id; `noCandidate` for none. */
  readonly leader: number;
  /** The last zxid in its log; -1 without a database. */
  readonly zxid: number;
  /** The candidate's current epoch: the last one whose history it has stored. */
  readonly peerEpoch: number;
}

/** The vote of a member (`Vote.java`). */
export interface Vote extends Candidate {
  /** The round of the vote. */
  readonly electionEpoch: number;
  /** The state of the voter. */
  readonly state: PeerState;
  /** The version of the notification with the vote; 0 when it does not matter. */
  readonly version: number;
}

/**
 * Whether `a` is a better leader than `b`: larger epoch, then larger zxid, then larger id
 * (`FastLeaderElection.totalOrderPredicate`). A member without weight is never better.
 */
export function isBetter(a: Candidate, b: Candidate, weightOfA: number): boolean {
  if (weightOfA === 0) return false;
  if (a.peerEpoch !== b.peerEpoch) return a.peerEpoch > b.peerEpoch;
  if (a.zxid !== b.zxid) return a.zxid > b.zxid;
  return a.leader > b.leader;
}

/**
 * Whether two votes are for the same candidate (`Vote.equals`). If one of the voters is looking,
 * all fields count. Otherwise only leader and epoch do, because zxid and round may differ between
 * members of one ensemble [ZOOKEEPER-1805]; and only the leader if a voter is too old to send its
 * epoch [ZOOKEEPER-1732].
 */
export function isSameVote(a: Vote, b: Vote): boolean {
  if (a.leader !== b.leader) return false;
  if (a.state === PeerState.looking || b.state === PeerState.looking) {
    return a.zxid === b.zxid && a.electionEpoch === b.electionEpoch && a.peerEpoch === b.peerEpoch;
  }
  if (a.version > 0 !== b.version > 0) return true;
  return a.peerEpoch === b.peerEpoch;
}
