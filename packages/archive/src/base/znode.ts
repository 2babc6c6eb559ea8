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

/** Copies data out of the buffer of a reader. */
export function copyOfData(data: Uint8Array | null): Uint8Array | null {
  if (data === null) return null;
  return data.length === 0 ? noData : new Uint8Array(data);
}

const noData = new Uint8Array();

/**
 * Returns a function that gives equal ACLs in a row one object. Successive znodes mostly have one
 * ACL, whose objects are larger than theirs.
 */
export function aclSharer(): (acl: readonly Acl[]) => readonly Acl[] {
  let last: readonly Acl[] = [];
  const isLast = ({ perms, id }: Acl, at: number) =>
    perms === last[at]?.perms && id.scheme === last[at]?.id.scheme && id.id === last[at]?.id.id;
  return (acl) => {
    if (acl.length !== last.length || !acl.every(isLast)) last = acl;
    return last;
  };
}
