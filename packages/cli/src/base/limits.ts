/** The limits of the commands. */
export const cliLimits = {
  /** Length of an answer of the admin server. */
  adminAnswerBytesMax: 67_108_864,
} as const;
