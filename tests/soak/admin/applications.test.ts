import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LockList } from '@meerkat/api';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { aclFor } from '../../support/admin/api-user.ts';
import { applicationValues, electLeaders } from '../../support/admin/application-trees.ts';
import { getApi, sessionKeys, superuser } from '../../support/admin/session-api.ts';
import { runMeerkat } from '../../support/meerkat.ts';

test('the tools understand the trees of Kafka, HBase, Solr and HDFS', async (suite) => {
  const { server, url } = await startAdminServer(sessionKeys);
  suite.after(() => server.stop());
  await electLeaders(suite, server.connectString, '');
  const { leader } = await electLeaders(suite, server.connectString, '/prod');
  const locks = async (path: string, authorization?: string): Promise<string[]> => {
    const list = await getApi<LockList>(url, `/locks?path=${path}`, authorization);
    return list.locks.map(({ path, layout, holders, waiters }) =>
      [path, layout, ...[holders, waiters].map((all) => all.map(({ label }) => label))].join('|'),
    );
  };
  const output = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runMeerkat(args, { env: { MEERKAT_STORE: '' } });
    assert.equal(code, 0, stderr);
    return stdout;
  };

  await suite.test('leaders and standbys have their own names, also below a chroot', async () => {
    const expected = [
      '/hbase/master|hbase|localhost:14210|localhost:14213',
      '/overseer_elect/leader|solr|127.0.0.1:24310_solr|solr-1:8983_solr',
      '/controller|kafka|broker 1|',
      '/hadoop-ha/ns/ActiveStandbyElectorLock|hdfs|nn1, localhost:27315|',
    ];
    const below = expected.map((line) => `/prod${line}`);
    assert.deepEqual(await locks('/prod'), below);
    assert.deepEqual((await locks('/')).sort(), [...expected, ...below].sort());
    assert.deepEqual(await locks('/hbase/master'), expected.slice(0, 1));
  });

  await suite.test('the shell finds the same leaders with the rights of its session', async () => {
    const shell = (path: string) =>
      output('shell', '-server', `${server.connectString}/prod`, 'locks', path);
    const table = await shell('/');
    for (const kind of ['Kafka controller', 'HBase master', 'Solr overseer', 'HDFS active name']) {
      assert.match(table, new RegExp(kind));
    }
    assert.match(await shell('/controller'), /\(broker 1\) has been the Kafka controller/);
    assert.match(await shell('/hbase/master'), /holds .*localhost:14210.*\nwaits .*:14213/);
  });

  await suite.test('znodes of other programs with these names are no leaders', async () => {
    await leader.create('/other');
    await leader.create('/other/election');
    for (const name of ['controller', 'master', 'leader', 'election/1-a-n_0000000000']) {
      await leader.create(`/other/${name}`, '', { mode: 'ephemeral' });
    }
    assert.deepEqual(await locks('/other'), []);
    assert.match(await output('shell', '-server', server.connectString, 'locks', '/other'), /^No/);
  });

  await suite.test('a visitor sees only the names and elections that it may read', async () => {
    await leader.setAcl('/prod/controller', aclFor('kafka:secret'));
    await leader.setAcl('/prod/hbase', aclFor('hbase:secret'));
    assert.deepEqual(await locks('/prod/controller'), ['/prod/controller|kafka||']);
    assert.match(String(await locks('/prod/controller', superuser)), /broker 1/);
    assert.deepEqual(await locks('/prod/hbase'), []);
  });

  await suite.test('show, history and diff print the fields of binary values', async () => {
    await leader.setData('/hbase/master', applicationValues.hbaseBackup);
    await leader.setData('/hbase/master', applicationValues.hbaseNextMaster);
    const past = (...args: string[]) =>
      output('history', ...args, '/hbase/master', '--source', join(server.directory, 'zoo.cfg'));
    assert.match(
      await past('show'),
      /data +\{"1":\{"1":"localhost","2":14213,.*\n +\(binary, shown as/,
    );
    assert.match(
      await past(),
      /the readable part is the same\n.*1\.2: 14210 -> 14213.*\n.*binary; \+ \{"1":\{"1":"localhost"/,
    );
    assert.match(
      await past('diff', '--json'),
      /"kind":"binary".*"readable":\{"kind":"json".*14213/,
    );
  });
});
