// The orders in which the participants of a recipe take their steps.
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * @typedef {object} Scene
 * @property {number[]} all the indexes of the participants
 * @property {(step: import('./libraries.mjs').Step, index: number) => Promise<unknown>} take
 * @property {() => Promise<unknown>} quiet waits until no more requests arrive
 * @property {import('@meerkat/client').ZooKeeper} zk a client whose requests do not count
 * @property {string} path
 */

/** @type {(scene: Scene, step: import('./libraries.mjs').Step) => Promise<unknown>} */
const allTake = ({ all, take, quiet }, step) =>
  Promise.all(all.map((index) => take(step, index))).then(quiet);

/** @param {Scene} scene */
async function untilEmpty({ zk, path }) {
  while ((await zk.exists(path))?.numChildren) await sleep(5);
}

/** @satisfies {Record<string, (scene: Scene) => Promise<unknown>>} */
export const loads = {
  async turns({ all, take, quiet }) {
    await take('enter', 0);
    const others = all.slice(1).map((one) => take('enter', one).then(() => take('leave', one)));
    await Promise.all([...others, quiet().then(() => take('leave', 0))]);
  },
  async together(scene) {
    await allTake(scene, 'enter');
    await allTake(scene, 'leave');
  },
  calls: ({ take }) => take('enter', 0),
  async readers(scene) {
    await allTake(scene, 'enter');
    await scene.take('write', 0).then(scene.quiet);
    await allTake(scene, 'leave');
  },
  async znodes({ all, take, quiet, zk, path }) {
    const instance = (/** @type {number} */ id) =>
      JSON.stringify({ name: path.slice(1), id: `${id}`, serviceType: 'STATIC' });
    await Promise.all(all.map((id) => zk.create(`${path}/${id}`, instance(id))));
    await take('enter', 0).then(quiet);
    await Promise.all(all.map((id) => zk.setData(`${path}/${id}`, instance(id)))).then(quiet);
    await take('leave', 0);
  },
  async producers(scene) {
    await allTake(scene, 'write');
    await scene.take('enter', 0);
    await untilEmpty(scene).then(scene.quiet);
    await scene.take('leave', 0);
  },
  async consumers(scene) {
    await allTake(scene, 'enter');
    for (let item = 0; item < 5; item++) {
      await scene.take('write', 0);
      await untilEmpty(scene).then(scene.quiet);
    }
    await allTake(scene, 'leave');
  },
};
