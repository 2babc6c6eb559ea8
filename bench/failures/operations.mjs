// The requests that can interrupt a healthy ensemble.
import { ConnectionLossError, connect } from '@meerkat/client';
import { faultyFollower, faultyOf } from './scene.mjs';
import { connectStringOf } from './systems.mjs';

/** @import { Member, Scene, Situation } from './scene.mjs' */

const reconfiguration = {
  needsSessions: true,
  config: { reconfigEnabled: 'true', standaloneEnabled: 'false', skipACL: 'yes' },
};

/** @type {Situation[]} */
export const operations = [
  {
    name: 'remove-follower',
    title: 'reconfig removes a follower',
    ...reconfiguration,
    ...faultyFollower,
    strike: (scene) => remove(faultyOf(scene), scene),
  },
  {
    name: 'remove-leader',
    title: 'reconfig removes the leader',
    ...reconfiguration,
    strike: (scene) => remove(scene.leader, scene),
  },
  longestStep(),
];

/**
 * @param {Member} member
 * @param {Scene} scene
 */
async function remove({ machine }, { leader }) {
  const zk = await connect(connectStringOf([leader]));
  await zk.reconfig({ leaving: `${machine.id}` }).catch((error) => {
    // A leader that is removed may close the connection before it replies.
    if (!(error instanceof ConnectionLossError)) throw error;
  });
}

/**
 * The longest step of docs/reference/limits.md.
 * @returns {Situation}
 */
function longestStep() {
  const count = 250_000;
  const batch = 1000;
  /** @type {import('@meerkat/client').ZooKeeper} */
  let owner;
  return {
    name: 'long-step',
    title: `a session with ${count.toLocaleString('en-US')} ephemerals ends`,
    needsSessions: true,
    fillsMachine: true,
    // The transaction lists all paths. ZooKeeper's followers read only 1 MB by default.
    javaOptions: ['-Djute.maxbuffer=8000000'],
    fill: async ({ leader }) => {
      owner = await connect(connectStringOf([leader]), { sessionTimeoutMs: 40_000 });
      await owner.create('/e');
      for (let first = 0; first < count; first += batch) {
        const paths = Array.from({ length: batch }, (_, n) => `/e/${first + n}`);
        await owner.multi(paths.map((path) => ({ op: 'create', path, mode: 'ephemeral' })));
      }
    },
    strike: async () => void owner.close(),
  };
}
