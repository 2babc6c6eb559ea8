import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram, runProgramOk, track } from '../../support/child-processes.ts';
import { isServing } from '../../support/four-letter-words.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest, zooKeeperClassPath } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

/*
 * Runs the scripts of the image with the variables of the Dockerfile, without a container. Their
 * steps as root need one, and are tested in tests/release/image/.
 */

const peers = ['bash', 'nc', 'util-linux'] as const;
const dockerfile = readFileSync(join(repositoryRoot, 'deploy/Dockerfile'), 'utf8');
const imageCommand = JSON.parse(/^CMD (.*)/m.exec(dockerfile)?.[1] ?? '') as string[];

/** Makes root look like another user, who can still read the repository. */
const asUser = process.getuid?.() === 0 ? ['unshare', '--map-user=1000', '--map-group=1000'] : [];

type Variables = Readonly<Record<string, string>>;

/** A temporary directory in place of the root of a container. */
class Container {
  readonly root = temporaryDirectory('image');
  readonly #entrypoint = join(this.root, 'docker-entrypoint.sh');
  readonly #env: Record<string, string>;

  constructor(variables: Variables | ((root: string) => Variables) = {}) {
    cpSync(join(repositoryRoot, 'deploy/docker'), this.root, { recursive: true });
    this.#env = { PATH: `${this.root}/bin:${repositoryRoot}node_modules/.bin:${process.env.PATH}` };
    for (const [, name = '', value = ''] of dockerfile.matchAll(/(ZOO_\w+)=(\S+)/g)) {
      this.#env[name] = value.startsWith('/') ? this.root + value : value;
      if (value.startsWith('/')) mkdirSync(this.root + value);
    }
    Object.assign(this.#env, typeof variables === 'function' ? variables(this.root) : variables);
  }

  /** Like `docker run`, for a command that ends. */
  run(...command: string[]) {
    return runProgramOk('env', [...asUser, this.#entrypoint, ...command], {
      env: this.#env,
      cwd: this.root,
    });
  }

  /** Like `docker exec`. */
  exec(command: string, ...args: string[]) {
    return runProgram(command, args, { env: this.#env });
  }

  /** Starts a server, waits until it serves, and returns a function that stops it. */
  async start(t: TestContext, port: number, command = imageCommand) {
    const child = track(
      spawn('env', [...asUser, this.#entrypoint, ...command], { env: this.#env }),
    );
    const exited = once(child, 'exit');
    let log = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += text));
    const stop = async (): Promise<number | null> => {
      child.kill();
      await exited;
      return child.exitCode;
    };
    t.after(stop);
    const serves = (): Promise<boolean> => {
      assert.equal(child.exitCode ?? child.signalCode, null, log);
      return isServing(port);
    };
    await until('the server serves', serves, { detail: () => log });
    return stop;
  }

  read(path: string): string {
    return readFileSync(this.root + path, 'utf8').replaceAll(this.root, '');
  }
}

async function memberLine(id: number, port: number): Promise<string> {
  return `server.${id}=127.0.0.1:${await freePort()}:${await freePort()};127.0.0.1:${port}`;
}

peerTest('the default files are those of the official image', peers, async () => {
  const container = new Container();
  await container.run('true');
  assert.equal(container.read('/data/myid'), '1\n');
  assert.equal(
    container.read('/conf/zoo.cfg'),
    `dataDir=/data
dataLogDir=/datalog
tickTime=2000
initLimit=5
syncLimit=2
autopurge.snapRetainCount=3
autopurge.purgeInterval=0
maxClientCnxns=60
standaloneEnabled=true
admin.enableServer=true
server.1=localhost:2888:3888;2181
`,
  );
});

peerTest('variables become lines of zoo.cfg, but replace no existing file', peers, async () => {
  const container = new Container({
    ZOO_MY_ID: '2',
    ZOO_SERVERS: 'server.1=a:1:2;3\n  server.2=[::]:1:2;3',
    ZOO_4LW_COMMANDS_WHITELIST: 'srvr, *',
    ZOO_CFG_EXTRA: 'a=1 b=2',
  });
  await container.run('true');
  assert.equal(container.read('/data/myid'), '2\n');
  assert.equal(
    container.read('/conf/zoo.cfg').split('admin.enableServer=true\n')[1],
    'server.1=a:1:2;3\nserver.2=[::]:1:2;3\n4lw.commands.whitelist=srvr, *\na=1\nb=2\n',
  );
  const files = ['/data/myid', '/conf/zoo.cfg'];
  for (const file of files) writeFileSync(container.root + file, 'mounted');
  await container.run('true');
  for (const file of files) assert.equal(container.read(file), 'mounted');
});

/** Returns the lines of zoo.cfg with these variables and folders, by their keys. */
async function settingsWith(
  variables: Record<string, string>,
  ...folders: string[]
): Promise<Record<string, string>> {
  const container = new Container(variables);
  for (const folder of folders) mkdirSync(container.root + folder, { recursive: true });
  const { stderr } = await container.run('true');
  const lines = container.read('/conf/zoo.cfg').trim().split('\n');
  const settings = Object.fromEntries(
    lines.map((line) => line.split(/=(.*)/, 2) as [string, string]),
  );
  return { ...settings, myid: container.read(`${settings.dataDir}/myid`).trim(), stderr };
}

function assertHas(settings: Record<string, string>, expected: Record<string, string | undefined>) {
  const keys = Object.keys(expected);
  assert.deepEqual(Object.fromEntries(keys.map((key) => [key, settings[key]])), expected);
}

function withoutEffect(name: string): string {
  return `The variable ${name} has no effect in this image.\n`;
}

function defaultsOf(vendor: string): string {
  return `The defaults of ${vendor}'s image apply, because the container has its variables or volumes.\n`;
}

peerTest("Confluent's variables and volumes become settings", peers, async () => {
  const variables = {
    ZOOKEEPER_SERVER_ID: '2',
    ZOOKEEPER_CLIENT_PORT: '22181',
    ZOOKEEPER_TICK_TIME: '500',
    ZOOKEEPER_SERVERS: 'a:1:2;b:1:2;c:1:2:observer',
    ZOOKEEPER_LOG4J_ROOT_LOGLEVEL: 'WARN',
  };
  const [data, log] = ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log'];
  assertHas(await settingsWith(variables, `${data}/version-2`, `${log}/version-2`), {
    myid: '2',
    dataDir: data,
    dataLogDir: log,
    clientPort: '22181',
    tickTime: '500',
    'server.1': 'a:1:2',
    'server.3': 'c:1:2:observer',
    stderr: withoutEffect('ZOOKEEPER_LOG4J_ROOT_LOGLEVEL') + defaultsOf('Confluent'),
  });
  assertHas(await settingsWith({ ZOOKEEPER_CLIENT_PORT: '2181' }, data), {
    dataLogDir: `${data}/log`,
    'server.1': undefined,
  });
});

peerTest("Bitnami's variables and volumes become settings", peers, async () => {
  const variables = {
    ZOO_SERVER_ID: '7',
    ZOO_SERVERS: 'a:1:2::3, 0.0.0.0:1:2::7',
    ZOO_RECONFIG_ENABLED: 'yes',
    ZOO_ENABLE_AUTH: 'no',
    ZOO_CFG_jute_maxbuffer: '4194304',
  };
  assertHas(await settingsWith(variables, '/bitnami'), {
    myid: '7',
    dataDir: '/bitnami/zookeeper/data',
    dataLogDir: '/bitnami/zookeeper/data',
    clientPort: '2181',
    syncLimit: '5',
    reconfigEnabled: 'true',
    'jute.maxbuffer': '4194304',
    'server.3': 'a:1:2',
    'server.7': '0.0.0.0:1:2',
    stderr: defaultsOf('Bitnami'),
  });
});

const words = '4lw.commands.whitelist';
const official = { tickTime: '2000', initLimit: '5', syncLimit: '2', [words]: undefined };
const confluent = { tickTime: '3000', initLimit: '10', syncLimit: '5', [words]: undefined };
const bitnami = { ...confluent, tickTime: '2000', [words]: 'srvr, mntr' };

peerTest('the variables or the volume of another image bring its defaults', peers, async () => {
  const cases: [Variables, string[], Record<string, string | undefined>][] = [
    [{ ZOOKEEPER_CLIENT_PORT: '2181' }, [], { ...confluent, maxSessionTimeout: undefined }],
    [{ ZOOKEEPER_SERVERS: 'a:1:2;b:1:2', ZOOKEEPER_SERVER_ID: '1' }, [], confluent],
    [{ ALLOW_ANONYMOUS_LOGIN: 'yes' }, ['/var/lib/zookeeper'], confluent],
    [{ ALLOW_ANONYMOUS_LOGIN: 'yes' }, [], { ...bitnami, maxSessionTimeout: '40000' }],
    [{ ZOO_PORT_NUMBER: '2182' }, [], bitnami],
    [{ ZOO_SERVERS: 'a:1:2,b:1:2' }, [], bitnami],
    [{ ZOOKEEPER_CLIENT_PORT: '2181' }, ['/bitnami'], bitnami],
  ];
  for (const [variables, folders, expected] of cases)
    assertHas(await settingsWith(variables, ...folders), expected);
});

peerTest('a file for the official image keeps its defaults beside others', peers, async () => {
  const strays = { ZOOKEEPER_CLIENT_PORT: '2181', ALLOW_ANONYMOUS_LOGIN: 'yes' };
  const cases: Variables[] = [
    { ...strays, ZOO_MY_ID: '1' },
    { ...strays, ZOO_SERVERS: 'server.1=a:1:2' },
    { ZOOKEEPER_VERSION: '3.9' },
  ];
  for (const variables of cases) assertHas(await settingsWith(variables), official);
});

peerTest(
  'a value prevails over a default, also if it is that of another image',
  peers,
  async () => {
    const limits = { ZOO_TICK_TIME: '2000', ZOO_INIT_LIMIT: '5', ZOO_SYNC_LIMIT: '2' };
    assertHas(await settingsWith({ ...limits, ZOOKEEPER_CLIENT_PORT: '2181' }), official);
    const flag = { JVMFLAGS: `-Dzookeeper.${words}=ruok -Dzookeeper.maxSessionTimeout=90000` };
    assertHas(await settingsWith({ ...limits, ...flag, ZOO_SERVERS: 'a:1:2,b:1:2' }), {
      ...official,
      maxSessionTimeout: undefined,
    });
    const own = { ZOO_MAX_SESSION_TIMEOUT: '90000', ZOO_4LW_COMMANDS_WHITELIST: 'ruok' };
    assertHas(await settingsWith(own, '/bitnami'), { maxSessionTimeout: '90000', [words]: 'ruok' });
    assertHas(await settingsWith({ ZOOKEEPER_4LW_COMMANDS_WHITELIST: 'ruok' }), {
      [words]: 'ruok',
    });
  },
);

peerTest('the log names an unknown variable also if its value is false', peers, async () => {
  for (const value of ['false', 'no', '0']) {
    const { stderr } = await settingsWith({ ZOOKEEPER_SSL_HOSTNAME_VERIFICATION: value });
    assert.equal(stderr, withoutEffect('ZOOKEEPER_SSL_HOSTNAME_VERIFICATION'));
  }
});

peerTest('the links of Docker to another server change no setting', peers, async () => {
  for (const alias of ['ZOOKEEPER', 'ZOO_1']) {
    const links = {
      [`${alias}_NAME`]: '/second/first',
      [`${alias}_PORT`]: 'tcp://172.17.0.2:2181',
      [`${alias}_ENV_ZOO_DATA_DIR`]: '/data',
      [`${alias}_ENV_ZOO_ENABLE_AUTH`]: 'yes',
    };
    assertHas(await settingsWith(links), { ...official, stderr: '' });
  }
});

peerTest('a client runs with variables and volumes that a server refuses', peers, async (t) => {
  const port = await freePort();
  const variables = { ZOO_SERVERS: await memberLine(1, port), ZOO_ADMINSERVER_ENABLED: 'false' };
  await new Container(variables).start(t, port);
  const container = new Container({ ZOO_ENABLE_AUTH: 'yes' });
  mkdirSync(`${container.root}/var/lib/zookeeper/version-2`, { recursive: true });
  for (const client of ['zkCli.sh -server', 'meerkat shell --server']) {
    const { stdout } = await container.run(...`${client} 127.0.0.1:${port} ls /`.split(' '));
    assert.match(stdout, /zookeeper/);
  }
  await assert.rejects(container.run(...imageCommand), /Cannot start/);
  await assert.rejects(container.run('sh', '-c', imageCommand.join(' ')), /Cannot start/);
});

peerTest('the links of Kubernetes to a service change no setting', peers, async () => {
  const links = { ZOOKEEPER_CLIENT_PORT: 'tcp://10.0.0.1:2181', ZOO_SERVICE_PORT_TLS: '2281' };
  assertHas(await settingsWith(links), {
    ...official,
    dataDir: '/data',
    clientPort: undefined,
    stderr: '',
  });
});

peerTest('data that exists decides between the volumes of two images', peers, async () => {
  const own = await settingsWith({}, '/data/version-2', '/bitnami');
  assert.equal(own.dataDir, '/data');
  assert.match(own.stderr ?? '', /zookeeper\/data is not used/);
  assertHas(await settingsWith({}, '/bitnami', '/datalog/version-2'), { dataLogDir: '/datalog' });
  const nested = settingsWith({}, '/data/data/version-2');
  await assert.rejects(nested, /would begin empty beside them/);
});

peerTest('a volume that shows data elsewhere begins no empty tree', peers, async () => {
  const parent = '/var/lib/zookeeper';
  const [data, log] = [`${parent}/data`, `${parent}/log`];
  await assert.rejects(settingsWith({}, data, log), /two other volumes.*remove the two folders/);
  assertHas(await settingsWith({}, parent), { dataDir: data });
  assertHas(await settingsWith({}, `${data}/version-2`, `${log}/version-2`), { dataLogDir: log });

  const flat = `${parent}/version-2`;
  await assert.rejects(settingsWith({}, flat), /would begin empty beside them. Set ZOO_DATA_DIR/);
  const container = new Container((root) => ({ ZOO_DATA_DIR: root + parent }));
  mkdirSync(container.root + flat, { recursive: true });
  await container.run('true');
  assert.match(container.read('/conf/zoo.cfg'), /^dataDir=\/var\/lib\/zookeeper$/m);
});

peerTest('switches that are off, and an id without members, are no obstacle', peers, async () => {
  const variables = {
    ZOO_SERVER_ID: '2',
    ZOO_ENABLE_AUTH: '0',
    ZOO_TLS_CLIENT_ENABLE: 'false',
    ZOO_TLS_PORT_NUMBER: '3181',
  };
  assertHas(await settingsWith(variables), { clientPort: '2181', 'server.1': undefined });
});

peerTest('the image does not start with a setting that it cannot obey', peers, async () => {
  const cases: [Record<string, string>, string[], RegExp][] = [
    [{ ZOO_ENABLE_AUTH: 'yes' }, [], /ZOO_ENABLE_AUTH.*JAAS/],
    [{ ZOO_TLS_QUORUM_ENABLE: 'true' }, [], /ZOO_TLS_QUORUM_ENABLE.*sslQuorum/],
    [{ ZOOKEEPER_SECURE_CLIENT_PORT: '2182' }, [], /SECURE_CLIENT_PORT.*secureClientPort/],
    [{ ZOO_SERVERS_FILE: '/run/secrets/members' }, [], /ZOO_SERVERS_FILE.*ZOO_CFG_EXTRA/],
    [{ ZOOKEEPER_SERVERS: 'a:1:2;b:1:2' }, [], /Set ZOOKEEPER_SERVER_ID/],
    [{ ZOO_SERVER_ID: '2' }, ['/data/myid'], /myid has another one/],
    [{}, ['/opt/bitnami/zookeeper/conf/zoo.cfg'], /Mount it at \S*\/conf\/zoo.cfg/],
    [{}, ['/var/lib/zookeeper/data/version-2/snapshot.0'], /transaction logs are missing/],
    [
      {},
      ['/var/lib/zookeeper/data/version-2/snapshot.0', '/var/lib/zookeeper/log/new'],
      /logs are missing/,
    ],
    [{ ZOO_MY_ID: '1', ZOOKEEPER_SERVER_ID: '2' }, [], /Remove one of them/],
    [{}, ['/data/version-2/log.1', '/bitnami/zookeeper/data/version-2/log.1'], /both .* have data/],
  ];
  for (const [variables, files, message] of cases) {
    const container = new Container(variables);
    for (const file of files) {
      mkdirSync(dirname(container.root + file), { recursive: true });
      writeFileSync(container.root + file, '1');
    }
    await assert.rejects(container.run('true'), message);
    assert.ok(!existsSync(`${container.root}/conf/zoo.cfg`));
    writeFileSync(`${container.root}/conf/zoo.cfg`, 'mounted');
    await container.run('true');
  }
});

peerTest(
  'Meerkat continues on the volumes of a Java server, with its system properties',
  [...peers, 'java', 'zookeeper.jar'],
  async (t) => {
    const port = await freePort();
    const container = new Container({
      ZOO_SERVERS: await memberLine(1, port),
      ZOO_ADMINSERVER_ENABLED: 'false',
      ZOO_CFG_EXTRA: 'preAllocSize=64 skipACL=no',
      JVMFLAGS: '-Xmx1g -Dzookeeper.skipACL=yes',
    });
    const flags = 'SERVER_JVMFLAGS=-Dzookeeper.extendedTypesEnabled=true';
    writeFileSync(`${container.root}/conf/java.env`, flags);
    const zkCli = (line: string) =>
      container.exec('zkCli.sh', '-server', `127.0.0.1:${port}`, ...line.split(' '));
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    const java = ['java', '-cp', zooKeeperClassPath, main, `${container.root}/conf/zoo.cfg`];
    const stopJava = await container.start(t, port, java);
    await zkCli('create /kept by-java world:anyone:r');
    await stopJava();
    assert.equal((await container.exec('zkServer.sh', 'status')).code, 1);

    const stop = await container.start(t, port);
    assert.match((await zkCli('get /kept')).stdout, /^by-java$/m);
    assert.match((await zkCli('create -t 60000 /ttl')).stderr, /Created/);
    assert.match((await zkCli('set /kept x')).stderr, /Insufficient permission/);
    appendFileSync(`${container.root}/conf/java.env`, '\nCLIENT_JVMFLAGS=-Djute.maxbuffer=many');
    assert.match((await zkCli('get /kept')).stderr, /jute\.maxbuffer has no effect/);
    const { code, stdout } = await container.exec('zkServer.sh', 'status');
    assert.deepEqual([code, stdout], [0, 'Mode: standalone\n']);
    assert.equal(await stop(), 0);
  },
);

peerTest('ZOO_MY_ID and ZOO_SERVERS form an ensemble', peers, async (t) => {
  const ports = [await freePort(), await freePort()];
  const lines = await Promise.all(ports.map((port, i) => memberLine(i + 1, port)));
  const modes = ports.map(async (port, i) => {
    const container = new Container({
      ZOO_MY_ID: String(i + 1),
      ZOO_SERVERS: lines.join(' '),
      ZOO_SYNC_LIMIT: '30',
      ZOO_CFG_EXTRA: `admin.serverAddress=127.0.0.1 admin.serverPort=${await freePort()}`,
    });
    await container.start(t, port);
    return (await container.exec('zkServer.sh', 'status')).stdout;
  });
  assert.deepEqual((await Promise.all(modes)).sort(), ['Mode: follower\n', 'Mode: leader\n']);
});

peerTest('the health check reads zoo.cfg and myid as the server does', peers, async (t) => {
  const port = await freePort();
  const container = new Container({ ZOO_MY_ID: '001' });
  const lines = `dataDir : ${container.root}/data\r\nadmin.enableServer false\r\n${await memberLine(1, port)}`;
  writeFileSync(`${container.root}/conf/zoo.cfg`, `\ufeff${lines}`);
  const stop = await container.start(t, port);
  assert.equal((await container.exec('zkServer.sh', 'live')).code, 0);
  await stop();
  assert.equal((await container.exec('zkServer.sh', 'live')).code, 1);
});
