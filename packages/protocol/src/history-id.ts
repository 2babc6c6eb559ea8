/**
 * Meerkat tells a client the history id of its ensemble, so that a tool can compare that id with
 * the one in a backup or in a member's files.
 *
 * ```
 * request: getData, without a watch, of `historyIdPath`
 * reply:   the id as text, and an empty Stat; NONODE until a quorum has stored an id
 * ```
 */

/** No znode has this path, so other servers answer NONODE. */
export const historyIdPath = 'meerkat-history-id';
