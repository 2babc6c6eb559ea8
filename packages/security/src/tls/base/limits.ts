/** Limits of this package. They have no configuration keys. */
export const tlsLimits = {
  /** Number of certificates in a chain. */
  chainLengthMax: 10,
  /** Number of iterations with which a store derives a key from its password, as in Java. */
  passwordIterationsMax: 5_000_000,
  /** Depth of nested values in a PKCS#12 store. */
  berDepthMax: 32,
  /** Time limit for a revocation list or an OCSP response, ms. */
  downloadTimeoutMs: 5000,
  /** Minimum time between two requests for the same list or response, ms. */
  downloadPauseMs: 10_000,
  /** Number of simultaneous downloads. */
  downloadsMax: 16,
  /** Size of a downloaded revocation list, bytes. */
  listBytesMax: 8_388_608,
  /** Number of cached revocation lists. */
  listsMax: 32,
  /** Size of an OCSP response, bytes. */
  responseBytesMax: 16_384,
  /** Number of cached OCSP responses. */
  responsesMax: 10_000,
  /** Tolerance for the clock of an authority, and lifetime of a response without an end, ms. */
  clockSkewMs: 900_000,
} as const;
