/** The limits of the commands. */
export const cliLimits = {
  /** Length of an answer of the admin server. */
  adminAnswerBytesMax: 67_108_864,
  /** Connections to the server of the playground. */
  playgroundConnectionsMax: 256,
  /** A connection to the server of the playground is closed after this silence. */
  playgroundIdleMs: 60_000,
} as const;
