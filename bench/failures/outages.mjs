// The faults that pass after a time, or stay.
import { setTimeout as delay } from 'node:timers/promises';
import { faultyFollower, faultyOf } from './scene.mjs';

/** @import { Member, Scene, Situation } from './scene.mjs' */

/**
 * `end` undoes `strike`. By default, it repairs the network.
 * @typedef {Situation & { end?: (scene: Scene) => Promise<void> }} Outage
 */

const durationsSeconds = [1, 3, 6, 12];
const lostPercent = 30;

/** @type {Outage[]} */
const kinds = [
  ...outagesOf('leader', ({ leader }) => leader),
  ...outagesOf('follower', faultyOf).map((outage) => ({ ...outage, ...faultyFollower })),
  {
    name: 'links-down',
    title: 'no member reaches another',
    leavesNoQuorum: true,
    strike: ({ network }) => network.separate(network.machines, network.machines),
  },
  {
    name: 'network-down',
    title: 'the whole network is down',
    leavesNoQuorum: true,
    strike: ({ network }) => network.cutOff(network.machines),
  },
  {
    name: 'packet-loss',
    title: `${lostPercent} % of all packets are lost`,
    // TCP waits for seconds after repeated losses.
    outageMs: 10_000,
    strike: ({ network }) => network.losePackets(lostPercent),
  },
];

/** @type {Situation[]} */
export const outages = kinds.flatMap(({ end = ({ network }) => network.repair(), ...kind }) => [
  ...durationsSeconds.map((seconds) => ({
    ...kind,
    name: `${kind.name}-${seconds}`,
    kind: kind.name,
    title: `${kind.title}, ${seconds} s`,
    durationMs: seconds * 1000,
    strike: async (/** @type {Scene} */ scene) => {
      await Promise.all([kind.strike(scene), delay(seconds * 1000)]);
      await end(scene);
    },
  })),
  { ...kind, name: `${kind.name}-forever`, kind: kind.name, title: `${kind.title}, forever` },
]);

/**
 * @param {string} role
 * @param {(scene: Scene) => Member} memberOf
 * @returns {Outage[]}
 */
function outagesOf(role, memberOf) {
  return [
    {
      name: `${role}-paused`,
      title: `${role} paused`,
      strike: async (scene) => memberOf(scene).server.signal('SIGSTOP'),
      end: async (scene) => memberOf(scene).server.signal('SIGCONT'),
    },
    {
      name: `${role}-isolated`,
      title: `${role} cut off from the members`,
      strike: (scene) => scene.network.separate([memberOf(scene).machine], scene.network.machines),
    },
    {
      name: `${role}-dead`,
      title: `${role} without power`,
      strike: async (scene) => {
        const { machine, server } = memberOf(scene);
        await scene.network.cutOff([machine]);
        await server.kill();
      },
      end: async (scene) => {
        await scene.network.repair();
        memberOf(scene).server.start();
      },
    },
  ];
}
