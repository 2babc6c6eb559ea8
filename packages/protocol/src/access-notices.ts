/**
 * Meerkat's access notices. A server drops the events of a znode that a client may not read, and a
 * new ACL has no event. A connection that has asked for notices learns when to read again.
 *
 * ```
 * request: exists, without a watch, of `accessNoticesPath`. Meerkat answers with an empty Stat
 * notice:  a watch event of the type `accessNoticeType`, without a zxid
 * ```
 *
 * A notice names a znode that has become readable or forbidden for the connection, or that was
 * created or deleted while forbidden. Its path is empty if that may hold for any znode, because the
 * identities or the rules of the connection have changed.
 */

/** No znode has this path, so other servers answer NONODE. */
export const accessNoticesPath = 'meerkat-access-notices';

/** Far from the values of `EventType`, which ZooKeeper may extend. */
export const accessNoticeType = 0x4d4b;
