import { asZxid } from '@meerkat/protocol';
import type { SeededRandom } from '@meerkat/world';
import type { Job } from './job.ts';
import type { RandomWrites } from './random-writes.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** Builds a subtree below a new znode `base`, has an accident in it, and draws a command line. */
export async function drawJob(
  base: string,
  world: SubtreeWorld,
  random: SeededRandom,
  writes: RandomWrites,
): Promise<Job> {
  const { zk } = world.operator;
  const [parent, root] = [`${base}/p`, `${base}/p/app`];
  for (const path of [base, parent, root, `${root}2`]) await zk.create(path, writes.data());
  for (let left = 3 + random.below(30); left > 0; left--) await writes.send(zk, root, 70);
  await zk.setData(base, writes.data());
  const goodZxid = asZxid(Number(zk.lastZxid));
  const isDeleted = random.percent(45);
  for (let left = isDeleted ? random.below(6) : 1 + random.below(25); left > 0; left--)
    await writes.send(zk, root, 30);
  const command = random.percent(65) ? 'restore' : 'undo';
  if (isDeleted) await zk.deleteTree(command === 'restore' && random.percent(30) ? parent : root);
  await zk.setData(base, writes.data());
  const isRestore = command === 'restore';
  return {
    command,
    path: root,
    goodZxid,
    badZxid: asZxid(Number(zk.lastZxid)),
    source: await world.leaderFiles(),
    acl: isRestore && random.percent(50),
    deleteExtra: isRestore && random.percent(60),
    curtain: isRestore && random.percent(50),
    raise: random.percent(90),
    isSuperuser: random.percent(50),
    // The lowest value of --max-buffer, and its default.
    maxBuffer: random.percent(75) ? 1024 : 1_048_575,
  };
}
