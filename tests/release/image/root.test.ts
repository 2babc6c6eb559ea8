import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import type { TestContext } from 'node:test';
import { runProgramOk } from '../../support/child-processes.ts';
import { peerTest } from '../../support/peers.ts';
import { Container } from '../../support/release/image/container.ts';
import { image, imageRoot } from '../../support/release/image/image.ts';

/* A container starts as root, and so do its health check and `docker exec`. */

const status = 'zkServer.sh status';
/** The server is the first child of process 1. */
const serverStatus = "cat /proc/$(ps -o pid,ppid | awk '$2 == 1 { print $1; exit }')/status";

containerTest('no program of the image is setuid, or can be changed by another user', async () => {
  const cwd = await imageRoot();
  const test = '! -type l ( -perm /6022 -o ! -uid 0 )'.split(' ');
  const { stdout } = await runProgramOk('find', ['.', ...test], { cwd });
  const writable = ['./conf', './data', './datalog', './logs', './tmp', './var/tmp'];
  assert.deepEqual(stdout.trim().split('\n').sort(), writable);
});

containerTest('root runs no script and reads no setting of user 1000', async (t) => {
  const container = (await Container.create(t)).start();
  await container.until(status);
  await container.output(`as-zookeeper sh -c '
    for file in /conf/java.env /conf/zookeeper-env.sh /tmp/.bashrc /tmp/.bash_profile; do
      echo "id -u >>/tmp/users" >$file
    done
    touch /tmp/users; echo output=/tmp/by-curl >/tmp/.curlrc'`);
  for (const line of [
    image.healthCheck.join(' '),
    status,
    `bash ${status}`,
    'bin/zkServer.sh version',
  ])
    await container.output(line);
  await container.output('bash -lc true; bash -ic true');
  assert.equal(await container.output('sort -u /tmp/users'), '1000\n');
  await container.until('curl -f localhost:8080/commands/ruok');
  assert.ok(!fs.existsSync(`${container.root}/tmp/by-curl`));
  await container.output(`zkCli.sh create /a && meerkat shell export /a /tmp/exported`);
  assert.equal(await container.output('stat -c %u /tmp/exported'), '1000\n');
});

containerTest('the start gives away the files of a volume, and none behind a link', async (t) => {
  const container = await Container.create(t);
  const path = (name: string): string => container.root + name;
  for (const folder of ['/shared/folder', '/data/old'])
    fs.mkdirSync(path(folder), { recursive: true });
  for (const file of ['/shared/a', '/shared/b', '/shared/folder/c', '/data/old/log'])
    fs.writeFileSync(path(file), '');
  fs.symlinkSync('/shared/a', path('/data/a'));
  fs.symlinkSync('/shared/folder', path('/data/folder'));
  fs.linkSync(path('/shared/b'), path('/data/b'));
  fs.linkSync(path('/data/old/log'), path('/data/old/copy'));
  // The second variable is empty, and so names the working directory.
  for (const ZOO_LOG_DIR of ['/data/folder', '']) {
    await container.start({ variables: { ZOO_LOG_DIR } }).until(status);
    await container.stop();
  }
  const owners = (...names: string[]) => names.map((name) => fs.statSync(path(name)).uid);
  assert.deepEqual(owners('/shared/a', '/shared/b', '/shared/folder', '/meerkat'), [0, 0, 0, 0]);
  assert.deepEqual(owners('/data/old', '/data/old/log'), [1000, 1000]);
});

containerTest('another command of root writes no file through a link', async (t) => {
  const container = await Container.create(t);
  fs.symlinkSync('/etc/by-myid', `${container.root}/data/myid`);
  const command = [...image.entrypoint, 'sh', '-c', 'echo user $(id -u); cat /conf/zoo.cfg'];
  assert.equal(await container.start({ command }).daemon.exited, 0);
  assert.match(container.daemon.log, /^user 0\ndataDir=\/data$/m);
  assert.ok(!fs.existsSync(`${container.root}/etc/by-myid`));
});

containerTest('a server that a script of root starts runs as user 1000', async (t) => {
  for (const line of ['zkServer.sh start-foreground', 'meerkat server /conf/zoo.cfg']) {
    const container = await Container.create(t);
    fs.chownSync(`${container.root}/data`, 0, 0);
    await container.start({ command: [...image.entrypoint, 'sh', '-c', line] }).until(status);
    assert.match(await container.output(serverStatus), /^Uid:(\s+1000){4}$/m);
  }
});

containerTest('the server keeps added groups, but not that of root', async (t) => {
  const container = await Container.create(t);
  const jaas = `${container.root}/etc/jaas.conf`;
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
  fs.writeFileSync(jaas, `Server { ${module} required user_app="example"; };`, { mode: 0o440 });
  fs.chownSync(jaas, 0, 2000);
  const variables = { JVMFLAGS: '-Djava.security.auth.login.config=/etc/jaas.conf' };
  await container.start({ groups: [0, 2000], variables }).until(status);
  assert.match(await container.output(serverStatus), /^Groups:\s+1000 2000\s*$/m);
});

containerTest('without capabilities, root is refused and user 1000 serves', async (t) => {
  const container = await Container.create(t);
  assert.equal(await container.start({ dropsCapabilities: true }).daemon.exited, 3);
  assert.match(container.daemon.log, /Start the container as that user \(--user 1000:1000\)/);
  await container.start({ dropsCapabilities: true, user: '1000:1000' }).until(status);
});

containerTest("a flag in one of Kafka's variables requires a sign-in", async (t) => {
  const container = await Container.create(t);
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
  fs.writeFileSync(`${container.root}/etc/jaas`, `Server { ${module} required user_a="b"; };`);
  fs.writeFileSync(`${container.root}/etc/flags`, '-Dzookeeper.sessionRequireClientSASLAuth=true');
  const variables = {
    JAVA_TOOL_OPTIONS: '-Dzookeeper.sessionRequireClientSASLAuth=false',
    KAFKA_HEAP_OPTS: '-Xmx1g @/etc/flags',
    KAFKA_JMX_OPTS: '-Djava.security.auth.login.config=/etc/jaas',
  };
  await container.start({ variables }).until(status);
  assert.notEqual((await container.exec('meerkat shell create /anonymous')).code, 0);
});

containerTest('commands read zoo.cfg with the flags that the server applies', async (t) => {
  const container = await Container.create(t);
  const flag = '-Dzookeeper.sessionRequireClientSASLAuth=true';
  await container.start().until(status);
  const command = 'meerkat snapshot /conf/zoo.cfg; meerkat history / --source /conf/zoo.cfg';
  await container.output(`set -e; export JVMFLAGS=${flag}; ${command}`);
  await container.output(`set -e; echo SERVER_JVMFLAGS=${flag} >/conf/java.env; ${command}`);
});

function containerTest(name: string, run: (t: TestContext) => Promise<void>): void {
  // The first test may have to build the executable.
  peerTest(name, ['image-programs', 'network-namespaces'], run, { timeoutMs: 600_000 });
}
