import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { withClickHouse } from '../../support/applications/clickhouse.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { SteadyWork } from '../../support/applications/steady-work.ts';
import { withClient } from '../../support/clients.ts';

/*
 * Tests ClickHouse's own client of ZooKeeper, with what chdb offers. It has no table
 * system.zookeeper, and its replicated tables stay read-only, since it has no port for replicas.
 */

const mapTable = `CREATE TABLE map (key UInt32, value String) ENGINE = KeeperMap('/map') PRIMARY KEY key`;

const replicaTable = (name: string, columns = 'key UInt32'): string =>
  `CREATE TABLE ${name} (${columns}) ENGINE = ReplicatedMergeTree('/tables/replicated', '${name}') ORDER BY key`;

applicationTest(
  'ClickHouse keeps rows, serial numbers and replicas in ZooKeeper',
  { application: 'chdb', peers: ['python'] },
  (t, ensemble) =>
    withClickHouse(ensemble, async (query) => {
      await query(mapTable);
      await query(replicaTable('one'));
      const work = new SteadyWork(t, (index) =>
        query(`INSERT INTO map SELECT ${index} * 10 + number, 'first' FROM numbers(10)`),
      );
      await work.untilProgress();

      const serials: string[] = [];
      await disturb(ensemble, async () => {
        await work.untilProgress();
        serials.push(...(await query(`SELECT generateSerialID('serial') FROM numbers(2)`)));
      });
      assert.equal(serials.join(), '0,1,2,3,4,5,6,7');

      const count = 10 * (await work.stop());
      await query(`ALTER TABLE map UPDATE value = 'second' WHERE key % 2 = 0`);
      await query('DELETE FROM map WHERE key < 5');
      await assert.rejects(
        query(
          `INSERT INTO map SETTINGS keeper_map_strict_mode = 1 VALUES (0, 'new'), (5, 'again')`,
        ),
        /Node exists/,
      );
      const rows = Array.from(
        { length: count },
        (_, key) => `${key}\t${key % 2 ? 'first' : 'second'}`,
      );

      await withClickHouse(ensemble, async (other) => {
        await other(mapTable);
        assert.deepEqual(await other('SELECT * FROM map ORDER BY key'), rows.slice(5));
        await assert.rejects(other(replicaTable('two', 'key String')), /INCOMPATIBLE_COLUMNS/);
        await other(replicaTable('two'));
        assert.deepEqual(await other('SELECT total_replicas FROM system.replicas'), ['2']);
        for (const table of ['map', 'two']) await other(`DROP TABLE ${table} SYNC`);
      });
      for (const table of ['map', 'one']) await query(`DROP TABLE ${table} SYNC`);
      await withClient(ensemble, async (zk) => {
        await zk.sync('/');
        assert.deepEqual(await zk.getChildren('/maps'), []);
        // With both servers, chdb's last multi fails and leaves this marker.
        assert.deepEqual(await zk.getChildren('/tables/replicated'), ['dropped']);
      });
      t.diagnostic(`${count} rows`);
    }),
);
