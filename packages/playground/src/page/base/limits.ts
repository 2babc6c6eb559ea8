/** The bounds of the page. */
export const pageLimits = {
  /** Labels of messages in flight. With more messages, each link shows a count. */
  labelsMax: 60,
  /** Transactions on the card of a member. */
  logEntriesMax: 4,
  /** Events that are searched for the caption, backwards from the position. */
  captionEventsMax: 2000,
  /** Simulated time without events after which texts and tables are out of date, ms. */
  calmLagMs: 20,
  /** Real time for which they can be out of date during playback, ms. */
  calmFrameMs: 100,
  /** Rows of the table of messages, and of a member's log. */
  tableRowsMax: 60,
  /** Typed lines that the arrow keys of the shell recall. */
  historyLinesMax: 100,
} as const;
