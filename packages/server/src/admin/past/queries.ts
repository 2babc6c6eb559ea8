import type { PastZnode, Point, ResolvedPoint, Value } from '@meerkat/archive';

/**
 * The queries that read whole snapshots and logs. The main thread passes them to a third thread,
 * and checks no permissions. They throw TOOOLD if the files lack the state.
 */
export interface PastQueries {
  pastPoint(point: Point): ResolvedPoint & Verification;
  /** Null if the znode did not exist. Throws TOOLARGE beyond `pastLevelBytesMax`. */
  pastLevel(path: string, zxid: number): PastLevel | null;
  /** The data of a znode before a transaction; undefined if the files do not prove it. */
  pastData(path: string, zxid: number): Value | undefined;
}

/** The state of the elections on which an answer depends. */
export interface Verification {
  /** The first zxid after an election that no digest could verify; null if there is none. */
  readonly unverifiedZxid: number | null;
}

/** A znode and its children, in a form that the main thread copies quickly. */
export interface PastLevel extends Verification {
  readonly znode: PastZnode;
  /** The sorted names, each followed by a slash. */
  readonly names: string;
  /** 1 for each child that is ephemeral, else 0. */
  readonly ephemerals: Uint8Array;
  /** 1 for each child that has had children, else 0. */
  readonly parents: Uint8Array;
}
