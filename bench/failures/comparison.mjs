// Finds the sessions that Meerkat loses and another system keeps.
import { isLost, lossOf } from './figures.mjs';

/** @import { HolderRecord } from './figures.mjs' */
/** @import { Situation } from './scene.mjs' */

/**
 * Names the holders that differ only by chance: in the times of their pings, and in the order in
 * which they try the members.
 * @param {HolderRecord} holder
 */
export function groupOf({ role, library, timeoutMs }) {
  return `${library} with ${timeoutMs / 1000} s on a ${role}`;
}

/**
 * Returns one holder of each group of which the other system loses no session and Meerkat some, or
 * the other system some and Meerkat all.
 * @param {HolderRecord[]} own
 * @param {HolderRecord[]} others
 * @param {(holder: HolderRecord) => boolean} [isAllowed] whether a loss of Meerkat does not count
 */
export function worseGroups(own, others, isAllowed = () => false) {
  const groups = new Map(own.map((holder) => [groupOf(holder), holder]));
  return [...groups].flatMap(([group, example]) => {
    const isInGroup = (/** @type {HolderRecord} */ holder) => groupOf(holder) === group;
    const losses = own.filter(isInGroup).map((holder) => isLost(holder) && !isAllowed(holder));
    return rankOf(losses) > rankOf(others.filter(isInGroup).map(isLost)) ? [example] : [];
  });
}

/**
 * The one loss that the guarantees allow where ZooKeeper has none. A member without a quorum cannot
 * rule the expiry out, and disconnects its client. If there is no quorum to go to either, the
 * library may give up.
 * @param {Pick<Situation, 'leavesNoQuorum' | 'durationMs'>} situation
 * @param {HolderRecord} holder
 */
export function hadNoQuorumToGoTo({ leavesNoQuorum = false, durationMs = Infinity }, holder) {
  const disconnectMs =
    holder.events.findLast(({ type }) => type === 'disconnected')?.atMs ?? Infinity;
  return leavesNoQuorum && disconnectMs < durationMs && lossOf(holder)?.type === 'gave-up';
}

/**
 * Returns 0 for no loss, 1 for some, and 2 for all.
 * @param {boolean[]} losses
 */
function rankOf(losses) {
  return Number(losses.includes(true)) + Number(!losses.includes(false));
}
