/** The limits of the admin thread. */
export const adminLimits = {
  /** Size of the heap. A thread that needs more is replaced by a new one. */
  heapMegabytesMax: 256,
  /** With a large `jute.maxbuffer`, the heap can grow to this multiple of it. */
  heapFramesMax: 128,
  /** Size of its part for new objects. */
  youngHeapMegabytesMax: 6,
  /** Number of open connections of a port, if it has the descriptors. Further ones get 429. */
  connectionsMax: 256,
  /** The same for one address. */
  addressConnectionsMax: 32,
  /** Number of connections that are being answered with 429. Then the oldest is closed. */
  refusedConnectionsMax: 1024,
  /** Time that a peer has to read a refusal before its connection is closed, ms. */
  lingerMs: 1000,
  /** Number of unanswered requests of one connection. It is closed if it sends more. */
  pipelinedRequestsMax: 16,
  /** Length of the request line and the headers. */
  headerBytesMax: 16_384,
  /** Time for the first byte, for the TLS handshake, and for the headers, ms. */
  headersTimeoutMs: 5000,
  /** Time for a body, ms. A shorter `admin.idleTimeout` replaces it. */
  bodyTimeoutMs: 30_000,
  /** Length of a body, unless its route has another limit. */
  bodyBytesMax: 65_536,
  /** Size of the large bodies, or responses, in transit at which further ones get 429. */
  transitBytesMax: 33_554_432,
  /** Size up to which a body or a response does not count as large. */
  uncountedBytesMax: 131_072,
  /** Number of queries that the main thread has at a time. */
  runningQueriesMax: 8,
  /** Number of further queries that wait in the admin thread. More are answered with 429. */
  waitingQueriesMax: 64,
  /** Number of unfinished answers with several parts. More are answered with 429. */
  longAnswersMax: 32,
  /** Length of a part of a long text. */
  partCharacters: 65_536,
  /** Time that the main thread spends on queries in one turn, ms. */
  sliceMs: 2,
  /** Time between two slices, ms. */
  restMs: 1,
  /** A slice that takes too long adds its excess to the rest, up to this time, ms. */
  restMsMax: 100,
  /** Time between two heartbeats of the main thread, ms. */
  heartbeatMs: 200,
  /** Time that a command gets to fill a znode of the record that it has created, ms. */
  recordWriteMs: 2000,
  /** Pause after a failed migration of the record, or end of a permit, ms. */
  recordRetryMs: 10_000,
  /** Time without a heartbeat of the main thread after which it counts as stuck, ms. */
  stuckMs: 30_000,
  /** Size of the text in which a probe says what an election waits for, bytes. */
  waitTextBytesMax: 8192,
  /** Time between two samples of the main thread's numbers, ms. */
  sampleIntervalMs: 1000,
  /** Size of a sample. That of a leader with two followers has about 5 kB. */
  sampleBytesMax: 1_048_576,
  /** Length of the history with a point per second. */
  fineHistorySeconds: 900,
  /** Length of the history with a point per minute. */
  historySeconds: 86_400,
  /** Window of the quantiles for Prometheus. */
  quantileSeconds: 60,
  /** Window of the figures by which members are compared. */
  recentSeconds: 10,
  /** Window of the latency of a member. */
  latencySeconds: 60,
  /** Number of remembered stalls of the main thread. */
  stallsMax: 256,
  /** Number of remembered elections, expiries and other events. */
  lastEventsMax: 20,
  /** Number of listed snapshots, and of listed logs. */
  listedFilesMax: 20,
  /** Time for which a survey of the members is reused, ms. */
  surveyAgeMs: 2000,
  /** The same while a member does not serve, or after an event. */
  unsettledSurveyAgeMs: 250,
  /** Age up to which a survey is compared with the next one, ms. */
  comparedSurveyAgeMs: 15_000,
  /** Time before a survey asks a member again, ms. */
  surveyPauseMs: 100,
  /** Number of heartbeats without an answer after which the thread is ended: one minute. */
  missedBeatsMax: 300,
  /** Time before a thread is replaced, ms. It doubles while new threads keep failing. */
  restartDelayMs: 100,
  /** Limit of that time, ms. */
  restartDelayMsMax: 30_000,
  /** Time that the thread has to close its files when the server stops, ms. */
  closeTimeoutMs: 2000,

  /** Number of sign-ins that one address may try in a minute. More are answered with 429. */
  signInsPerMinuteMax: 10,
  /** Number of valid cookies, and of addresses whose attempts are counted. Old ones are dropped. */
  signInsMax: 1000,
  /** Time for which a cookie is valid, ms. */
  signInMs: 28_800_000,
  /** Time for opening a session, and for each write, ms. */
  writeTimeoutMs: 15_000,
  /** Number of children that can be listed. */
  childrenMax: 1_000_000,
  /** Size of their names. */
  childrenBytesMax: 33_554_432,
  /** Memory for sorted lists of children. The last list is kept even if it is larger. */
  keptChildrenBytesMax: 33_554_432,
  /** Size of znodes after which a message of the main thread gets no further one. */
  contentsBytesMax: 262_144,
  /** Number of exports, imports and recursive deletes at a time. More are answered with 429. */
  walksMax: 4,
  /** Memory for the names of one parent in a walk. More of them are sorted in runs of this size. */
  walkedNamesBytesMax: 8_388_608,
  /** A run takes at most this fraction of the memory limit. */
  walkedNamesShare: 0.004,
  /** The fraction of the free memory in which a change keeps its plans after their check. */
  keptSeriesShare: 0.125,
  /** Attempts of a delete with `inParts` while other clients change the subtree. */
  deletionAttemptsMax: 100,
  /** Time between two reports of the progress of an undo, ms. */
  progressMs: 100,
  /** The start of an export that waits for failures: all of it for a subtree of configuration. */
  heldExportBytesMax: 1_048_576,
  /** Number of event streams. More are answered with 429. */
  streamsMax: 64,
  /** The same for one address. */
  addressStreamsMax: 8,
  /** Unsent bytes at which a stream waits for its reader. */
  streamUnsentBytesMax: 1_048_576,
  /** Time after which it then ends, ms. */
  streamDrainMs: 5000,
  /** Time between two comments in a stream, ms. */
  streamKeepAliveMs: 15_000,
  /** Time between two queries for new commits while a stream is open, ms. */
  logPollMs: 50,
  /** Time that a request waits for the log to reach a zxid, ms. */
  logWaitMs: 10_000,
  /** Bytes of the transaction log that are read at once. */
  logBlockBytes: 131_072,
  /** Number of the newest blocks that can be read: 4 GB. */
  logBlocksMax: 32_768,
  /** Bytes of the log that one request searches. */
  logSearchBytesMax: 33_554_432,
  /** Number of requests that search at a time. More are answered with 429. */
  logSearchesMax: 16,
  /** Number of changes after which a search ends. */
  logMatchesMax: 100_000,
  /** Estimated memory of the names of a past znode's children: about a million of them. */
  pastLevelBytesMax: 134_217_728,
  /** Estimated memory of an exported past subtree: enough for the largest import over HTTP. */
  pastSubtreeBytesMax: 67_108_864,
  /** Memory of the past znodes and names that are kept for further requests. */
  keptLevelsBytesMax: 16_777_216,
  /** Time between two looks for closed logs without an index, ms. */
  indexIntervalMs: 30_000,
  /** A round of indexing begins no further log after this time, ms. */
  indexRoundMs: 2000,
  /** The pause after a round is at least this many times as long as the round. */
  indexPauseFactor: 20,
  /** A round begins only if this much memory is free. */
  indexMemoryBytes: 100_000_000,
  /** Time for reading one past state, ms. */
  pastQueryMsMax: 120_000,
  /** Time without queries after which the thread for past states ends, ms. */
  pastThreadIdleMs: 30_000,
  /** The same while clients need its memory, ms. */
  pastThreadIdleMsMin: 200,
  /** Size of the data and paths after which a page of revisions ends. */
  revisionsBytesMax: 4_194_304,
  /** Old data that a search for revisions holds at a time. Further data is reported as unknown. */
  oldDataBytesMax: 67_108_864,
  /** Size of the heap of an undo. Its thread is ended earlier if the server needs the memory. */
  undoHeap: { heapMegabytesMax: 4096, youngHeapMegabytesMax: 48 },
  /** Length of the paths of each kind that the report of an undo lists. */
  undoListedCharactersMax: 4_000_000,
  /** Number of undos and their previews that run or wait. More are answered with 429. */
  undosMax: 4,
  /** Time for planning and writing an undo, ms. */
  undoMsMax: 600_000,
  /** Number of paths in one query for permissions. */
  checkedPathsMax: 1000,
  /** Number of missing ancestors up to which the permission for a path is checked. */
  ancestorsMax: 64,
  /** Memory for the ACLs of deleted znodes and for replaced ACLs, in the main thread. */
  formerAclBytesMax: 4_194_304,
  /** Number of ACLs up to which the main thread checks whether all znodes are public. */
  publicAclsMax: 16,
  /** Number of ACLs up to which it checks whether one visitor may read all znodes. */
  checkedAclsMax: 1000,
  /** Number of sessions, lock nodes or events of sessions in one message between the threads. */
  sessionPartMax: 200,
  /** Time for which the main thread collects events of sessions, ms. */
  sessionEventsMs: 1000,
  /** Number of open sessions up to which they can be listed. */
  openSessionsMax: 100_000,
  /** Length of the answers of all other members to `cons`. */
  consBytesMax: 24_000_000,
  /** Number of transactions in one question for their authors. */
  askedAuthorsMax: 5000,
  /** An expiry mentions a start of its member up to this long before the silence began, ms. */
  startBeforeSilenceMs: 600_000,
  /** Rates of costs are those of the current period and of the one before, ms. */
  costPeriodMs: 4500,
  /** Requests and long replies of a second that count exactly for subtrees. Others are drawn. */
  exactCostSamples: 1000,
  /** Number of addresses, of users and of subtrees whose costs are kept for a period. */
  costNamesMax: 2000,
  /** Number of single znodes whose costs are kept for a period. Each lock brings a new name. */
  costZnodesMax: 200,
  /** Length of the path of such a subtree. */
  subtreeBytesMax: 256,
  /** The share of the tree from which on a subtree is listed as large. */
  largeSubtreeShare: 0.01,
  /** The load from which on `meerkat status` names a client. */
  heavyLoad: 0.2,
  /** The share of a quota from which on it counts as full, once it has refused a write. */
  fullQuotaShare: 0.98,
  /** The lag beyond which a member is behind. Members are asked a few milliseconds apart. */
  lagTransactionsMax: 10_000,
  /** The age from which a backup that is too old is critical, ms. */
  backupCriticalMs: 3_600_000,
  /** Time that a change of the rules waits for the other members, ms. */
  rulesWaitMs: 2000,
  /** Time after which the permit of a member ends that has not stopped, ms. */
  unusedPermitMs: 60_000,
  /** Time after which that of a member ends that has not come back, ms. */
  permitMs: 600_000,
  /** Number of ended sessions that are remembered. */
  endedSessionsMax: 10_000,
  /** Number of deleted paths that are remembered of each. */
  endedPathsMax: 20,
  /** Total length of those paths. */
  endedPathBytesMax: 2048,
  /** Number of identities that are shown for a session. */
  sessionUsersMax: 3,
  /** Number of characters that are shown of each. */
  userNameLengthMax: 128,
  /** Number of characters that are kept of the reason for closing a connection. */
  closeReasonLengthMax: 200,
  /** Number of sessions whose clients are in memory. Older ones are read from `sessions.log`. */
  knownClientsMax: 50_000,
  /** Size of `sessions.log` together with its predecessor. */
  sessionLogBytesMax: 64_000_000,
  /** Number of characters that wait to be written to it. Further lines are dropped. */
  sessionLogBacklogMax: 4_000_000,
  /** Time that an operator waits for the end of a session, ms. */
  closeSessionMs: 10_000,
  /** Time that an operator waits for the next leader after a step-down, ms. */
  stepDownMs: 15_000,
  /** Total length of the paths after which a list in a response is cut. */
  listedPathBytesMax: 1_000_000,
  /** Number of unanswered requests for locks. More are answered with 429. */
  lockRequestsMax: 16,
  /** Number of znodes of the locks in one request. */
  lockNodesMax: 100_000,
  /** Number of characters in their paths. */
  lockPathsLengthMax: 16_000_000,
  /** Number of holders whose holding times are remembered: those of the largest page. */
  holdingTimesMax: 100_000,
} as const;
