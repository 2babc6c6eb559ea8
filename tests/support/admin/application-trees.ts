import type { TestContext } from 'node:test';
import { openClient } from './session-api.ts';

/** Values that Kafka, HBase, Solr and HDFS have written in runs of `npm run soak applications`. */
export const applicationValues = {
  kafkaController:
    '{"version":2,"brokerid":1,"timestamp":"1798326667237","kraftControllerEpoch":-1}',
  hbaseMaster: bytes(
    '/wAAABRtYXN0ZXI6MTQyMTC3jPiXP96+7VBCVUYKFQoJbG9jYWxob3N0EIJvGJfKh6WrNBAAGP////8P',
  ),
  hbaseBackup: bytes(
    '/wAAABRtYXN0ZXI6MTQyMTOpV0NI9eHK8VBCVUYKFQoJbG9jYWxob3N0EIVvGIfHiKWrNBAAGP////8P',
  ),
  /** The same fields as `hbaseBackup`, behind another header. */
  hbaseNextMaster: bytes(
    '/wAAABRtYXN0ZXI6MTQyMTNpPc7AuiKYI1BCVUYKFQoJbG9jYWxob3N0EIVvGIfHiKWrNBAAGP////8P',
  ),
  solrLeader: '{\n  "id":"261970343692992513-127.0.0.1:24310_solr-n_0000000000"}',
  hdfsActive: bytes('CgdjbHVzdGVyEgNubjEaCWxvY2FsaG9zdCCz1QEotdUB'),
};

function bytes(base64: string): Buffer {
  return Buffer.from(base64, 'base64');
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
    [standby, '/hbase/backup-masters/localhost,14213,1798326854535', values.hbaseBackup],
    [leader, `/overseer_elect/election/${id}`, null],
    [leader, '/overseer_elect/leader', values.solrLeader],
    [standby, '/overseer_elect/election/-7205759403792793-solr-1:8983_solr-n_0000000001', null],
    [leader, '/hadoop-ha/ns/ActiveStandbyElectorLock', values.hdfsActive],
  ] as const) {
    await zk.create(chroot + path, data, { mode: 'ephemeral' });
  }
  return { leader, standby };
}
