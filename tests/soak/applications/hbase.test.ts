import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { type HBaseServer, startHBase } from '../../support/applications/hbase-cluster.ts';
import { assertNamed, withAdminServers } from '../../support/applications/named-leaders.ts';
import { jdkProgram, jvmArguments } from '../../support/applications/programs.ts';
import { SteadyWork } from '../../support/applications/steady-work.ts';
import { Partner } from '../../support/partner.ts';
import { until } from '../../support/until.ts';

/* Tests the failover of HBase's master and of a region server, while a client writes rows. */

applicationTest(
  'HBase replaces a dead master and region server, and keeps all rows',
  { application: 'hbase', ensemble: withAdminServers },
  async (t, ensemble) => {
    const hbase = await startHBase(t, ensemble.connectString);
    const { master, standby, regionServers } = hbase;
    const args = await jvmArguments('hbase', 'HBaseRows', hbase.clientOptions);
    await Partner.with(jdkProgram('hbase', 'java'), args, async (client) => {
      const work = new SteadyWork(t, (index) => client.ask('put', keyOf(index), `text-${index}`));
      const all = `master=${master.port} standby=${standby.port} regions=${portsOf(regionServers)}`;
      await until('all servers have joined', async () => (await client.ask('servers')) === all);

      await disturb(ensemble, async () => {
        await client.ask('flush');
        await work.untilProgress();
        assert.equal(await client.ask('servers'), all);
      });
      await assertNamed(ensemble, {
        layout: 'hbase',
        leader: nameOf(master),
        standbys: [nameOf(standby)],
      });

      // The location of the table hbase:meta is in ZooKeeper, so its server is the one to kill.
      const metaPort = Number(await client.ask('meta'));
      const victim = regionServers.find(({ port }) => port === metaPort);
      const survivor = regionServers.find(({ port }) => port !== metaPort);
      assert.ok(victim !== undefined && survivor !== undefined);
      await Promise.all([master, victim].map(({ program }) => program.close('SIGKILL')));
      await work.untilProgress();
      assert.equal(
        await client.ask('servers'),
        `master=${standby.port} standby= regions=${survivor.port}`,
      );
      assert.equal(Number(await client.ask('meta')), survivor.port);
      await assertNamed(ensemble, { layout: 'hbase', leader: nameOf(standby), standbys: [] });

      const count = await work.stop();
      const written = Array.from({ length: count }, (_, index) => `${keyOf(index)}=text-${index}`);
      assert.deepEqual((await client.ask('scan')).split(' ').sort(), written.sort());
      t.diagnostic(`${count} rows`);
    });
  },
);

/** Spreads the rows over the table's four regions. */
function keyOf(index: number): string {
  return `${index % 4}-${index}`;
}

function nameOf({ port }: HBaseServer): string {
  return `localhost:${port}`;
}

function portsOf(servers: readonly HBaseServer[]): string {
  return servers
    .map(({ port }) => port)
    .sort((a, b) => a - b)
    .join();
}
