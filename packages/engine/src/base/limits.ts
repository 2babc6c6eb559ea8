import { defaultThresholds, type Thresholds } from './thresholds.ts';

/**
 * The limits of a replica, with their units, defaults and configuration keys. A limit without a key
 * does not exist in ZooKeeper. Every queue and buffer has a limit.
 */
export interface Limits extends Thresholds, Partial<TreeCapacity> {
  /**
   * Size of a client's frame, bytes. `jute.maxbuffer`. A longer one closes the connection
   * (`NIOServerCnxn.readLength`).
   */
  readonly frameBytesMax: number;
  /**
   * Added to `frameBytesMax` for a new transaction and for a packet to another member, bytes.
   * `jute.maxbuffer.extrasize`.
   */
  readonly extraBytesMax: number;
  /**
   * Number of unanswered requests above which reading from clients pauses.
   * `globalOutstandingLimit`.
   */
  readonly outstandingRequestsMax: number;
  /** Size of the answer to a read, bytes. `maxResponseBytes`. Not in ZooKeeper. */
  readonly responseBytesMax: number;
  /** Number of reads in a multiRead; 0 for no limit. `multiRead.maxOps`. */
  readonly multiReadOperationsMax: number;
  /**
   * Size of the data and names in the answer to a multiRead, bytes; 0 for no limit.
   * `multiRead.maxResponseBytes`.
   */
  readonly multiReadBytesMax: number;
  /**
   * Size of a frame of a client that has asked for Keeper's features, bytes, unless `frameBytesMax`
   * is larger. Above `frameBytesMax`, only a multiRead succeeds. Not in ZooKeeper.
   */
  readonly keeperFrameBytesMax: number;
  /**
   * Memory for Keeper's multiReads and lists of all connections, with their answers, bytes. It
   * replaces `responseBytesMax` and the two limits of a multiRead for them, because ClickHouse
   * does not split its reads. Above it, one fails. Not in ZooKeeper.
   */
  readonly keeperReadBytesMax: number;
  /**
   * Size of the replies that wait for a client, bytes. A client that reads too slowly is cut. Not
   * in ZooKeeper.
   */
  readonly unsentBytesMax: number;
  /** The same for all clients together (`UnsentReplies`). Not in ZooKeeper. */
  readonly unsentTotalBytesMax: number;
  /**
   * Size of the watch events and answers of a turn that are sent before its end, bytes. Not in
   * ZooKeeper.
   */
  readonly collectedBytesMax: number;
  /**
   * Size of the waiting replies above which reading from a connection pauses, bytes. Not in
   * ZooKeeper.
   */
  readonly unreadBytesMax: number;
  /**
   * Size of a connection's requests that wait for its writes, bytes. Above it, reading pauses. Not
   * in ZooKeeper.
   */
  readonly deferredBytesMax: number;
  /**
   * Number of operations in a multi. Not in ZooKeeper, where the frame size allows more than
   * 100,000.
   */
  readonly multiOperationsMax: number;
  /** Number of entries in the ACL of a request. Not in ZooKeeper. */
  readonly aclEntriesMax: number;
  /** Length of the ids in a stored ACL, characters, after `auth` was replaced. Not in ZooKeeper. */
  readonly aclCharactersMax: number;
  /** Time for gaining a required identity, and for a SASL exchange, ms. Not in ZooKeeper. */
  readonly signInTimeoutMs: number;
  /**
   * Number of identities of a connection besides its address. `maxIdentitiesPerCnxn`. Not in
   * ZooKeeper, where a follower sends all of them to the leader with each write.
   */
  readonly authIdsMax: number;
  /** Total length of its ids, bytes. Not in ZooKeeper. */
  readonly authIdBytesMax: number;
  /**
   * Number of connections with the same identity; 0 for no limit. `maxClientCnxnsPerId`. Not in
   * ZooKeeper.
   */
  readonly identityConnectionsMax: number;
  /**
   * Number of live sessions that one address has created at this server; 0 for no limit.
   * `maxSessionsPerAddress`. Not in ZooKeeper.
   */
  readonly addressSessionsMax: number;
  /**
   * Number of ephemeral znodes of a session, which its end deletes in one step; 0 for no limit.
   * `maxEphemeralsPerSession`. Not in ZooKeeper.
   */
  readonly sessionEphemeralsMax: number;
  /** Size of a log group, bytes. Not in ZooKeeper. */
  readonly logGroupBytesMax: number;
  /**
   * Size of the transactions that wait for the disk or a quorum, bytes. Above it, reading from
   * clients pauses. Not in ZooKeeper.
   */
  readonly pendingBytesMax: number;
  /**
   * Number of watches of all connections. A request for another one fails with SYSTEMERROR. Not in
   * ZooKeeper.
   */
  readonly watchesMax: number;
  /** Memory for all watched paths, bytes. The same applies. Not in ZooKeeper. */
  readonly watchBytesMax: number;
  /**
   * Number of watches of a connection, so that one client cannot use up the total. Not in
   * ZooKeeper.
   */
  readonly connectionWatchesMax: number;
  /** Length of the paths that a connection watches, bytes. Not in ZooKeeper. */
  readonly connectionWatchBytesMax: number;
  /**
   * Cost units (`operations.ts`) that a heavy connection may use per millisecond while light ones
   * send requests; 0 for no limit. `fairServiceQuota`. Not in ZooKeeper.
   */
  readonly quotaUnits: number;
  /**
   * The quota is multiplied by the pause between light requests in ms, up to this factor. Not in
   * ZooKeeper.
   */
  readonly quotaGrowthMax: number;
  /** Size of the pending writes that a member's clients may always have (`WriteWindow`), bytes. */
  readonly writeWindowBytesMin: number;
  /** Cost above which a request is long: all clients notice it. Not in ZooKeeper. */
  readonly longRequestUnits: number;
  /** Time for which an address can save its budget for long requests, ms. Not in ZooKeeper. */
  readonly longRequestCreditMs: number;
  /**
   * Memory for the unfinished frames of all connections, bytes; at least two frames. Above it, a
   * connection is closed. Their backlogs share the same amount. Not in ZooKeeper.
   */
  readonly unfinishedBytesMax: number;
  /**
   * Number of watch events of a transaction after which repeated changes of a znode's data fire no
   * more. Not in ZooKeeper.
   */
  readonly repeatedEventsMax: number;
  /**
   * Number of watch events of a transaction after which connections that get many more are closed.
   * Not in ZooKeeper.
   */
  readonly transactionEventsMax: number;
  /** Memory for the changes that persistent watches can be replayed from, bytes. */
  readonly recentChangesBytesMax: number;
  /** Number of missed events of one setWatches2. With more, none are sent. */
  readonly replayEventsMax: number;
  /** Size of these events, bytes. The same applies. */
  readonly replayBytesMax: number;
  /** Size of its two lists of persistent watches, bytes. The same applies. */
  readonly replayListBytesMax: number;
  /** Cost of all replays of a connection. The same applies. */
  readonly connectionReplayUnitsMax: number;
  /**
   * Duration of a slice of background work, ms: snapshots, purges, mass expiry. Not in ZooKeeper.
   */
  readonly sliceMs: number;
  /**
   * Size of the files that a leader's history has replaced and that are kept, bytes.
   * `setAsideLimitInKb`. Not in ZooKeeper.
   */
  readonly setAsideBytesMax: number;
  /** Number of directories with such files. Not in ZooKeeper. */
  readonly setAsideMax: number;
  /** Size of a slice of a snapshot, bytes. Not in ZooKeeper. */
  readonly snapshotSliceBytes: number;
}

/**
 * The capacity of the tree. The leader refuses writes that need more, with APIERROR. Those
 * that it has accepted are applied in any case. Not in ZooKeeper.
 */
export interface TreeCapacity {
  /** Memory for the names and data of znodes that have up to 16 KiB of them, bytes. */
  readonly treeBytesMax: number;
  /** Number of znodes. */
  readonly znodesMax: number;
  /** Number of distinct ACLs. */
  readonly aclsMax: number;
}

/** The defaults, which are also the largest values. The counts leave room for pending writes. */
export const defaultTreeCapacity: TreeCapacity = {
  // The address of a block has 31 bits, in units of 16 bytes.
  treeBytesMax: 2 ** 35,
  // A table has 2^30 rows.
  znodesMax: 1e9,
  // A Map of V8 that entries are deleted from may fail to grow beyond 2^23.
  aclsMax: 6e6,
};

/** The defaults. `packages/server` replaces them with values from zoo.cfg. */
export const defaultLimits: Limits = {
  ...defaultThresholds,
  frameBytesMax: 0xfffff,
  extraBytesMax: 0xfffff,
  outstandingRequestsMax: 1000,
  responseBytesMax: 64 * 1024 * 1024,
  multiReadOperationsMax: 1000,
  multiReadBytesMax: 64 * 1024 * 1024,
  // Half a million reads with the paths of a replicated table.
  keeperFrameBytesMax: 64 * 1024 * 1024,
  keeperReadBytesMax: 512 * 1024 * 1024,
  unsentBytesMax: 128 * 1024 * 1024,
  unsentTotalBytesMax: 512 * 1024 * 1024,
  collectedBytesMax: 16 * 1024 * 1024,
  unreadBytesMax: 1024 * 1024,
  deferredBytesMax: 4 * 1024 * 1024,
  multiOperationsMax: 1_000_000,
  signInTimeoutMs: 10_000,
  aclEntriesMax: 10_000,
  aclCharactersMax: 1024 * 1024,
  authIdsMax: 64,
  authIdBytesMax: 8 * 1024,
  identityConnectionsMax: 0,
  addressSessionsMax: 10_000,
  sessionEphemeralsMax: 250_000,
  logGroupBytesMax: 4 * 1024 * 1024,
  pendingBytesMax: 64 * 1024 * 1024,
  watchesMax: 50_000_000,
  watchBytesMax: 2 * 1024 * 1024 * 1024,
  connectionWatchesMax: 1_000_000,
  connectionWatchBytesMax: 256 * 1024 * 1024,
  quotaUnits: 256,
  // A turn of about 8 ms.
  quotaGrowthMax: 64,
  writeWindowBytesMin: 512 * 1024,
  longRequestUnits: 1024,
  longRequestCreditMs: 10_000,
  unfinishedBytesMax: 256 * 1024 * 1024,
  repeatedEventsMax: 10_000,
  transactionEventsMax: 1_000_000,
  recentChangesBytesMax: 8 * 1024 * 1024,
  setAsideBytesMax: 4 * 1024 * 1024 * 1024,
  setAsideMax: 32,
  replayEventsMax: 10_000,
  replayBytesMax: 4 * 1024 * 1024,
  replayListBytesMax: 256 * 1024,
  connectionReplayUnitsMax: 200_000,
  sliceMs: 1,
  snapshotSliceBytes: 256 * 1024,
};

/**
 * The limits for data that some server has accepted. They do not depend on `jute.maxbuffer`, which
 * may have been higher on that server.
 */
export const storedLimits = {
  /** Size of a path, a value or a transaction, bytes. It bounds the cost of a damaged length. */
  itemBytesMax: 268_435_456,
} as const;

/** Returns `storedLimits.itemBytesMax`, or more for a server that accepts longer requests. */
export function storedItemBytesMax({
  frameBytesMax,
  extraBytesMax,
}: Pick<Limits, 'frameBytesMax' | 'extraBytesMax'>): number {
  return Math.max(storedLimits.itemBytesMax, frameBytesMax + extraBytesMax);
}

/** The size of a transaction is at most that of its request times `factor`, plus `extraBytes`. */
export const amplificationLimits = { factor: 16, extraBytes: 65_536 } as const;

/** The limits of Keeper's operations. */
export const keeperLimits = {
  /** Number of znodes that the recursive removals of one request delete. */
  removedZnodesMax: 20_000,
  /** Removals that fail may visit this many znodes per second. They can be repeated forever. */
  failedZnodesPerSecond: 20_000,
  /** Replaces `removedZnodesMax` while they have visited more. */
  removedZnodesAfterFailuresMax: 100,
  /** Number of children that the lists of one request examine for more than their names. */
  listedZnodesMax: 1_000_000,
  /**
   * Cost of the reads of a turn that cannot run in slices, because their znodes are about to
   * change: a million children with 64 MiB.
   */
  unitsAtOnceMax: 800_000,
} as const;

/** Number of sessions whose reported identities are remembered. Others are reported again. */
export const notedAuthorsMax = 50_000;

/** The proportions of fair service. Its rates follow from `Limits.quotaUnits`. */
export const fairServiceLimits = {
  /** A light connection, and the long requests of an address, may use a quota divided by this. */
  lightDivisor: 16,
  /** Time for which a connection counts as active, or as heavy, ms. */
  activeMs: 1000,
  /** Number of pauses between light requests that their moving average mostly consists of. */
  averagedPauses: 8,
  /** Time in which the pending writes of a member's clients should be answered, ms. */
  writeWindowMs: 200,
  /** The same where short writes take longer than half of that, at most. */
  writeWindowMsMax: 2000,
  /** A connection may always have `Limits.writeWindowBytesMin` divided by this. */
  writeShares: 16,
  /** Time that a connection has waited in all, from which on its waits are reported, ms. */
  reportedWaitMs: 1000,
  /** Time for which unused quotas are saved, ms. */
  burstMs: 4,
  /** The largest debt, as the time that it takes to pay, ms. */
  debtMsMax: 30_000,
  /** Number of searches for a ping in the backlog of a connection, per session timeout. */
  pingSearchesPerTimeout: 16,
} as const;

/** The limits of the rules for users and addresses. */
export const ruleLimits = {
  rulesMax: 1000,
  /** Number of subtrees that a rule lets a client write, and of those that it lets it read. */
  subtreesMax: 32,
  /** Time for which a client can save its rate, ms. */
  burstMs: 100,
  /** The largest debt of a client with a rate, as the time that it takes to pay, ms. */
  debtMsMax: 30_000,
  /** Number of handshakes per second that a block allows, to end a session or to sign in. */
  signInsPerSecond: 50,
} as const;

/** The limits of the election port, `ElectionConfig.limits`. They have no configuration keys. */
export interface ElectionLimits {
  /** Number of streams without a first message. The oldest one is closed first. */
  readonly unnamedStreamsMax: number;
  /**
   * Number of links to servers that are not in the configuration: joining members, observers
   * without an id.
   */
  readonly unknownServersMax: number;
}

/** The defaults. */
export const defaultElectionLimits: ElectionLimits = {
  unnamedStreamsMax: 100,
  unknownServersMax: 100,
};

/**
 * Size of a reconfig request whose members are read before the permission is checked, as in Java,
 * bytes. Reading a megabyte of them would stop the leader for a large part of a second.
 */
export const reconfigBytesBeforePermissionMax = 4096;

/** Limits for election messages. All members have to agree on them, so they are constants. */
export const electionMessageLimits: {
  /** Size of a notification, bytes, as in Java (`QuorumCnxManager.PACKETMAXSIZE`). */
  readonly notificationBytesMax: number;
  /**
   * Size of the configuration in it, bytes. A longer one must not come into force, or no election
   * would be possible.
   */
  readonly configBytesMax: number;
  /**
   * Size of the addresses in the first message of a stream, bytes (`QuorumCnxManager.maxBuffer`).
   */
  readonly helloAddressBytesMax: number;
  /** The largest round that is accepted from another server. Java counts up to 2^63. */
  readonly electionEpochMax: number;
} = {
  notificationBytesMax: 512 * 1024,
  configBytesMax: 512 * 1024 - 44,
  helloAddressBytesMax: 2048,
  electionEpochMax: 2 ** 48,
};

/**
 * Size of one ACL in a snapshot, bytes, from disk or from a leader. Transactions have shorter ones.
 */
export const snapshotAclBytesMax: number = 256 * 1024 * 1024;

/**
 * The limits between leaders and learners, `EnsembleConfig.limits`. They have no configuration keys
 * unless one is named.
 */
export interface EnsembleLimits {
  /** Number of learners of a leader, including those that have not said which server they are. */
  readonly learnersMax: number;
  /**
   * Number of learners that have not said which server they are. The oldest one is disconnected
   * first.
   */
  readonly namelessLearnersMax: number;
  /**
   * Size of an incomplete packet of a learner that is not in sync yet, bytes. Such learners send
   * short packets only.
   */
  readonly helloBytesMax: number;
  /** Interval in which a member without a leader logs why, and looks for a decision, ms. */
  readonly waitCheckMs: number;
  /** Time after which it first reports its wait, ms. The interval then doubles. */
  readonly waitReportMsMin: number;
  /** The longest interval between these reports, ms. */
  readonly waitReportMsMax: number;
  /** Number of epochs for which a member records how far its logs reach. */
  readonly recordedEpochsMax: number;
  /**
   * Size of a leader's uncommitted proposals, bytes. Above it, writes fail with `noRoomCode`.
   * Less than `learnerBytesMax`, so that writes of clients cannot disconnect a quorum.
   */
  readonly outstandingBytesMax: number;
  /**
   * Size of the uncommitted proposals that a learner keeps, bytes. Above it, the learner
   * disconnects.
   */
  readonly uncommittedBytesMax: number;
  /**
   * Size of a leader's packet, bytes, unless this member's own transactions may be longer. The
   * leader may have a higher `jute.maxbuffer`, and Java's leaders log transactions that their own
   * learners refuse.
   */
  readonly proposalBytesMax: number;
  /** Time for receiving a leader's snapshot, ms. */
  readonly snapshotStreamMsMax: number;
  /** Size of a leader's snapshot, bytes. */
  readonly snapshotStreamBytesMax: number;
  /**
   * Number of answers to learners that wait for a commit or a quorum. The syncs of a learner count
   * once.
   */
  readonly waitingAnswersMax: number;
  /**
   * Size of the uncommitted requests of the observers behind a follower, bytes. Above it, the
   * follower does not read from them.
   */
  readonly forwardedBytesMax: number;
  /** Number of pending syncs and revalidations of those observers. The same applies. */
  readonly forwardedQuestionsMax: number;
  /** Number of ended sessions to remember, so that their late requests are recognised. */
  readonly endedSessionsMax: number;
  /**
   * Bytes that may wait to be sent to a learner. Above it, the learner is disconnected and has to
   * synchronise again.
   */
  readonly learnerBytesMax: number;
  /**
   * Further bytes that may wait for all learners of a leader, in equal shares. A learner that
   * reports progress has its share until it has caught up, but at most half of the history that it
   * was sent.
   */
  readonly catchUpBytesMax: number;
  /** Size of the committed transactions in memory, bytes (`commitLogCount` of them). */
  readonly recentBytesMax: number;
  /** Size of the logs that are always sent instead of a snapshot, bytes. */
  readonly diskDiffBytesMin: number;
  /** Number of log bytes that are searched per turn for a learner's last transaction. */
  readonly searchSliceBytes: number;
  /** Size of a piece of a snapshot or log, bytes. */
  readonly streamPieceBytes: number;
  /** Bytes that may wait to be sent to a learner before the next piece is written. */
  readonly streamAheadBytes: number;
  /**
   * Number of identities in a forwarded request. A request with more fails. Java's learners forward
   * all of them.
   */
  readonly forwardedIdsMax: number;
  /** Total size of these identities, bytes. */
  readonly forwardedIdBytesMax: number;
  /**
   * How far a voter's accepted epoch may be ahead of the leader's, so that a new epoch lets the
   * voter join at once. See `epochsAheadMaxAfter`.
   */
  readonly epochsAheadMax: number;
  /** The last epoch: zxids are exact up to 2^53. ZooKeeper counts up to 2^31. */
  readonly epochMax: number;
  /** Time that a leader waits for the logs of Java followers before it ends their links, ms. */
  readonly followerWaitMsMax: number;
  /** Time that a leader waits for its successor, ms. Then the members elect one. */
  readonly handoverMsMax: number;
  /** Time that a stopping member waits for the answers to the writes of its clients, ms. */
  readonly stopWaitMsMax: number;
  /** A leader that commits this much stays, however long its writes wait (`leader-watch.ts`). */
  readonly busyBytesPerSecondMin: number;
  /** A shorter session timeout counts as this long for a lease, which limits its rounds, ms. */
  readonly leaseTimeoutMsMin: number;
  /** Size of the sessions in one report for a lease, at 12 bytes each. */
  readonly leaseReportBytesMax: number;
  /** The short timeout of a member that joins a leader, ms (`join-timeout.ts`). */
  readonly joinSilenceMs: number;
  /** Grace period in which a failed leader lets the others elect, ms (`backoff.ts`). */
  readonly standBackMs: number;
  /** Time for which a follower with a higher priority has to keep up before it leads, ms. */
  readonly preferredAfterMs: number;
  /** Size of the transactions that wait for a member's disk, bytes. Above it, its role ends. */
  readonly unloggedBytesMax: number;
  /**
   * Number of handshakes that wait for the next leader. Further ones are refused. Each may be
   * followed by `backlogBytesMax`, like a held connection.
   */
  readonly heldHandshakesMax: number;
  /** Size of the ConnectRequest of such a handshake, bytes. Clients send 45. */
  readonly heldHandshakeBytesMax: number;
}

/** The defaults. */
export const defaultEnsembleLimits: EnsembleLimits = {
  learnersMax: 1000,
  namelessLearnersMax: 100,
  helloBytesMax: 4096,
  waitCheckMs: 1000,
  waitReportMsMin: 3000,
  waitReportMsMax: 60_000,
  recordedEpochsMax: 64,
  outstandingBytesMax: 128 * 1024 * 1024,
  uncommittedBytesMax: 512 * 1024 * 1024,
  proposalBytesMax: storedLimits.itemBytesMax,
  snapshotStreamMsMax: 60 * 60 * 1000,
  snapshotStreamBytesMax: 64 * 1024 * 1024 * 1024,
  waitingAnswersMax: 1_000_000,
  forwardedBytesMax: 64 * 1024 * 1024,
  forwardedQuestionsMax: 10_000,
  endedSessionsMax: 100_000,
  learnerBytesMax: 256 * 1024 * 1024,
  catchUpBytesMax: 2 ** 31,
  recentBytesMax: 64 * 1024 * 1024,
  diskDiffBytesMin: 1024 * 1024,
  searchSliceBytes: 512 * 1024,
  streamPieceBytes: 64 * 1024,
  streamAheadBytes: 1024 * 1024,
  forwardedIdsMax: 5000,
  forwardedIdBytesMax: 1024 * 1024,
  epochsAheadMax: 1000,
  epochMax: 2 ** 21 - 2,
  followerWaitMsMax: 2000,
  handoverMsMax: 500,
  stopWaitMsMax: 500,
  busyBytesPerSecondMin: 512 * 1024,
  leaseTimeoutMsMin: 200,
  leaseReportBytesMax: 16 * 1024 * 1024,
  joinSilenceMs: 800,
  standBackMs: 500,
  preferredAfterMs: 30_000,
  unloggedBytesMax: 256 * 1024 * 1024,
  heldHandshakesMax: 10_000,
  heldHandshakeBytesMax: 1024,
};

/** The precision with which a leader remembers when it has sent a packet, ms. */
export const timelineStepMs = 50;

/** A leader tells its learners before it works on such a multi, or on the end of such a session. */
export const longStepLimits = { multiBytesMin: 262_144, ephemeralsMin: 10_000 } as const;

/** Size that the send buffer of a socket can reach with the defaults of Linux, bytes. */
export const sendBufferBytesMax: number = 4 * 1024 * 1024;

/** The room that is left when the memory or the tree is full. */
export const spareLimits = {
  /** For the watches of each connection, bytes. A watch that it has already counts as a new one. */
  watchBytes: 1024,
  /** Number of znodes and of ACLs that superusers can add beyond `TreeCapacity`. */
  superuserCount: 1000,
} as const;

/** Limits for the watches that a client sets again after a reconnect. */
export const restoredWatchLimits = {
  /**
   * They may exceed `watchesMax` and `watchBytesMax` by this factor, so that a leak closes no other
   * client.
   */
  totalFactor: 1.125,
  /** Time for which a refused connection stays open after its last list of watches, ms. */
  nextListMs: 500,
} as const;

/** Limits for a change between public and secret session passwords. */
export const passwordLimits = {
  /** Connections that a member closes per second. Each costs a handshake, up to 3 ms with TLS. */
  closedPerSecond: 100,
  /** Time for the answer to the last handshake, and for one more if that answer is lost, ms. */
  answerMs: 2000,
} as const;

/** Number of forks that a history remembers. Its claim has to fit into `helloBytesMax`. */
export const lineageMarksMax = 16;

/**
 * Number of lists that a history stores. Each leader that fails before it serves can add one, and
 * only `accept-loss` elects beyond it. The claim has to fit into `helloBytesMax`.
 */
export const storedListsMax = 8;

/**
 * Epochs that a fork skips, so that it is later than the elections that only absent members have
 * seen. Less than the 50 that a restore skips.
 */
export const forkSkippedEpochs = 40;

/** The shares of clients while the audit log is behind (`AuditFlood`). */
export const auditLimits = {
  /** Estimated size of the lines that a user may cause, bytes per ms. */
  userBytesPerMs: 2048,
  /** The same for a session whose user has exceeded its share. */
  sessionBytesPerMs: 64,
  /** Time for which a share can be saved up, ms. */
  burstMs: 1000,
  /** Size of the unread requests of a connection from which on they can be a flood, bytes. */
  largeInputBytes: 16_384,
  /** Estimated size of a line without its path and its identities, bytes. */
  lineBytes: 160,
} as const;
