/** The configured limit for which a client was refused. */
export interface ReachedLimit {
  readonly key: 'jute.maxbuffer' | 'maxSessionsPerAddress' | 'maxClientCnxnsPerId';
  readonly max: number;
  /** The length of the refused request. */
  readonly requestBytes?: number;
}
