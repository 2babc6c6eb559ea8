import assert from 'node:assert/strict';
import { Journey, onCallHeadings } from '../../support/journey/journey.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  'the commands of the guides work from set-up to recovery, and lose no write',
  ['network-namespaces', 'util-linux', 'curl', 'bash'],
  async (t) => {
    const journey = new Journey([1, 2, 3, 4, 5, 6, 7]);
    t.after(journey.machines.close);
    const step = async (name: string, sessions: number, action: () => Promise<unknown>) => {
      t.diagnostic(name);
      await action();
      const waitMs = await journey.checkWrites(sessions);
      t.diagnostic(`the longest wait for a write: ${waitMs} ms`);
      // A lost leader or quorum would cost at least `syncLimit`.
      assert.ok(name === 'recover' || waitMs < 10_000, `${name}: no write for ${waitMs} ms`);
    };
    await journey.setUp();
    await step('watch', 1, () => journey.watch());
    await step('back up', 1, () => journey.backUp([1, 2, 3]));
    await step('undo a deletion', 1, () => journey.undo());
    await step('repeat the set-up', 1, () => journey.repeatSetUp());
    await step('set up in a loop', 1, () => journey.setUpInLoop());
    await step('share the folder', 1, () => journey.shareFolder());
    await step('restart all at once', 1, () => journey.restartAtOnce([1, 2, 3]));
    const leader = Number((await journey.untilHealthy([1, 2, 3])).leaderId);
    const followers = [1, 2, 3].filter((id) => id !== leader);
    await step('restart, the leader last', 1, () => journey.restart([...followers, leader]));
    await step('replace a disk', 1, () => journey.replaceAtSameHost('disk'));
    await step('replace a machine, same name', 1, () => journey.replaceAtSameHost('machine'));
    await step('add a member', 1, () => journey.addMember());
    await step('remove a member', 1, () => journey.removeMember());
    await step('replace a machine, new name', 1, () => journey.replaceMachine());
    await step('restart the voters behind observers', 1, () => journey.restartBehindObservers());
    await step('change the role of an observer', 1, () => journey.changeRole());
    await step('the new members back up', 1, () => journey.backUp([5, 6]));
    await step('restart the observers at once', 1, () => journey.restartAtOnce([6, 7]));
    await step('rebuild the folder', 1, () => journey.rebuildFolder([2, 3, 5, 6, 7]));
    await step('recover', 2, () => journey.recover([2, 3, 5], [6, 7]));
    await step('restart after the recovery', 2, () => journey.restart([7, 6, 5, 3, 2]));
    const ofMigration = [
      'Keep your own zoo.cfg',
      'Adopt the ensemble',
      'Go back to ZooKeeper',
      'Monitor a migrated ensemble',
      'Curator knows only some members',
    ];
    assert.deepEqual(journey.unusedHeadings.sort(), [...onCallHeadings, ...ofMigration].sort());
  },
  { timeoutMs: 1_800_000 },
);
