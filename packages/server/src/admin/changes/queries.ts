import type { Visibility, Visitor } from '../base/visitor.ts';

/** The queries for reading the transaction log. */
export interface ChangeQueries {
  /** Throws NOTSERVING if the member cannot tell which transactions are committed. */
  logHead(): LogHead;
  /** For a missing path, its nearest ancestor decides. Throws if the visitor is not admitted. */
  mayReadPath(visitor: Visitor, path: string): boolean;
  visibilities(visitor: Visitor, znodes: readonly PastZnode[]): Visibility[];
}

/** The end of the committed part of the log. */
export interface LogHead {
  /** All transactions up to this zxid are committed, and in the files. */
  readonly zxid: number;
  /** Later than `zxid` while a follower writes transactions that others have committed. */
  readonly committedZxid: number;
  /** Changes when the history is cut or replaced. */
  readonly generation: number;
  /** Whether further transactions can be committed. */
  readonly isLive: boolean;
  /** Every client could read every znode from this zxid on; Infinity if that is not known. */
  readonly publicSinceZxid: number;
}

/** The znode that had a path after the transaction `zxid`. */
export type PastZnode = readonly [path: string, zxid: number];
