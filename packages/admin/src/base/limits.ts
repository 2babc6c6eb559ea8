/** The limits of the admin thread. */
export const adminLimits = {
  /** Size of the heap. A thread that needs more is replaced by a new one. */
  heapMegabytesMax: 256,
  /** Size of its part for new objects. */
  youngHeapMegabytesMax: 6,
  /** Number of open connections of a port. Further ones are answered with 429. */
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
  /** Number of queries that the main thread has at a time. */
  runningQueriesMax: 8,
  /** Number of further queries that wait in the admin thread. More are answered with 429. */
  waitingQueriesMax: 64,
  /** Number of unfinished answers in parts. More are answered with 429. */
  openAnswersMax: 32,
  /** Time that the main thread spends on queries in one turn, ms. */
  sliceMs: 2,
  /** Time between two slices, ms. */
  restMs: 1,
  /** Time between two heartbeats of the main thread, ms. */
  heartbeatMs: 200,
  /** Time without a heartbeat of the main thread after which it counts as stuck, ms. */
  stuckMs: 30_000,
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
  /** Number of remembered stalls of the main thread. */
  stallsMax: 256,
  /** Number of remembered elections, expiries and other events. */
  lastEventsMax: 20,
  /** Number of listed snapshots, and of listed logs. */
  listedFilesMax: 20,
  /** Time after which a member that owes an answer is not counted on, ms. */
  memberTimeoutMs: 1000,
  /** Length of another member's answer. */
  memberAnswerBytesMax: 1_048_576,
  /** Time for which a survey of the members is reused, ms. */
  surveyAgeMs: 2000,
  /** The same while a member does not serve, or after an event. */
  unsettledSurveyAgeMs: 250,
  /** Age up to which a survey is compared with the next one, ms. */
  comparedSurveyAgeMs: 15_000,
  /** Time before a survey asks a member again, ms. */
  surveyPauseMs: 100,
  /** Time before a thread is replaced, ms. It doubles while new threads keep failing. */
  restartDelayMs: 100,
  /** Limit of that time, ms. */
  restartDelayMsMax: 30_000,
  /** Time that the thread has to close its files when the server stops, ms. */
  closeTimeoutMs: 2000,
} as const;
