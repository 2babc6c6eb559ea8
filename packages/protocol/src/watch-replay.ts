/**
 * Meerkat replays the events that persistent watches have missed, but only for a client that asks.
 * ZooKeeper's clients send the zxid of their last reply, not that of their last event, so a replay
 * would repeat events for them.
 *
 * A client asks with a marker after the record of its setWatches2. ZooKeeper ignores the marker.
 */

/** "MKR1" */
export const watchReplayMarker = 0x4d4b5231;

/**
 * The zxid in the reply to a setWatches2 after all missed events of its persistent watches. No
 * client takes 0 for a position, so its last zxid stays valid for the watches of later requests.
 */
export const replayedWatchesZxid = 0;
