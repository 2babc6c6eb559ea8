import type { AclEntry, ServerLabel, Znode } from '@meerkat/api';
import type { Unread } from '@meerkat/api/transfer';
import type { Visitor } from '../base/visitor.ts';

/**
 * The queries that read the tree. They throw if the server admits no client like the visitor, or
 * if the answer would show a transaction that may not be committed.
 */
export interface ZnodeQueries {
  serverLabel(): Pick<ServerLabel, 'memberId' | 'hosts'>;
  znode(visitor: Visitor, path: string): (ZnodeContent & ZnodeFacts) | Unread;
  /** Needs READ or ADMIN. Hashes are always masked. */
  acl(visitor: Visitor, path: string): { acl: AclEntry[]; stat: EncodedStat } | Unread;
  stats(visitor: Visitor, paths: readonly string[]): (EncodedStat | Unread)[];
  /** Reads the first paths, until the answer is large. Hashes are masked as by getACL. */
  contents(
    visitor: Visitor,
    paths: readonly string[],
  ): ((ZnodeContent & { acl: AclEntry[] }) | Unread)[];
  /** @param knownTag the tag of a list that the caller has already */
  children(visitor: Visitor, path: string, knownTag: string | null): ChildNames | Unread;
}

/** A stat as the client port sends it. */
export type EncodedStat = Uint8Array;

/** The result of getData. */
export interface ZnodeContent {
  readonly data: Uint8Array | null;
  readonly stat: EncodedStat;
}

/** The fields of a znode that are not part of its stat. */
export type ZnodeFacts = Pick<Znode, 'kind' | 'permissions' | 'quota' | 'zxid'>;

/** The children of a znode. */
export interface ChildNames {
  /** Differs for each state of the list. */
  readonly tag: string;
  /** A jute vector of strings, in any order; null if the tag is the known one. */
  readonly names: Uint8Array | null;
  readonly pzxid: number;
  readonly zxid: number;
}
