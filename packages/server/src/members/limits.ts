/** Limits for questions to other members. None has a configuration key. */
export const memberLimits = {
  /** Time after which a member that owes an answer is not counted on, ms. */
  memberTimeoutMs: 1000,
  /** The same for a command, such as the doctor. */
  commandWordTimeoutMs: 5000,
  /** Length of another member's answer. */
  memberAnswerBytesMax: 1_048_576,
} as const;
