/** Size of a JAAS file, bytes: about 100,000 users. */
export const jaasBytesMax: number = 4 * 1024 * 1024;

/** Size of a Kerberos token, bytes. Tickets of Active Directory, the largest, stay below it. */
export const kerberosTokenBytesMax: number = 64 * 1024;

/** The tickets of a client with a keytab. */
export const ticketLimits = {
  /** Time before its end from which a ticket is not used any more, ms. */
  marginMs: 5000,
  /** Pause after an attempt to renew a valid ticket, ms. */
  retryMs: 30_000,
  /** Time for which an exchange waits for the successor of a ticket that may be refused, ms. */
  replacementWaitMs: 500,
  /** Least time between two such replacements, for a server that refuses every ticket, ms. */
  replacementPauseMs: 5000,
} as const;
