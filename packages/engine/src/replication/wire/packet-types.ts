/**
 * All packets between a leader and its learners. A follower that serves observers counts as their
 * leader. The numbers below 100 are the constants of `Leader.java`. The others are not in
 * ZooKeeper, and go only to a member that has announced that it understands them.
 *
 * ```
 * learner                                leader
 * FOLLOWERINFO or OBSERVERINFO  ──────>
 *                               <──────  LEADERINFO
 * ACKEPOCH                      ──────>
 * [CONFIRMEPOCH]                <─────>  [CONFIRMEPOCH]
 *                               <──────  [CLAIM], DIFF or TRUNC or SNAP, the history, NEWLEADER
 * ACK                           ──────>
 *                               <──────  UPTODATE
 * ACK, REQUEST, ...             <─────>  PROPOSAL, COMMIT, ...
 * ```
 *
 * A learner that renews a lease opens a second stream to the same port:
 *
 * ```
 * [LEASEHELLO]                  ──────>
 *                               <──────  [LEASEROUND]
 * [LEASECROWD]                  ──────>
 * [LEASEREPORT]                 ──────>
 *                               <──────  [LEASEGRANT]
 * ```
 *
 * Data in brackets is an addition of Meerkat, behind the bytes that ZooKeeper reads. A packet
 * without data is written by `writeBarePacket`. The others have their writer and reader in the file
 * that is named above them.
 */

/** From a learner to its leader. Received by `LearnerHandler`. */
const toLeader = {
  // sync-packets.ts
  /** Zxid: start of the accepted epoch. Data: id, protocol, config version, [schemes, claim]. */
  followerInfo: 11,
  /** The same from an observer. */
  observerInfo: 16,
  /** Accepts the epoch. Zxid: the learner's last. Data: its current epoch or -1, [digest]. */
  ackEpoch: 18,
  /** Answers the leader's question, with its zxid. No data. */
  confirmEpoch: 104,

  // broadcast-packets.ts
  /** Zxid: a durable proposal; the start of the epoch for NEWLEADER and UPTODATE. No data. */
  ack: 3,

  // forwarded-request.ts
  /** A client's write or sync, with its auth ids. Zxid: -1. Data: session, xid, opcode, record. */
  request: 1,

  // session-packets.ts
  /** Answers a PING, with its zxid. Data: id and timeout of each session that was active. */
  ping: 5,
  /** The learner has received or stored more. Zxid: 0. No data. */
  progress: 103,
  /** Zxid: 1 if an observer of this follower needs public passwords, else 0. No data. */
  publicPasswords: 110,
  /** Asks whether a session lives, and moves it here. Zxid: -1. Data: its id and timeout. */
  revalidate: 6,
} as const;

/** From a leader to a learner. Received by `Learner`. */
const toLearner = {
  // sync-packets.ts
  /** Proposes the epoch. Zxid: its start. Data: protocol. */
  leaderInfo: 17,
  /** Asks whether the learner still holds the epoch. Zxid: the number of an arrival. No data. */
  confirmEpoch: 104,
  /** Identifies the history. Zxid: 0. Data: claim; before a sync also the config of NEWLEADER. */
  claim: 101,
  /** The learner keeps its history. Zxid: the leader's last commit. Data: empty. */
  diff: 13,
  /** The learner cuts its history after the zxid. Data: [digest there]. */
  trunc: 14,
  /** A snapshot of the zxid follows (`snapshot-stream.ts`). Data: [last shared zxid]. */
  snap: 15,
  /** The history is complete. Zxid: start of the epoch. Data: config. */
  newLeader: 10,
  /** A quorum has the history, so the learner may serve. Zxid: -1. No data. */
  upToDate: 12,

  // broadcast-packets.ts
  /** To followers, and in a history. Zxid and data: a transaction. */
  proposal: 2,
  /** Commits one proposal. Zxid: the oldest one that has had no COMMIT yet. No data. */
  commit: 4,
  /** The proposals up to the zxid are committed once this follower has logged them. No data. */
  earlyCommit: 109,
  /** PROPOSAL and COMMIT in one, to observers. */
  inform: 8,
  /** The COMMIT of a reconfiguration. Data: id of the next leader. */
  commitAndActivate: 9,
  /** The INFORM of a reconfiguration. Data: id of the next leader, transaction. */
  informAndActivate: 19,
  /** The learner has to follow a successor. Zxid: 0. Data: its id. */
  handover: 102,

  // forwarded-request.ts
  /** Answers the oldest sync: all earlier proposals are committed. Zxid: 0. No data. */
  sync: 7,

  // session-packets.ts
  /** Zxid: the leader's last. Data: [for how long reports of sessions are overdue]. */
  ping: 5,
  /**
   * Answers a REVALIDATE. Zxid: -1. Data: session, whether it lives, [whether it has moved,
   * [whether this is only a confirmation]].
   */
  revalidate: 6,
} as const;

/** On the second stream. Written and received by `LeaseStream`. */
const ofLeases = {
  /** The first packet of a learner. Zxid: the key in its master's claim. No data. */
  leaseHello: 105,
  /**
   * Asks for a report. Zxid: the start of the round, ms. Data: the leader's shortest session
   * timeout (int), a boolean that is false, and `LeaseRound.leaderTimeoutMs` (int).
   */
  leaseRound: 106,
  /** Answers a round, with its zxid. Data: origin, time, id and timeout of each active session. */
  leaseReport: 107,
  /** Zxid: the start of a lease, ms. Data: origin. */
  leaseGrant: 108,
  /** Precedes a report if clients wait for the learner (`ReturningCrowd`). Zxid: 0. No data. */
  leaseCrowd: 111,
} as const;

export type TypeToLeader = (typeof toLeader)[keyof typeof toLeader];
export type TypeToLearner = (typeof toLearner)[keyof typeof toLearner];

export const PacketType: typeof toLeader & typeof toLearner & typeof ofLeases = {
  ...toLeader,
  ...toLearner,
  ...ofLeases,
};
export type PacketType = (typeof PacketType)[keyof typeof PacketType];
