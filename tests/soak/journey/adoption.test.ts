import assert from 'node:assert/strict';
import { debian } from '../../support/journey/layouts.ts';
import { Migration, migrationPeers } from '../../support/journey/migration.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  "an ensemble with Debian's layout is migrated and adopted, and gets a backup, a new member, an undo and a restore",
  migrationPeers,
  async (t) => {
    const journey = new Migration(t, debian);
    assert.deepEqual(await journey.migrate(), []);
    assert.match(await journey.writeFolder(), /reconfigEnabled.*superDigest/);
    await journey.step('adopt', () => journey.setUpAtOnce());
    await journey.operate();
    await journey.step('complete the lines for Curator', () => journey.completeLines());
    await journey.step('go back to ZooKeeper, and return', () => journey.goBack(3));
    await journey.loseAndRestore();
  },
  { timeoutMs: 900_000 },
);
