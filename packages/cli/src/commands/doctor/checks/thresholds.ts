/** The values beyond which the doctor reports a problem. */
export const thresholds = {
  syncMedianMs: 10,
  syncP99Ms: 100,
  roomWarningMs: 259_200_000, // 3 days
  roomCriticalMs: 21_600_000, // 6 hours
  /** Members are asked a few milliseconds apart, so a busy ensemble always shows some lag. */
  lagTransactions: 10_000,
  clockOffsetMs: 500,
  numberWarningShare: 0.7,
  numberCriticalShare: 0.9,
  numberWarningMs: 2_592_000_000, // 30 days
  sizeWarningShare: 0.5,
  sizeCriticalShare: 0.9,
  expiriesPeriodMs: 3_600_000,
  backupCriticalMs: 3_600_000,
} as const;
