import type { Ensemble } from '../ensemble.ts';
import { replaceAll } from '../replace-all.ts';
import type { ServerProcess, Target } from '../server-process.ts';

/** Resolves when the application has done further work, at best work that needs ZooKeeper. */
export type Progress = () => Promise<unknown>;

/**
 * Kills the leader with SIGKILL and starts it again, then restarts all members one by one. The
 * application must make progress without the leader, and after each restart.
 */
export async function disturb(ensemble: Ensemble, untilProgress: Progress): Promise<void> {
  const leader = await ensemble.leader();
  await leader.kill();
  await ensemble.leader();
  await untilProgress();
  leader.start();
  await restartMembers(ensemble, untilProgress);
}

/**
 * Restarts the members one by one, the leader last, as docs/guides/migrating.md says.
 *
 * @param target replaces the members. Default: they stay what they are
 */
export async function restartMembers(
  ensemble: Ensemble,
  untilProgress: Progress,
  target?: Target,
): Promise<void> {
  await ensemble.untilHealthy();
  const change = (member: ServerProcess): void => {
    member.target = target ?? member.target;
  };
  await replaceAll(ensemble, { untilProgress }, change, () => ensemble.untilHealthy());
}
