import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { HdfsCluster, type NameNodeId } from '../../support/applications/hdfs-cluster.ts';
import { assertNamed, withAdminServers } from '../../support/applications/named-leaders.ts';
import { jvmArguments } from '../../support/applications/programs.ts';
import { SteadyWork } from '../../support/applications/steady-work.ts';
import { withClient } from '../../support/clients.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import { Partner } from '../../support/partner.ts';

/* Tests the automatic failover of HDFS, while a client writes files. */

const lockPath = '/hadoop-ha/cluster/ActiveStandbyElectorLock';

applicationTest(
  'HDFS fails over only when its active name node dies, and keeps all files',
  { application: 'hdfs', ensemble: withAdminServers },
  async (t, ensemble) => {
    const hdfs = await HdfsCluster.start(t, ensemble.connectString);
    const untilActive = async (id: NameNodeId): Promise<void> => {
      await hdfs.untilActive(id);
      const leader = `${id}, localhost:${hdfs.portOf(id)}`;
      await assertNamed(ensemble, { layout: 'hdfs', leader, standbys: [] });
    };
    await untilActive('nn1');
    const args = await jvmArguments('hdfs', 'HdfsFiles', hdfs.jvmOptions());
    await Partner.with('java', args, async (client) => {
      const work = new SteadyWork(t, (index) => client.ask('write', index, `text-${index}`));
      await work.untilProgress();
      const lock = await lockOf(ensemble);

      await disturb(ensemble, async () => {
        await work.untilProgress();
        assert.deepEqual(await hdfs.activeIds(), ['nn1']);
      });
      assert.deepEqual(await lockOf(ensemble), lock);

      // The controller sees its name node die, and closes its session.
      await hdfs.kill('name node', 'nn1');
      await untilActive('nn2');
      await work.untilProgress();
      await hdfs.startNameNode('nn1');

      // A whole machine dies, and the session of its controller expires.
      await hdfs.kill('controller', 'nn2');
      await hdfs.kill('name node', 'nn2');
      await untilActive('nn1');
      await work.untilProgress();

      const count = await work.stop();
      const written = Array.from({ length: count }, (_, index) => `${index}=text-${index}`);
      assert.deepEqual((await client.ask('read')).split(' ').sort(), written.sort());
      t.diagnostic(`${count} files`);
    });
  },
);

function lockOf(ensemble: Ensemble): Promise<unknown> {
  return withClient(ensemble, async (zk) => {
    await zk.sync(lockPath);
    return zk.getData(lockPath);
  });
}
