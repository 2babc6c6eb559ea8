import type { Ensemble } from './ensemble.ts';
import { Load } from './load-client.ts';
import { assertSameTrees } from './trees.ts';

/**
 * Kills the leader of a serving ensemble under load, and starts it again. Checks that no
 * acknowledged write is lost and that all members have the same tree. Returns a summary.
 */
export async function surviveFailover(ensemble: Ensemble): Promise<string> {
  const load = await Load.begin(ensemble.connectString, 4);
  load.run();
  await load.untilProgress();
  const leader = await ensemble.leader();
  await leader.kill();
  await load.untilProgress();
  await ensemble.untilServing();
  leader.start();
  await leader.untilMode('follower');
  await load.untilProgress();
  await load.pauseAndCheck(ensemble.connectString);
  await load.close();
  const tree = await assertSameTrees(ensemble);
  return `${load.acknowledged} writes acknowledged, ${tree.length} znodes`;
}
