import type { Acl, Zxid } from '@meerkat/protocol';

/** The kind of a znode, which decides when a server deletes it. */
export interface Lifetime {
  readonly kind: 'persistent' | 'ephemeral' | 'container' | 'ttl';
  /** The session of an ephemeral znode, in hexadecimal; otherwise null. */
  readonly owner: string | null;
  /** Null unless the kind is `ttl`. */
  readonly ttlMs: number | null;
}

/** A znode as it was at some zxid. */
export interface PastZnode extends Lifetime {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly pzxid: Zxid;
  readonly ctime: number;
  readonly mtime: number;
  readonly version: number;
  readonly aversion: number;
  /**
   * Number of children ever created, and the next sequence number. Clients see a `cversion` of
   * twice this number minus the number of children.
   */
  readonly createCounter: number;
}
