import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { TestContext } from 'node:test';
import { Perms } from '@meerkat/protocol';
import { type Query, withClickHouse } from '../../support/applications/clickhouse.ts';
import { withClient } from '../../support/clients.ts';
import { patientHold } from '../../support/counting-writers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { listenOnLoopback } from '../../support/ports.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { assertSameTrees } from '../../support/trees.ts';
import { until } from '../../support/until.ts';

/* Tests Keeper's extensions with ClickHouse's own client, before and after the leader is killed. */

const peers = ['python', 'application chdb'] as const;
const settings = '<allow_experimental_transactions>1</allow_experimental_transactions>';
const timeoutMs = 600_000;

peerTest(
  "ClickHouse uses Keeper's operations through a change of the leader",
  peers,
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'meerkat', 'meerkat'],
      config: { ...patientHold, keeperExtensions: 'true' },
    });
    await ensemble.start();
    const members = [await ensemble.follower()];
    await withClickHouse({ members, settings }, async (query) => {
      await work(t, query, 'before');
      await (await ensemble.leader()).kill();
      await work(t, query, 'held');
      await transact(query);
      assert.equal(await counterOf(query, 'ZooKeeperInit'), 1, 'it has kept its session');
    });
    await withClickHouse({ members, settings }, async (query) => {
      await work(t, query, 'reconnected');
      await transact(query);
    });
    await ensemble.start();
    await ensemble.untilEqual();
    await assertSameTrees(ensemble);
  },
  { timeoutMs },
);

peerTest(
  "ClickHouse uses Keeper's operations on the secure ensemble, with linearizable reads",
  peers,
  async (t) => {
    const ensemble = new InitEnsemble();
    t.after(() => ensemble.close());
    await ensemble.start('keeperExtensions=true\nlinearizableReads=true\n');
    const leaderId = memberIds.find((id) =>
      /leads and serves/.test(ensemble.members.get(id)?.output ?? ''),
    );
    const followerId = memberIds.find((id) => id !== leaderId) as number;
    const members = [{ host: '127.0.0.1', port: ensemble.clientPort(followerId) }];
    const userDirectory = ensemble.user('orders');
    await withClickHouse({ members, userDirectory, settings }, async (query) => {
      await work(t, query, 'before');
      await ensemble.members.get(leaderId ?? assert.fail('a member leads'))?.close('SIGKILL');
      await work(t, query, 'held');
      await transact(query);
    });
  },
  { timeoutMs },
);

for (const keeperExtensions of ['false', 'true']) {
  peerTest(
    `ClickHouse works at the sizes of its defaults below a read-only root, with keeperExtensions=${keeperExtensions}`,
    peers,
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: ['meerkat', 'meerkat', 'meerkat'],
        config: { keeperExtensions },
      });
      await ensemble.start();
      await withClient(ensemble, async (zk) => {
        for (const path of ['/clickhouse', '/maps']) await zk.create(path, '');
        await zk.setAcl('/', [{ scheme: 'world', id: 'anyone', perms: Perms.read }]);
      });
      await withClickHouse({ members: [await ensemble.follower()] }, async (query) => {
        await query(
          `CREATE TABLE replica (key UInt32) ENGINE = ReplicatedMergeTree('/clickhouse/tables/01/replica', 'one') ORDER BY key`,
        );
        // One block of 65,409 rows is one multiRead of 7 MB, and too many for a recursive removal.
        await useMap(query, { rows: 70_000, valueBytes: 1, rowsPerInsert: 5000 });
        // The reply is longer than maxResponseBytes.
        await useMap(query, { rows: 720, valueBytes: 100_000, rowsPerInsert: 10 });
        for (const mode of ['ordered', 'unordered']) await useQueue(t, query, mode);
        assert.equal(await counterOf(query, 'ZooKeeperInit'), 1, 'it has kept its session');
      });
      await withClient(ensemble, async (zk) => {
        await zk.sync('/');
        assert.deepEqual(await zk.getChildren('/maps/large'), []);
        assert.deepEqual(await zk.getChildren('/clickhouse/queues'), []);
      });
    },
    { timeoutMs },
  );
}

/** Fills, reads and drops a KeeperMap whose paths are as long as those of a replicated table. */
async function useMap(
  query: Query,
  { rows, valueBytes, rowsPerInsert }: Record<'rows' | 'valueBytes' | 'rowsPerInsert', number>,
): Promise<void> {
  await query(
    `CREATE TABLE map (key UInt32, value String) ENGINE = KeeperMap('/large/${'m'.repeat(75)}') PRIMARY KEY key`,
  );
  for (let first = 0; first < rows; first += rowsPerInsert) {
    await query(
      `INSERT INTO map SELECT ${first} + number, repeat('v', ${valueBytes}) FROM numbers(${rowsPerInsert})`,
    );
  }
  const select = 'SELECT uniqExact(key), sum(length(value)) FROM map SETTINGS max_threads = 1';
  assert.deepEqual(await query(select), [`${rows}\t${rows * valueBytes}`]);
  await query('DROP TABLE map SYNC');
}

/** Takes more files than one batch of S3Queue has, and drops the queue. */
async function useQueue(t: TestContext, query: Query, mode: string): Promise<void> {
  const fileCount = 1200;
  await query('CREATE TABLE rows (key UInt32) ENGINE = MergeTree ORDER BY key');
  await query(
    `CREATE TABLE queue (key UInt32) ENGINE = S3Queue('${await storeOf(t, fileCount)}/*.csv', NOSIGN, 'CSV') ` +
      `SETTINGS mode = '${mode}', keeper_path = '/clickhouse/queues/${mode}'`,
  );
  await query('CREATE MATERIALIZED VIEW view TO rows AS SELECT key FROM queue');
  await until('all files are processed', async () => {
    const [count] = await query('SELECT uniqExact(key) FROM rows');
    return count === String(fileCount);
  });
  for (const table of ['view', 'queue', 'rows']) await query(`DROP TABLE ${table} SYNC`);
}

/** Uses the features that need the extensions, in tables whose names end with `round`. */
async function work(t: TestContext, query: Query, round: string): Promise<void> {
  const counted = async (what: string, requestsMax: number, run: () => Promise<unknown>) => {
    const before = await counterOf(query, 'ZooKeeperTransactions');
    await run();
    const count = (await counterOf(query, 'ZooKeeperTransactions')) - before;
    t.diagnostic(`${round}: ${what} in ${count} requests`);
    assert.ok(count > 0 && count <= requestsMax, `${what} took ${count} requests`);
  };

  const map = `map_${round}`;
  await query(
    `CREATE TABLE ${map} (key UInt32, value String) ENGINE = KeeperMap('/${map}') PRIMARY KEY key`,
  );
  await counted('KeeperMap writes 1,000 rows', 2, () =>
    query(`INSERT INTO ${map} SELECT number, toString(number) FROM numbers(1000)`),
  );
  await counted('KeeperMap reads them', 3, async () => {
    const rows = Array.from({ length: 1000 }, (_, key) => `${key}\t${key}`);
    assert.deepEqual(await query(`SELECT * FROM ${map} ORDER BY key`), rows);
  });
  const sessions = await counterOf(query, 'ZooKeeperInit');
  const tooLarge = `INSERT INTO ${map} VALUES (0, repeat('xy', 1000000))`;
  await assert.rejects(query(tooLarge), /Bad arguments/);
  assert.deepEqual(await query(`SELECT value FROM ${map} WHERE key = 0`), ['0']);
  assert.equal(await counterOf(query, 'ZooKeeperInit'), sessions, 'it has kept its session');

  const [queue, rows] = [`queue_${round}`, `rows_${round}`];
  await query(`CREATE TABLE ${rows} (key UInt32) ENGINE = MergeTree ORDER BY key`);
  // An idle queue polls, so its counts depend a little on timing.
  await counted('S3Queue takes 50 files', 70, async () => {
    await query(
      `CREATE TABLE ${queue} (key UInt32) ENGINE = S3Queue('${await storeOf(t, 50)}/*.csv', NOSIGN, 'CSV') ` +
        `SETTINGS mode = 'unordered', keeper_path = '/${queue}'`,
    );
    await query(`CREATE MATERIALIZED VIEW view_${round} TO ${rows} AS SELECT key FROM ${queue}`);
    await until('all files are processed', async () => {
      const [count] = await query(
        `SELECT count() FROM system.s3queue_metadata_cache WHERE zookeeper_path LIKE '%${queue}%' AND status = 'Processed'`,
      );
      return count === '50';
    });
  });
  assert.deepEqual(await query(`SELECT count(), uniqExact(key) FROM ${rows}`), ['50\t50']);
  await query(`DROP TABLE view_${round} SYNC`);
  await counted('S3Queue is dropped', 10, () => query(`DROP TABLE ${queue} SYNC`));
}

/** Comes after the counted work, because ClickHouse then polls its log of transactions. */
async function transact(query: Query): Promise<void> {
  await query('CREATE TABLE keys (key UInt32) ENGINE = MergeTree ORDER BY key');
  for (const [key, end] of ['COMMIT', 'ROLLBACK'].entries()) {
    for (const text of ['BEGIN TRANSACTION', `INSERT INTO keys VALUES (${key})`, end]) {
      await query(text);
    }
  }
  assert.deepEqual(await query('SELECT key FROM keys'), ['0']);
}

/** Returns a counter of ClickHouse. `ZooKeeperTransactions` are its requests without the pings. */
async function counterOf(query: Query, event: string): Promise<number> {
  return Number(await query(`SELECT value FROM system.events WHERE event = '${event}'`));
}

/** Starts an S3 service whose files have one row each, and returns the address of its bucket. */
async function storeOf(t: TestContext, fileCount: number): Promise<string> {
  const rowOf = (key: number): string => `${key}\n`;
  const entries = Array.from({ length: fileCount }, (_, key) => {
    return `<Contents><Key>${String(key).padStart(4, '0')}.csv</Key><Size>${rowOf(key).length}</Size><ETag>"1"</ETag></Contents>`;
  });
  const server = createServer(({ url = '' }, response) => {
    const key = /(\d+)\.csv/.exec(url)?.[1];
    const list = `<ListBucketResult>${entries.join('')}</ListBucketResult>`;
    const body = key === undefined ? list : rowOf(Number(key));
    response.writeHead(200, { 'content-length': body.length, etag: '"1"' }).end(body);
  });
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${await listenOnLoopback(server)}/files`;
}
