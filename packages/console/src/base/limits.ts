/** Bounds and intervals of the console. */
export const limits = {
  /** Pause between two requests for live data. */
  refreshMs: 1000,
  /** Pause between two requests for lists, which cost the server more. */
  listRefreshMs: 2000,
  /** Pause between two requests for data that rarely changes. */
  slowRefreshMs: 10_000,
  /** The overview mentions a lost leader for this long. */
  recentElectionMs: 600_000,
  /** Larger ensembles have no diagram. */
  drawnMembers: 9,
  /** Completions of a path. */
  suggestions: 8,
  /** Rows of the table that replaces a chart. */
  chartRows: 30,
  /** Live data of this age is shown as outdated. */
  staleMs: 5000,
  /** A read without an answer fails after this time. Writes wait for their outcome. */
  readTimeoutMs: 20_000,
  /** Duration of "Allow changes". */
  changesAllowedMs: 600_000,
  /** Pause in typing after which a filter is applied. */
  typingMs: 200,
  /** Pause in scrolling after which the stats of the visible rows are loaded. */
  scrollRestMs: 80,
  /** Duration of a confirmation such as "Copied". */
  confirmationMs: 2000,
  /** Positions of the time slider. */
  sliderSteps: 500,
  /** Names of children in one request. */
  namesPerPage: 1000,
  /** Pages of names that are kept for one znode. */
  pagesPerZnode: 8,
  /** Znodes that are expanded at the same time. The first one expanded is collapsed first. */
  expandedZnodes: 64,
  /** Rows on one page of a table. */
  rowsPerPage: 100,
  /** Number of addresses, of users and of subtrees in the list of costs. */
  costRows: 20,
  /** Longer JSON is shown without colours. */
  colouredCharacters: 50_000,
  /** Deeper JSON is not indented further. */
  indentLevels: 32,
  /** Bytes in a hex dump. */
  hexBytes: 65_536,
  /** Unpacking of gzip data stops at this size. */
  unpackedBytes: 4_194_304,
  /** Texts that differ in more lines are shown as replaced completely. */
  diffEdits: 500,
  /** Lines that are shown of one run of added or removed lines. */
  differingLines: 4096,
  /** Equal lines that are shown on each side of a difference. */
  contextLines: 2,
  /** Height of a virtual list. Firefox ignores heights above about 17 million pixels. */
  listHeightPx: 15_000_000,
  /** The smallest and the largest ensemble that the playground can simulate. */
  copiedVotersMin: 3,
  copiedMembersMax: 7,
  /** Time before the progress of a job is shown, and between two questions for it, ms. */
  jobQuietMs: 1500,
  jobPollMs: 500,
} as const;
