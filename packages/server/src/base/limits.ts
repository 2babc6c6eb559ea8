/** Limits of this package without a configuration key. The engine has its own limits.ts. */
export interface ServerLimits {
  /** Size of the buffer that all sockets share for reading, bytes. */
  readonly readBufferBytes: number;
  /** Time limit for sending the remaining data of a connection that is being closed, ms. */
  readonly closeTimeoutMs: number;
  /** The same for all connections of a server that stops, ms. */
  readonly lastRepliesTimeoutMs: number;
  /** File descriptors that no connection can use: for logs, snapshots and Node itself. */
  readonly reservedDescriptors: number;
  /** File descriptors for the links and inquiries to and from each other member. */
  readonly memberDescriptors: number;
  /** File descriptors for each port of the admin thread. */
  readonly httpPortDescriptors: number;
  /** The fraction of all descriptors that members get at most, and also all ports for HTTP. */
  readonly descriptorShareMax: number;
  /**
   * The default of `clientPortListenBacklog`. After a change of leader all clients connect at once,
   * and one that finds the backlog full retries only after 1, 3 and 7 seconds.
   */
  readonly listenBacklog: number;
  /** Bytes that a client may send before its TLS handshake starts: a record and a little more. */
  readonly tlsHelloBytesMax: number;
  /** Number of waiting TLS clients, and of handshakes in a thread: what a core supports. */
  readonly tlsHandshakesMax: number;
  /**
   * A thread has room while fewer new sockets wait for their first step. So many keep it busy until
   * `Admission` looks again, and take a member with half a core a twentieth of a second.
   */
  readonly tlsUnstartedMax: number;
  /** A handshake looks for bytes again after this share of its wait so far. */
  readonly tlsPoll: { readonly share: number; readonly intervalMsMax: number };
  /** Bytes of a failed TLS handshake that cause no debt: a hello and an ordinary chain. */
  readonly tlsFreeBytes: number;
  /** The debt of an address for each further KB, ms: over ten times the work for a forged chain. */
  readonly tlsDebtPerKilobyteMs: number;
  /** The debt above which the TLS handshakes of an address are refused, ms. */
  readonly tlsToleratedDebtMs: number;
  /** Number of addresses whose debt is remembered, and number of suspects. */
  readonly tlsDebtorsMax: number;
  /** Interval at which unfinished TLS handshakes are checked for invalid chains, ms. */
  readonly tlsChainCheckMs: number;
  /** Duration from which a failing step of a TLS handshake makes its address a suspect, ms. */
  readonly tlsSlowStepMs: number;
  /** The pause for all suspects after that step, as a multiple of its duration. */
  readonly tlsPauseFactor: number;
  /** Length of that pause, ms. */
  readonly tlsPauseMsMax: number;
  /** Number of cores from which `ioThreads=auto` gives each TLS connection to an I/O thread. */
  readonly ioTlsCoresMin: number;
  /**
   * With fewer cores, the main thread keeps new TLS connections, except for these times after it
   * has had this many unfinished handshakes, or a failed one.
   */
  readonly tlsQuiet: Readonly<Record<'unfinishedMax' | 'sinceStormMs' | 'sinceFailureMs', number>>;
  /** Number of I/O threads for TLS with `ioThreads=auto`. */
  readonly ioTlsThreadsMax: number;
  /** The same for plain connections. */
  readonly ioPlainThreadsMax: number;
  /** Number of connections that change their thread in one turn. */
  readonly ioMovesPerTurnMax: number;
  /** The fraction of the clients' descriptors in use from which no more sockets are lent. */
  readonly ioLendingUsageMax: number;
  /** The fraction from which all lent sockets are recalled, to make room for new clients. */
  readonly ioLentUsageMax: number;
  /** File descriptors that are reserved for each I/O thread. */
  readonly ioThreadDescriptors: number;
  /** Size of each of the two rings of an I/O thread, bytes: 8 times `readBufferBytes`. */
  readonly ioRingBytes: number;
  /** Bytes of one client that may wait for the engine before its I/O thread stops reading. */
  readonly ioWindowBytes: number;
  /** The unit in which threads confirm the bytes of a stream. At most `ioWindowBytes`. */
  readonly ioCreditBytes: number;
  /** A shorter read counts as this many bytes of the window, because holding it costs an object. */
  readonly ioRecordBytesMin: number;
  /** Size of the long replies before an I/O thread above which long requests wait, bytes. */
  readonly ioBacklogBytesMax: number;
  /** Size above which a reply counts for that, bytes. A crowd always has short ones waiting. */
  readonly ioLongRecordBytes: number;
  /** Time per turn of the engine's thread for the records of an I/O thread, or handshakes, ms. */
  readonly ioSliceMs: number;
  /** Number of records that a thread reads in a slice, however long that takes. */
  readonly ioSliceRecordsMin: number;
  /** Time per turn of an I/O thread for the replies to its clients, and for handshakes, ms. */
  readonly ioReplySliceMs: number;
  /**
   * The nice value of I/O threads for TLS, relative to that of the engine's thread. A higher one
   * shields the engine better from handshakes, but starves TLS clients on a busy machine, and their
   * sessions then expire.
   */
  readonly ioNiceness: number;
  /** Interval at which I/O threads are checked for progress, ms. */
  readonly ioCheckMs: number;
  /** Number of checks without progress after which an I/O thread receives no more sockets. */
  readonly ioSuspectChecks: number;
  /** Number of checks without progress after which an I/O thread is ended. */
  readonly ioIdleChecksMax: number;
  /** The same during its start. */
  readonly ioStartChecksMax: number;
  /** Number of failed I/O threads that are replaced. Each leaves one descriptor open. */
  readonly ioReplacementsMax: number;
  /** Time limit for an I/O thread to send the last replies at a shutdown, ms. */
  readonly ioExitTimeoutMs: number;
  /** Number of TLS handshakes in progress with one address on the ports for members. */
  readonly peerTlsHandshakesPerAddressMax: number;
  /** Interval at which the expiry of certificates and revocation lists is checked, ms. */
  readonly certificateCheckMs: number;
  /** See `RecentRefusals`. */
  readonly refusals: {
    /** Time after the last refusal of a client at which it is no longer reported, ms. */
    readonly keptMs: number;
    /** Number of addresses that are kept for each reason. */
    readonly addressesMax: number;
    /** Number of those that the health names. */
    readonly namedMax: number;
    /** Length of the path of a quota above which it is left out, characters. */
    readonly pathLengthMax: number;
  };
  /** See `security/tls/expiry-rules.ts`. Times are in ms. */
  readonly expiry: {
    /** The last part of its lifetime in which a certificate is due, and the bounds of that time. */
    readonly dueShare: number;
    readonly dueMsMax: number;
    readonly manualDueMsMin: number;
    /** The lifetime up to which a client's certificate is taken to be renewed automatically. */
    readonly shortLifetimeMsMax: number;
    /** The time that a restart needs, for which the certificates of members must stay valid. */
    readonly restartMs: number;
    /** Number of users whose certificates are reported. Those that end later are left out. */
    readonly usersMax: number;
    /** Length at which a reported subject is cut. */
    readonly subjectLengthMax: number;
  };
  /** Time limit for a DNS lookup, after which the last known addresses are used, ms. */
  readonly lookupTimeoutMs: number;
  /** Interval at which the names of all members are looked up, also without a use, ms. */
  readonly lookupIntervalMs: number;
  /** The first and the longest pause between two dials of a member that is turned away, ms. */
  readonly refusedPauseMsMin: number;
  readonly refusedPauseMsMax: number;
  /** Maximum number of host names whose addresses are cached. */
  readonly hostNamesMax: number;
  /** SASL failures from one address within `saslDelayMs` after which its answers are delayed. */
  readonly saslFailuresMax: number;
  /** That delay, ms. */
  readonly saslDelayMs: number;
  /** Addresses whose SASL failures are remembered. */
  readonly saslAddressesMax: number;
  /** Kerberos exchanges with clients that are in progress. Further ones wait. */
  readonly kerberosExchangesMax: number;
  /** Number of unauthenticated connections to the ports between members. */
  readonly pendingPeersMax: number;
  /** Number of those up to which the known address of a member is preferred. */
  readonly preferredPeersMax: number;
  /** Number of server ids that have their own rate limit for warnings. Others share one. */
  readonly warnedPeersMax: number;
  /** Number of addresses that have their own rate limit for a kind of warning. */
  readonly warnedAddressesMax: number;
  /** Number of known addresses of members. */
  readonly knownPeerAddressesMax: number;
  /** Time for opening an inquiry to another member, with TLS and SASL, ms. */
  readonly inquiryDialMs: number;
  /** Time until the member has to answer a question, or to say that it works on it, ms. */
  readonly inquiryReplyMs: number;
  /** Time that it may then work on the answer, ms. */
  readonly inquiryWorkMs: number;
  /** Time until a member of unknown kind is dialled again after it has closed an inquiry, ms. */
  readonly inquiryPauseMs: number;
  /** Interval at which a member with `acceptLossAutomatically` checks its wait, ms. */
  readonly lossCheckMs: number;
  /** Time for which it waits with the same voters before it accepts a loss, ms. */
  readonly lossDelayMs: number;
  /** Number of open inquiries to one member. Each has one question at a time. */
  readonly inquiriesPerMemberMax: number;
  /** Number of inquiries of all other members. The oldest is closed. */
  readonly acceptedInquiriesMax: number;
  /** Length of an operator's name in the log of a leader that steps down. */
  readonly operatorLengthMax: number;
  /** Length of a question, and of an answer. */
  readonly questionBytesMax: number;
  readonly answerBytesMax: number;
  /** Minimum time between the starts of two handshakes on those ports, ms. */
  readonly peerHandshakeIntervalMs: number;
  /** Size of a member's SASL token, and of unread data at which its handshake stops reading. */
  readonly peerTokenBytesMax: number;
  /** Pause between attempts to listen on the client port of a reconfiguration, ms. */
  readonly listenRetryMs: number;
  /** Minimum time between two rate-limited warnings of one kind, ms. */
  readonly warningIntervalMs: number;
  /** The time after which a silent KDC is reported, and for which a problem is kept, ms. */
  readonly ticketProblems: { readonly patienceMs: number; readonly memoryMs: number };
  /** The sessions from which V8 has its usual inlining budget, and the interval of that check. */
  readonly crowd: { readonly sessionsMin: number; readonly checkMs: number };
  /** Time for `stat` to tell the size of the blocks of a file system, ms. */
  readonly blockSizeTimeoutMs: number;
  /** Time per turn of the event loop for long answers to four-letter words, ms. */
  readonly wordSliceMs: number;
  /** Approximate number of characters of such an answer that are written at a time. */
  readonly wordPieceCharacters: number;
  /** Time limit for a shutdown, after which the process exits anyway, ms. */
  readonly stopTimeoutMs: number;
  /** Buffer for log lines while standard output is blocked, bytes; further lines are dropped. */
  readonly logBufferBytesMax: number;
  /** Time limit for writing the remaining log lines before the process exits, ms. */
  readonly logFlushTimeoutMs: number;
  /** Size at which a batch of audit records or lines is passed on, bytes. */
  readonly auditBatchBytes: number;
  /** Time after which a smaller batch is passed on, ms. */
  readonly auditBatchMs: number;
  /** Number of clients whose formatted identities are cached for the audit log. */
  readonly auditClientsMax: number;
  /** Size of the unwritten audit records at which the clients that cause most wait, bytes. */
  readonly auditBehindBytes: number;
  /** Pause between checks whether they may go on, ms. */
  readonly auditBehindCheckMs: number;
  /** Time without a written line after which no client waits for the audit log, ms. */
  readonly auditStalledMs: number;
  /** Size of the rotated files for which the audit log is paced at least, bytes. */
  readonly auditPacedBytesMin: number;
  /** Age of the lines that are written again after their file was truncated, ms. */
  readonly auditRepeatedMs: number;
  /** Their size, bytes. */
  readonly auditRepeatedBytesMax: number;
  /** Size of the unwritten audit records at which `audit.overflow` applies, bytes. */
  readonly auditWaitingBytesMax: number;
  /** Number of audit events per second and kind that clients without admission can cause. */
  readonly auditRefusalsPerSecond: number;
  /** Digest names that the audit log shows for a sign-in or a refusal. */
  readonly auditDigestNamesMax: number;
  /** Length at which these names are cut. */
  readonly auditDigestNameCharactersMax: number;
  /** Pause between attempts to write the audit log, ms. */
  readonly auditRetryMs: number;
  /** Time limit for writing the remaining audit events at a shutdown, ms. */
  readonly auditCloseTimeoutMs: number;
  /** Time for which the authors of transactions are collected between two writes, ms. */
  readonly authorBatchMs: number;
  /** Length of their unwritten lines, characters. Further lines are dropped. */
  readonly authorCharactersMax: number;
  /** Duration from which a sync is overdue, unless `fsync.warningthresholdms` is longer, ms. */
  readonly syncOverdueMs: number;
  /** Interval at which the current sync is checked, ms. */
  readonly syncCheckMs: number;
  /** Time between two log lines about a sync that is overdue, ms. */
  readonly syncReminderMs: number;
  /** Interval at which the files that the next start needs are looked for, ms. */
  readonly fileCheckMs: number;
  /** That interval doubles up to this one while a file stays lost, ms. */
  readonly fileCheckMsMax: number;
  /** Interval at which autopurge looks at the growth of the log, ms. */
  readonly spaceCheckMs: number;
  /** The fraction of the free space by which the log grows until the space is measured again. */
  readonly spaceGrowthShare: number;
  /** Time after which any growth is enough for that, because others also fill a volume, ms. */
  readonly spaceAgeMsMax: number;
  /** Size of the logs after a snapshot below which short space causes no further one, bytes. */
  readonly earlySnapshotLogBytesMin: number;
  /** The fraction of the snapshots that one early purge keeps. */
  readonly earlyPurgeKeptShare: number;
  /** Interval at which `backup.id` and `backup.status` are read, ms. */
  readonly backupCheckMs: number;
  /** Time for which first data waits for its store, before its member starts without a vote, ms. */
  readonly storeCheckMs: number;
  /** The first and the last of the doubling pauses before the archiver is started again, ms. */
  readonly archiverPauseMsMin: number;
  readonly archiverPauseMsMax: number;
  /** Length of the last output of the archiver that the log gets after a crash. */
  readonly archiverOutputLengthMax: number;
  /** Time limit for a server to answer whether it holds the lock of a data directory, ms. */
  readonly lockReplyTimeoutMs: number;
  /** Interval at which a lock is touched, so that other machines notice it, ms. */
  readonly lockHeartbeatMs: number;
  /** Time without a touch after which the lock of another machine is stale, ms. */
  readonly lockStaleMs: number;
  readonly sendQueue: typeof sendQueue;
  readonly memory: typeof memory;
  /** The fractions of a limit from which on its use is a warning, and critical. */
  readonly usageLevels: { readonly warning: number; readonly critical: number };
}

/** The sizes of a `SendQueue`. */
const sendQueue = {
  /** Number of writes that wait in a socket before further ones are joined. */
  socketWritesMax: 8,
  /** Sizes of the buffers in which they are joined, bytes. */
  chunkBytesMin: 1024,
  chunkBytesMax: 65_536,
  /** Number of the largest ones that a thread keeps for reuse. */
  spareChunksMax: 32,
  /** Size of the joined writes that the socket gets at a time, bytes. */
  flushBytes: 1_048_576,
  /** The same for the socket of a client, and for its single writes. */
  clientPieceBytes: 262_144,
} as const;

/** The measurement of the memory. The engine has its division, in `memoryLimits`. */
const memory = {
  /** Interval in which a server reads its limit and its cgroup, and asks for the quotas, ms. */
  intervalMs: 2000,
  /** Interval in which a busy server, or the loader of a second tree, measures itself, ms. */
  busyIntervalMs: 20,
  /** Garbage of a thread that streams: the undo of a million znodes stays near 300 MB. */
  streamGarbageBytesMax: 46_137_344,
  /** The fraction of the limit up to which sessions, watches and a second tree may grow. */
  usableShare: 0.9375,
  /** With less than this fraction of the limit free, a server closes the gaps in its memory. */
  shortShare: 0.125,
  /** With more data, that could cause an election, so only a start moves values, bytes. */
  compactBytesMax: 536_870_912,
  /** A second tree leaves this much of the machine's memory free, bytes. */
  machineBytesMin: 134_217_728,
  /** Less garbage than this fraction of the limit is not worth a forced collection. */
  garbageShare: 0.02,
} as const;

/** The limits in use. */
export const serverLimits: ServerLimits = {
  sendQueue,
  memory,
  usageLevels: { warning: 0.7, critical: 0.9 },
  readBufferBytes: 64 * 1024,
  closeTimeoutMs: 5000,
  lastRepliesTimeoutMs: 1000,
  reservedDescriptors: 64,
  memberDescriptors: 28,
  httpPortDescriptors: 1536,
  descriptorShareMax: 1 / 8,
  listenBacklog: 4096,
  tlsHelloBytesMax: 17 * 1024,
  tlsHandshakesMax: 10_000,
  tlsUnstartedMax: 8,
  tlsPoll: { share: 0.25, intervalMsMax: 100 },
  tlsFreeBytes: 4096,
  tlsDebtPerKilobyteMs: 200,
  tlsToleratedDebtMs: 3000,
  tlsDebtorsMax: 10_000,
  tlsChainCheckMs: 50,
  tlsSlowStepMs: 5,
  tlsPauseFactor: 9,
  tlsPauseMsMax: 2000,
  ioTlsCoresMin: 3,
  tlsQuiet: { unfinishedMax: 2, sinceStormMs: 10_000, sinceFailureMs: 600_000 },
  ioTlsThreadsMax: 4,
  ioPlainThreadsMax: 16,
  ioMovesPerTurnMax: 10,
  ioLendingUsageMax: 0.5,
  ioLentUsageMax: 0.75,
  ioThreadDescriptors: 12,
  ioRingBytes: 512 * 1024,
  ioWindowBytes: 64 * 1024,
  ioCreditBytes: 32 * 1024,
  ioRecordBytesMin: 128,
  ioBacklogBytesMax: 512 * 1024,
  ioLongRecordBytes: 8192,
  ioSliceMs: 1,
  ioSliceRecordsMin: 256,
  ioReplySliceMs: 10,
  ioNiceness: 5,
  ioCheckMs: 1000,
  ioSuspectChecks: 2,
  ioIdleChecksMax: 10,
  ioStartChecksMax: 60,
  ioReplacementsMax: 8,
  ioExitTimeoutMs: 1000,
  peerTlsHandshakesPerAddressMax: 8,
  certificateCheckMs: 10_000,
  refusals: { keptMs: 300_000, addressesMax: 16, namedMax: 3, pathLengthMax: 1000 },
  expiry: {
    dueShare: 0.1,
    dueMsMax: 30 * 86_400_000,
    manualDueMsMin: 7 * 86_400_000,
    shortLifetimeMsMax: 100 * 86_400_000,
    restartMs: 120_000,
    usersMax: 10,
    subjectLengthMax: 256,
  },
  lookupTimeoutMs: 100,
  lookupIntervalMs: 30_000,
  refusedPauseMsMin: 100,
  refusedPauseMsMax: 30_000,
  hostNamesMax: 1000,
  saslFailuresMax: 3,
  saslDelayMs: 1000,
  saslAddressesMax: 10_000,
  kerberosExchangesMax: 100,
  pendingPeersMax: 100,
  preferredPeersMax: 8,
  warnedPeersMax: 256,
  warnedAddressesMax: 16,
  knownPeerAddressesMax: 1000,
  inquiryDialMs: 2000,
  inquiryReplyMs: 1000,
  inquiryWorkMs: 10_000,
  inquiryPauseMs: 300_000,
  lossCheckMs: 200,
  lossDelayMs: 1000,
  inquiriesPerMemberMax: 12,
  acceptedInquiriesMax: 200,
  operatorLengthMax: 200,
  questionBytesMax: 1_048_576,
  answerBytesMax: 48_000_000,
  peerHandshakeIntervalMs: 10,
  peerTokenBytesMax: 64 * 1024,
  listenRetryMs: 5000,
  warningIntervalMs: 60_000,
  ticketProblems: { patienceMs: 2000, memoryMs: 120_000 },
  crowd: { sessionsMin: 1000, checkMs: 1000 },
  blockSizeTimeoutMs: 1000,
  wordSliceMs: 2,
  wordPieceCharacters: 16 * 1024,
  stopTimeoutMs: 10_000,
  logBufferBytesMax: 4 * 1024 * 1024,
  logFlushTimeoutMs: 500,
  auditBatchBytes: 256 * 1024,
  auditBatchMs: 50,
  auditClientsMax: 1000,
  auditBehindBytes: 2 * 1024 * 1024,
  auditBehindCheckMs: 2,
  auditStalledMs: 2000,
  auditPacedBytesMin: 2900 * 1024 * 1024,
  auditRepeatedMs: 10_000,
  auditRepeatedBytesMax: 4 * 1024 * 1024,
  auditWaitingBytesMax: 8 * 1024 * 1024,
  auditRefusalsPerSecond: 100,
  auditDigestNamesMax: 2,
  auditDigestNameCharactersMax: 64,
  auditRetryMs: 500,
  auditCloseTimeoutMs: 5000,
  authorBatchMs: 20,
  authorCharactersMax: 8 * 1024 * 1024,
  syncOverdueMs: 5000,
  syncCheckMs: 500,
  syncReminderMs: 10_000,
  fileCheckMs: 2000,
  fileCheckMsMax: 30_000,
  spaceCheckMs: 100,
  spaceGrowthShare: 1 / 64,
  spaceAgeMsMax: 10_000,
  earlySnapshotLogBytesMin: 1024 * 1024,
  earlyPurgeKeptShare: 0.75,
  backupCheckMs: 1000,
  storeCheckMs: 10_000,
  archiverPauseMsMin: 1000,
  archiverPauseMsMax: 60_000,
  archiverOutputLengthMax: 4000,
  lockReplyTimeoutMs: 5000,
  lockHeartbeatMs: 2000,
  lockStaleMs: 10_000,
};
