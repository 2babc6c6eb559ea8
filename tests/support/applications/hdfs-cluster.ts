import assert from 'node:assert/strict';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import type { RunningProgram } from '../running-program.ts';
import { until } from '../until.ts';
import { hadoopSite } from './hadoop-site.ts';
import { applicationPatienceMs, type JvmOptions, startJvm } from './programs.ts';

/** The ids of the name nodes. */
export const nameNodeIds = ['nn1', 'nn2'] as const;

/** The id of a name node. */
export type NameNodeId = (typeof nameNodeIds)[number];

const nameNodeClass = 'org.apache.hadoop.hdfs.server.namenode.NameNode';
const controllerClass = 'org.apache.hadoop.hdfs.tools.DFSZKFailoverController';

type Settings = Record<string, string | number | boolean>;

/**
 * HDFS with automatic failover: two name nodes and their controllers, a journal and a data node.
 */
export class HdfsCluster {
  readonly #t: TestContext;
  readonly #settings: Settings;
  readonly #programs = new Map<string, RunningProgram>();

  private constructor(t: TestContext, settings: Settings) {
    this.#t = t;
    this.#settings = settings;
  }

  /** Formats the file system and its znode, and starts all servers. */
  static async start(t: TestContext, connectString: string): Promise<HdfsCluster> {
    const folder = temporaryDirectory('hdfs');
    const cluster = new HdfsCluster(t, await settingsOf(folder, connectString));
    const journal = await cluster.#start(['org.apache.hadoop.hdfs.qjournal.server.JournalNode']);
    await journal.printed(/IPC Server listener on \d+: starting/, applicationPatienceMs);
    await cluster.#run([nameNodeClass, '-format', '-nonInteractive']);
    cpSync(join(folder, 'nn1'), join(folder, 'nn2'), { recursive: true });
    await cluster.#run([controllerClass, '-formatZK', '-nonInteractive']);
    await cluster.#start(['org.apache.hadoop.hdfs.server.datanode.DataNode']);
    for (const id of nameNodeIds) {
      await cluster.startNameNode(id);
      await cluster.startController(id);
    }
    return cluster;
  }

  /** The options of a JVM on the machine of a name node. */
  jvmOptions(id: NameNodeId = 'nn1'): JvmOptions {
    const site = hadoopSite('hdfs-site.xml', { ...this.#settings, 'dfs.ha.namenode.id': id });
    // The web servers need these folders. Their pages are only in Hadoop's tarball.
    for (const name of ['hdfs', 'journal', 'datanode', 'static']) {
      mkdirSync(join(site, 'webapps', name), { recursive: true });
    }
    return { classPath: [site] };
  }

  /** The port of a name node for clients. */
  portOf(id: NameNodeId): number {
    return Number(String(this.#settings[`dfs.namenode.rpc-address.cluster.${id}`]).split(':')[1]);
  }

  /** Starts a name node and waits until it answers. */
  async startNameNode(id: NameNodeId): Promise<void> {
    const program = await this.#start([nameNodeClass], id);
    this.#programs.set(`name node ${id}`, program);
    await program.printed(/Starting services required for standby state/, applicationPatienceMs);
  }

  /** Starts a failover controller and waits until it has taken part in the election. */
  async startController(id: NameNodeId): Promise<void> {
    const program = await this.#start([controllerClass], id);
    this.#programs.set(`controller ${id}`, program);
    await program.printed(/Successfully transitioned NameNode/, applicationPatienceMs);
  }

  /** Kills a process with SIGKILL. */
  async kill(role: 'name node' | 'controller', id: NameNodeId): Promise<void> {
    await this.#programs.get(`${role} ${id}`)?.close('SIGKILL');
  }

  /** The name nodes that say that they are active. */
  async activeIds(): Promise<NameNodeId[]> {
    const active: NameNodeId[] = [];
    for (const id of nameNodeIds) {
      const address = this.#settings[`dfs.namenode.http-address.cluster.${id}`];
      const response = await fetch(`http://${address}/isActive`, { method: 'HEAD' }).catch(
        () => {},
      );
      if (response?.ok === true) active.push(id);
    }
    return active;
  }

  /** Waits until a name node is active, and no other. */
  async untilActive(id: NameNodeId): Promise<void> {
    await until(`only ${id} is active`, async () => (await this.activeIds()).join() === id, {
      deadlineMs: applicationPatienceMs,
      detail: () => this.#programs.get(`controller ${id}`)?.output.slice(-8000) ?? '',
    });
  }

  #start(command: readonly [string, ...string[]], id?: NameNodeId): Promise<RunningProgram> {
    return startJvm(this.#t, 'hdfs', command, this.jvmOptions(id));
  }

  async #run(command: readonly [string, ...string[]]): Promise<void> {
    const program = await this.#start(command);
    assert.equal(await program.exitCode, 0, program.output);
  }
}

async function settingsOf(folder: string, connectString: string): Promise<Settings> {
  const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
  const journal = await address();
  const settings: Settings = {
    'ha.zookeeper.quorum': connectString,
    'ha.zookeeper.session-timeout.ms': 20_000,
    'dfs.ha.automatic-failover.enabled': true,
    // The journal node admits only one writer.
    'dfs.ha.fencing.methods': 'shell(true)',
    'fs.defaultFS': 'hdfs://cluster',
    'hadoop.tmp.dir': folder,
    'dfs.nameservices': 'cluster',
    'dfs.ha.namenodes.cluster': nameNodeIds.join(),
    'dfs.namenode.shared.edits.dir': `qjournal://${journal}/cluster`,
    'dfs.namenode.safemode.extension': 0,
    'dfs.journalnode.edits.dir': join(folder, 'journal'),
    'dfs.journalnode.rpc-address': journal,
    'dfs.journalnode.http-address': await address(),
    'dfs.journalnode.enable.sync': false,
    'dfs.datanode.hostname': '127.0.0.1',
    'dfs.datanode.address': await address(),
    'dfs.datanode.ipc.address': await address(),
    'dfs.datanode.http.address': await address(),
    'dfs.heartbeat.interval': 1,
    'dfs.replication': 1,
    'dfs.client.failover.proxy.provider.cluster':
      'org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider',
    'dfs.client.failover.max.attempts': 300,
    'dfs.client.failover.sleep.max.millis': 1000,
    'dfs.client.block.write.locateFollowingBlock.retries': 10,
    'ipc.client.connect.max.retries': 1,
  };
  for (const id of nameNodeIds) {
    settings[`dfs.namenode.name.dir.cluster.${id}`] = `file://${join(folder, id)}`;
    settings[`dfs.namenode.rpc-address.cluster.${id}`] = await address();
    settings[`dfs.namenode.http-address.cluster.${id}`] = await address();
    settings[`dfs.ha.zkfc.port.cluster.${id}`] = await freePort();
  }
  return settings;
}
