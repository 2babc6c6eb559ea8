/**
 * Meerkat's pages of children. Their fields follow the records of a getChildren2 and of its reply.
 * ZooKeeper does not look there, and sends all names, which is a valid last page.
 *
 * ```
 * request: int marker, long after, long end, string path of the last known child or empty
 * reply:   long after, long end, for the next request; absent in the last page
 * ```
 *
 * Pages have the children in the order of their creation, and never divide those of a transaction.
 * A list has the children with a czxid above `after`, up to `end`: that of the newest child at the
 * first page. So it has no name twice, and goes on at any member. The path only saves a search.
 */

/** `MKP1` */
export const childPageMarker = 0x4d4b5031;

/** The range of czxids that is left of a list. */
export interface PageRange {
  readonly afterCzxid: number;
  readonly endCzxid: number;
}

/** The range in the request for the first page. */
export const wholeList: PageRange = { afterCzxid: -1, endCzxid: Number.MAX_SAFE_INTEGER };
