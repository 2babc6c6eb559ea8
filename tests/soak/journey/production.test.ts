import assert from 'node:assert/strict';
import { peerTest } from '../../harness/peers.ts';
import { Journey } from '../../support/journey/journey.ts';

peerTest(
  'the commands of docs/production.md work from set-up to recovery, and lose no write',
  ['network-namespaces', 'curl', 'bash'],
  async (t) => {
    const journey = new Journey([1, 2, 3, 4, 5]);
    t.after(journey.machines.close);
    const step = async (name: string, sessions: number, action: () => Promise<unknown>) => {
      t.diagnostic(name);
      await action();
      await journey.checkWrites(sessions);
    };
    await journey.setUp();
    await step('watch', 1, () => journey.watch());
    await step('back up', 1, () => journey.backUp());
    for (const id of [1, 2, 3]) await step(`examine ${id}`, 1, () => journey.examine(id));
    const leader = Number((await journey.untilHealthy(3)).leaderId);
    const followers = [1, 2, 3].filter((id) => id !== leader);
    await step('restart, the leader last', 1, () => journey.restart([...followers, leader]));
    await step('replace a disk', 1, () => journey.replaceDisk());
    await step('replace a machine', 1, () => journey.replaceMachine());
    for (const id of [4, 5]) await step(`add ${id}`, 1, () => journey.addMember(id));
    await step('restart five', 1, () => journey.restart([5, 4, 3, 2, 1]));
    for (const id of [5, 4]) await step(`remove ${id}`, 1, () => journey.removeMember(id));
    await step('recover', 2, () => journey.recover());
    await step('restart after the recovery', 2, () => journey.restart([3, 2, 1]));
    assert.deepEqual([...journey.unused], []);
  },
  { timeoutMs: 1_200_000 },
);
