// The description of a fault, and the ensemble on which it acts.

/** @import { Command } from '../../tests/support/running-program.ts' */
/** @import { Machine, NameServer, Network } from './network.mjs' */
/** @import { Server, System } from './systems.mjs' */

/** @typedef {{ machine: Machine, directory: string }} Place */
/** @typedef {Place & { server: Server }} Member */

/**
 * @typedef {object} Scene
 * @property {Member[]} members
 * @property {Member} leader
 * @property {Member[]} followers
 * @property {Network} network
 * @property {NameServer} names
 */

/**
 * @typedef {object} Situation
 * @property {string} name as in --rows
 * @property {string} [kind] selects all durations of the fault in --rows
 * @property {string} title
 * @property {(place: Place, system: System) => Promise<void>} [prepare] before the start
 * @property {(place: Place) => Command} [wrapper] executes the command of a server
 * @property {(scene: Scene) => Promise<void>} [fill] the tree, before the holders connect
 * @property {(scene: Scene) => Promise<void>} [precede] the fault, while the writers run
 * @property {(scene: Scene) => Promise<void>} strike
 * @property {number} [durationMs] of a fault that passes
 * @property {boolean} [leavesNoQuorum] whether no two members reach each other meanwhile
 * @property {number} [lateId] a member that starts when the others serve, and therefore follows
 * @property {number} [faultyId] a follower that is not healthy
 * @property {number} [pauseMs] without writes before the fault, so that all histories are equal
 * @property {number} [writeBytes] Default: 100
 * @property {number} [writeIntervalMs] Default: 100
 * @property {number} [outageMs] the longest usual time between two writes. Default: 1,000
 * @property {boolean} [hasHostNames] whether the members know each other by name
 * @property {import('../shared/servers.mjs').Config} [config] further keys of zoo.cfg
 * @property {string[]} [javaOptions] further options of ZooKeeper's JVM
 * @property {boolean} [needsSessions] whether it leaves etcd out
 * @property {boolean} [fillsMachine] whether it keeps the processors busy, and so runs alone
 * @property {string[]} [programs] that only this situation needs
 */

/** The highest id wins an election among equal histories. */
export const faultyFollower = { lateId: 3, faultyId: 3 };

/** @param {Scene} scene */
export function faultyOf({ members }) {
  return /** @type {Member} */ (members[faultyFollower.faultyId - 1]);
}
