import type { TestContext } from 'node:test';
import { openClient } from './session-api.ts';

/** Values of the applications' leaders and standbys. */
export const applicationValues = {
  kafkaController:
    '{"version":2,"brokerid":1,"timestamp":"1798326000000","kraftControllerEpoch":-1}',
  hbaseMaster: hex('ff000000046d00ff01504255460a0d0a026d3110807d18c0843d20011000'),
  hbaseBackup: hex('ff000000046d00ff01504255460a0d0a026d3210807d18c0843d20011000'),
  solrLeader: '{"id":"72057594037927936-127.0.0.1:8983_solr-n_0000000000"}',
  hdfsActive: hex('0a026e7312036e6e311a02683120d43e28d33e'),
};

function hex(text: string): Buffer {
  return Buffer.from(text, 'hex');
}

/** Creates the znodes with which the four applications elect their leaders, below `chroot`. */
export async function electLeaders(t: TestContext, servers: string, chroot: string) {
  const { zk: leader } = await openClient(t, servers);
  const { zk: standby } = await openClient(t, servers);
  const folders = `/controller_epoch /hbase /hbase/backup-masters /overseer_elect
    /overseer_elect/election /hadoop-ha /hadoop-ha/ns`.split(/\s+/);
  for (const path of chroot === '' ? folders : ['', ...folders]) await leader.create(chroot + path);
  const values = applicationValues;
  const { id } = JSON.parse(values.solrLeader) as { id: string };
  for (const [zk, path, data] of [
    [leader, '/controller', values.kafkaController],
    [leader, '/hbase/master', values.hbaseMaster],
    [standby, '/hbase/backup-masters/m2,16000,1', values.hbaseBackup],
    [leader, `/overseer_elect/election/${id}`, null],
    [leader, '/overseer_elect/leader', values.solrLeader],
    [standby, '/overseer_elect/election/-7205759403792793-solr-1:8983_solr-n_0000000001', null],
    [leader, '/hadoop-ha/ns/ActiveStandbyElectorLock', values.hdfsActive],
  ] as const) {
    await zk.create(chroot + path, data, { mode: 'ephemeral' });
  }
  return { leader, standby };
}
