/** The limits of the commands. */
export const cliLimits = {
  /** Time after SIGHUP in which the end of npx is taken for a part of the same hang-up, ms. */
  hangUpMs: 2000,
  /** The newest logs, from which the doctor computes rates. */
  recentLogsMax: 2,
  /** Time after which a restore takes a silent member for stopped. */
  runningMemberTimeoutMs: 3000,
  /** Time for an answer about the past: a little more than a server grants an undo. */
  pastTimeoutMs: 660_000,
  /** Time for the other members to answer, if the first one does not serve. */
  otherMembersTimeoutMs: 3000,
  /** Znodes of a past subtree that an admin server is asked for. It reads a snapshot for each. */
  askedZnodesMax: 100,
  /** Size of the changes that `history diff` collects from an admin server, to reverse them. */
  askedChangesBytesMax: 268_435_456,
  /** Length of an answer of the admin server. */
  adminAnswerBytesMax: 67_108_864,
  /** Time in which a restore or undo must reach a server. */
  connectTimeoutMs: 15_000,
  /** The last of the doubling pauses in which undo waits for a write to be logged or committed. */
  undoSourcePauseMsMax: 800,
  /** Number of paths of one kind that the text of a plan lists. */
  listedPathsMax: 5,
  /** Length of the paths of one kind that a plan keeps, to list them or to name a change. */
  listedCharactersMax: 262_144,
  /** Sessions among which the dry run of a rule looks for its client: the API's largest page. */
  searchedSessionsMax: 10_000,
  /** Sessions that the dry run of a rule prints. */
  listedSessionsMax: 20,
  /** Length of a JSON value in the text of a plan. */
  listedValueCharactersMax: 80,
  /** For this time after a plan, `--apply` keeps the zxid that its time has referred to. */
  shownTargetMs: 3_600_000,
  /** Text that the file tools collect before they wait for their reader, characters. */
  outputLengthMax: 65_536,
  /** Share of the JavaScript heap that the tree of `meerkat snapshot` may fill. */
  snapshotHeapShareMax: 0.7,
  /** Connections to the server of the playground. */
  playgroundConnectionsMax: 256,
  /** A connection to the server of the playground is closed after this silence. */
  playgroundIdleMs: 60_000,
  /** Characters of the differences in a line of `meerkat history`, unless `--full` is given. */
  historyDetailsLengthMax: 120,
  /** Time between two questions for the progress of a job of a member, ms. */
  jobPollMs: 500,
} as const;

/** The limits of `meerkat member` and `meerkat set-up`. */
export const memberChangeLimits = {
  /** Pause between two questions while a command waits. */
  pollIntervalMs: 500,
  /** Time after which a command goes on without the record of an ensemble that does not answer. */
  recordTimeoutMs: 5000,
  /** Time for a member that has started to join, before `set-up` prints why it waits. */
  joinMs: 3000,
  /** Time for a port of this machine to accept a connection. */
  localDialMs: 1000,
  /** Time in which `set-up` expects a leader, once all voters run. */
  electionMs: 120_000,
  /** Time for which `set-up` takes a refused permit for the effect of another member's restart. */
  restartMs: 30_000,
  /** Number of replaced values that the record of a member's settings keeps. */
  replacedValuesMax: 1000,
  /** Attempts of a reconfiguration that meets an election or another reconfiguration. */
  reconfigAttemptsMax: 10,
  /** Time for which a repeated `member replace` keeps the new keys of an interrupted one. */
  continuedReplacementMsMax: 86_400_000,
  /** Time for which a command waits after a reconfiguration, until the members serve again. */
  settleMsMax: 30_000,
  /** Transactions that an observer may lack when it counts as caught up. */
  lagTransactionsMax: 10_000,
} as const;

/** The limits of the commands that write backups. */
export const archiverLimits = {
  /** The last of the doubling pauses in which `backup now` waits for the log of its member. */
  logPauseMsMax: 1600,
  /** Size of an archiver's spool, in millions of bytes. `--spool-mb`. */
  spoolMbMax: 1000,
  /** Size of the buffers that an archiver keeps between two rounds. */
  idleBufferBytesMax: 12_000_000,
  /** Time after which an unchanged state of an archiver is printed again. */
  reminderMs: 60_000,
  /** The last of the doubling pauses of the server's archiver after a store has refused it. */
  refusalPauseMsMax: 60_000,
  /** Pause between two attempts to find out whether a store has a backup. */
  storeCheckPauseMs: 2000,
  /** Seconds for which a member waits for another one to create the store, or to admit it. */
  joinPausesMax: 15,
  /** Rounds after which an archiver reads the result of the last drill again. */
  roundsPerDrillCheck: 3,
  /** Time between two checks whether a drill is due, if `backup.interval` is longer. */
  drillRoundMsMax: 10_000,
  /** Time after which a failed drill is repeated, unless `backup.drillInterval` is shorter. */
  drillRetryMs: 3_600_000,
  /** Time after which the server's drill is killed. */
  drillMsMax: 43_200_000,
  /** Length of the reason of a failed drill. */
  drillProblemLengthMax: 2000,
} as const;
