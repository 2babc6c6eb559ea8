import type { Ensemble } from './ensemble.ts';
import type { ServerProcess } from './server-process.ts';

/**
 * Restarts the followers first, then the leader. Waits until the member serves and all clients have
 * written before the next one.
 *
 * @param change is called while a member is stopped
 * @param afterEach is called before the next member is stopped
 */
export async function replaceAll(
  ensemble: Ensemble,
  load: { untilProgress(): Promise<unknown> },
  change: (member: ServerProcess) => void,
  afterEach?: () => Promise<void>,
): Promise<void> {
  const leader = await ensemble.leader();
  for (const member of [...ensemble.without(leader), leader]) {
    await member.stop();
    change(member);
    member.start();
    await member.untilServing();
    await ensemble.untilServing();
    await load.untilProgress();
    await afterEach?.();
  }
}
