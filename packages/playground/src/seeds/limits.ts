/** The bounds of the seed player. */
export const seedLimits = {
  /** Recorded messages of a run. The latest ones are kept, because a violation ends the run. */
  messagesMax: 200_000,
  /** Voters, and spare members, that a link may ask for. */
  membersMax: 9,
  /** Uncompressed size of a recording in a file, bytes. */
  fileBytesMax: 200 * 1024 * 1024,
  /** Simulated time between a message and a line of the trace that is linked to it, ms. */
  effectMsMax: 1000,
  /** Zxids, znodes and sessions of a violation that are offered. */
  subjectsMax: 4,
  /** Length of a checker's report that is shown without a click, characters. */
  openReportLengthMax: 300,
  /** Messages in the history of a zxid, znode or session. */
  historyRowsMax: 40,
  /** Lines of the trace that are drawn before and after the current one, at least. */
  traceRowsAround: 30,
} as const;
