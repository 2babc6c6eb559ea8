/** Limits of this package. They have no configuration keys. */
export const tlsLimits = {
  /** Number of certificates in a chain. */
  chainLengthMax: 10,
  /** Number of chains whose paths to the trust store are cached. */
  chainsMax: 256,
  /** Number of certificates of peers whose fields are cached, and the size of each, bytes. */
  certificatesMax: 64,
  cachedCertificateBytesMax: 4096,
  /** Number of iterations with which a store derives a key from its password, as in Java. */
  passwordIterationsMax: 5_000_000,
  /** Depth of nested values in a PKCS#12 store. */
  berDepthMax: 32,
  /** Time limit for a revocation list or an OCSP response, ms. */
  downloadTimeoutMs: 5000,
  /** Time after which a list or response is requested again, as in Java, ms. */
  renewalMs: 30_000,
  /** The same after a request that has failed or has left no current answer, ms. */
  downloadPauseMs: 10_000,
  /**
   * Time since the last request after which a check waits for the next one, ms. With
   * `downloadTimeoutMs` and the 10 s in which a client has to ask for its session, a revocation
   * takes effect within a minute.
   */
  answerAgeMsMax: 45_000,
  /** Time for which a check with a current answer waits for a responder that was silent, ms. */
  silentWaitMs: 500,
  /** Number of simultaneous downloads. */
  downloadsMax: 16,
  /** Size of a downloaded revocation list, bytes. */
  listBytesMax: 8_388_608,
  /** Number of cached revocation lists. */
  listsMax: 32,
  /** Number of responders whose silence is remembered. */
  respondersMax: 32,
  /** Size of an OCSP response, bytes. */
  responseBytesMax: 16_384,
  /** Number of cached OCSP responses. */
  responsesMax: 10_000,
  /** Tolerance at both ends of the period of a list or response, as in Java, ms. */
  clockSkewMs: 900_000,
} as const;
