/**
 * Meerkat's pages of children. Their fields follow the records of a getChildren2 and of its reply.
 * ZooKeeper does not look there, and sends all names, which is a valid last page.
 *
 * ```
 * request: int marker, long czxid of the last known child or -1, string its path or empty
 * reply:   long czxid of the last child in this page; absent in the last page
 * ```
 *
 * Pages have the children in the order of their creation, and never divide those of a transaction.
 * So the czxid alone continues a list, on any member. The path only saves the search for it.
 */

/** `MKP1` */
export const childPageMarker = 0x4d4b5031;

/** The czxid in the request for the first page. */
export const beforeAllChildren = -1;
