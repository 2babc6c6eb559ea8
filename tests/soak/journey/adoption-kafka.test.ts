import assert from 'node:assert/strict';
import { kafka } from '../../support/journey/layouts.ts';
import { operator } from '../../support/journey/machines.ts';
import { firstIds, Migration, migrationPeers } from '../../support/journey/migration.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  "Kafka's ensemble is adopted with its user, its SASL and its options, and new machines get them",
  migrationPeers,
  async (t) => {
    const journey = new Migration(t, kafka);
    assert.deepEqual(await journey.migrate(), ['User=kafka', 'Group=kafka']);
    await assert.rejects(journey.writeFolder(), /its clients need SASL/);
    assert.match(
      await journey.writeFolder('export MEERKAT_CLIENT_CONFIGURATION=/etc/kafka/client.properties'),
      /options of the service: java.security.auth.login.config, sessionRequire\w+, jute.maxbuffer/,
    );
    await journey.assertRefused(1, 'meerkat set-up zk1', /gets no permit/);
    await refuseOtherUser(journey);
    await journey.step('adopt, and turn the admin server on', async () => {
      await journey.run(operator, 'sed -i /admin.enableServer/d cluster/zk*/zoo.cfg');
      for (const id of firstIds) {
        journey.copy(id, id);
        const script = `systemctl stop meerkat; meerkat set-up zk${id} --remove admin.enableServer`;
        assert.match(await journey.run(id, script), /It serves/);
      }
      await journey.follow(operator, 'Adopt the ensemble', 2);
    });
    await journey.step('restart', () => journey.restartAtOnce(firstIds));
    await createLargeZnode(journey);
    await journey.operate();
    await journey.loseAndRestore(() =>
      journey.assertRefused(2, 'meerkat set-up zk2 --restore', /jaas.conf .* kafka cannot read it/),
    );
    const stat = 'meerkat shell -server zk5.example:2181 stat /large';
    assert.match(await journey.run(5, stat), /dataLength = 3000000/);
    await assert.rejects(journey.run(5, `MEERKAT_CLIENT_CONFIGURATION= ${stat}`), /auth/i);
  },
  { timeoutMs: 900_000 },
);

/** A unit with the wrong user must not lead to a `chown` of the running member's data. */
async function refuseOtherUser(journey: Migration): Promise<void> {
  const dropIn = '/etc/systemd/system/meerkat.service.d/wrong.conf';
  await journey.write(1, dropIn, ['[Service]', 'User=zookeeper']);
  await journey.assertRefused(1, 'meerkat set-up zk1', /^(?!.*chown).*belongs to the user kafka/s);
  await journey.run(1, `rm ${dropIn}`);
}

/** A member without the option `jute.maxbuffer` would refuse it. */
async function createLargeZnode(journey: Migration): Promise<void> {
  const line = 'printf "create /large %03000000d\\n" 0';
  await journey.run(1, `${line} | meerkat shell --bare -Djute.maxbuffer=4000000`);
}
