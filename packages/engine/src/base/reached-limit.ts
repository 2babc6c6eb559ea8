/** The limit for which a client or its write was refused. */
export interface ReachedLimit {
  readonly key: ClientLimitKey | WriteLimitKey;
  readonly max: number;
  /** The length of the refused request. */
  readonly requestBytes?: number;
  /** The subtree whose hard quota is reached. */
  readonly path?: string;
}

type ClientLimitKey = 'jute.maxbuffer' | 'maxSessionsPerAddress' | 'maxClientCnxnsPerId';

/** A key of `zoo.cfg` or of a quota's znode, or one of the fixed limits of the tree. */
type WriteLimitKey =
  | 'maxEphemeralsPerSession'
  | 'countHardLimit'
  | 'byteHardLimit'
  | 'treeBytes'
  | 'treeZnodes'
  | 'treeAcls';
