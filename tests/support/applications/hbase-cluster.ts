import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import type { RunningProgram } from '../running-program.ts';
import { hadoopSite } from './hadoop-site.ts';
import { applicationPatienceMs, type JvmOptions, startJvm } from './programs.ts';

/** A master or a region server. */
export interface HBaseServer {
  readonly port: number;
  readonly program: RunningProgram;
}

/** HBase in its distributed mode, on the local file system. */
export interface HBaseCluster {
  readonly master: HBaseServer;
  readonly standby: HBaseServer;
  readonly regionServers: readonly HBaseServer[];
  /** The options of a client's JVM. */
  readonly clientOptions: JvmOptions;
}

/** The packages of the JDK that HBase's start script opens. */
const javaOptions = [
  'java.nio',
  'sun.nio.ch',
  'java.lang',
  'java.lang.reflect',
  'java.io',
  'java.util',
  'java.util.concurrent',
  'jdk.internal.ref',
  'jdk.internal.misc',
].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);

const mainClasses = {
  master: 'org.apache.hadoop.hbase.master.HMaster',
  regionserver: 'org.apache.hadoop.hbase.regionserver.HRegionServer',
};

/** Starts two masters and two region servers, and waits until they serve. */
export async function startHBase(t: TestContext, connectString: string): Promise<HBaseCluster> {
  const common = settingsOf(temporaryDirectory('hbase'), connectString);
  const optionsOf = (own = {}): JvmOptions => ({
    javaOptions,
    classPath: [hadoopSite('hbase-site.xml', { ...common, ...own })],
  });
  const start = async (role: keyof typeof mainClasses, own = {}): Promise<HBaseServer> => {
    const port = await freePort();
    const options = optionsOf({ ...own, [`hbase.${role}.port`]: port });
    return { port, program: await startJvm(t, 'hbase', [mainClasses[role], 'start'], options) };
  };
  const master = await start('master', { 'hbase.master.wait.on.regionservers.mintostart': 2 });
  await master.program.printed(/Registered as active master/, applicationPatienceMs);
  const regionServers = [await start('regionserver'), await start('regionserver')];
  const standby = await start('master');
  await master.program.printed(/Master has completed initialization/, applicationPatienceMs);
  await standby.program.printed(/Another master is the active master/, applicationPatienceMs);
  return { master, standby, regionServers, clientOptions: optionsOf() };
}

function settingsOf(folder: string, connectString: string) {
  return {
    'hbase.zookeeper.quorum': connectString,
    'zookeeper.session.timeout': 30_000,
    'hbase.cluster.distributed': true,
    'hbase.rootdir': `file://${folder}/root`,
    'hbase.tmp.dir': `${folder}/tmp`,
    // The usual local file system holds back the end of a log for its checksum, which a kill loses.
    'fs.file.impl': 'org.apache.hadoop.fs.RawLocalFileSystem',
    'hbase.unsafe.stream.capability.enforce': false,
    'hbase.wal.provider': 'filesystem',
    'hbase.master.hostname': 'localhost',
    'hbase.master.ipc.address': '127.0.0.1',
    'hbase.master.info.port': -1,
    'hbase.unsafe.regionserver.hostname': 'localhost',
    'hbase.regionserver.ipc.address': '127.0.0.1',
    'hbase.regionserver.info.port': -1,
    'hbase.client.retries.number': 100,
  };
}
