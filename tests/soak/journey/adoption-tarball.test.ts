import assert from 'node:assert/strict';
import { superuser, tarball } from '../../support/journey/layouts.ts';
import { Migration, migrationPeers } from '../../support/journey/migration.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  'a tarball in /usr/local, with 0.0.0.0 in its own lines, is adopted with its paths and its superuser',
  migrationPeers,
  async (t) => {
    const journey = new Migration(t, tarball);
    assert.deepEqual(await journey.migrate(), [
      'ReadWritePaths=/usr/local/zookeeper/data /usr/local/zookeeper/logs',
    ]);
    assert.match(
      await journey.writeFolder(`export MEERKAT_AUTH='digest ${superuser}'`),
      /options of the service: \S+superDigest.*quorumListenOnAllIPs, db.autocreate\.$/ms,
    );
    await journey.step('adopt', () => journey.setUpAtOnce());
    assert.doesNotMatch(await journey.run(2, 'meerkat shell config'), /=0\.0\.0\.0/);
    await journey.run(2, ': </dev/tcp/127.0.0.1/3888');
    await journey.operate();
    await journey.loseAndRestore(() =>
      journey.assertRefused(2, 'meerkat set-up zk2 --restore', /zookeeper does not exist/),
    );
  },
  { timeoutMs: 900_000 },
);
