import assert from 'node:assert/strict';
import { chmodSync, chownSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { runProgramOk } from '../../support/child-processes.ts';
import { peerTest } from '../../support/peers.ts';
import { Container } from '../../support/release/image/container.ts';
import { image, imageRoot, readDeployFile } from '../../support/release/image/image.ts';
import { createNetwork } from '../../support/release/image/network.ts';

/* Runs the file system of the image in namespaces, as Docker would. */

const healthCheck = image.healthCheck.join(' ');
const status = 'zkServer.sh status';
/** Prints the process id of the server, the first child of process 1. */
const findServer = "$(ps -o pid,ppid | awk '$2 == 1 { print $1; exit }')";
const serverUser = `stat -c %u /proc/${findServer}`;

containerTest('the image adds less than 35 MB to the executable, with licences', async (t) => {
  const root = await imageRoot();
  const { stdout } = await runProgramOk('du', ['-s', '-B1000000', `${root}/meerkat`, root]);
  const [executableMb, systemMb] = stdout.match(/^\d+/gm) ?? [];
  const packages = readdirSync(`${root}/var/lib/dpkg/status.d`);
  t.diagnostic(
    `installed Meerkat (${executableMb} MB) and ${systemMb} MB of ${packages.join(' ')}`,
  );
  assert.ok(Number(systemMb) < 35);
  for (const name of ['bash', 'busybox', 'libc6', 'libgssapi-krb5-2', 'tini']) {
    assert.ok(
      packages.includes(name) && existsSync(`${root}/usr/share/doc/${name}/copyright`),
      name,
    );
  }
});

containerTest('a container with a read-only root serves without any variable', async (t) => {
  const container = (await Container.create(t)).start({ isReadOnly: true });
  assert.equal(await container.until(status), 'Mode: standalone\n');
  t.diagnostic(`started ${(await container.output(healthCheck)).split('\n')[0]}`);
  assert.match((await container.exec('touch /conf/a')).stderr, /Read-only file system/);
  assert.equal(await container.output(serverUser), '1000\n');

  await t.test('the usual health checks of the official image work', async () => {
    await container.until('curl -f localhost:8080/commands/ruok');
    await container.output('wget -T 60 --tries=1 -qO- localhost:8080/commands/ruok');
    await container.output('nc -z localhost 2181 && echo srvr | nc localhost 2181 | grep Mode');
    await container.output('./bin/zkServer.sh status');
  });

  await t.test('process 1 reaps an orphan', async () => {
    const orphan = Number(await container.output('tail -f /dev/null &>/dev/null & echo $!'));
    assert.match(await container.output(`cat /proc/${orphan}/status`), /^PPid:\s+1$/m);
    await container.output(`kill ${orphan}`);
    await container.until(`test ! -e /proc/${orphan}`);
  });

  await t.test('a restart after SIGKILL keeps the data and applies new variables', async () => {
    await container.output('zkCli.sh create /kept value');
    await container.stop('SIGKILL');
    container.start({ isReadOnly: true, variables: { ZOO_4LW_COMMANDS_WHITELIST: 'ruok' } });
    await container.until(status);
    assert.match(await container.output('zkCli.sh get /kept'), /^value$/m);
    assert.equal(await container.output('echo ruok | nc localhost 2181'), 'imok');
  });

  await t.test('SIGTERM stops the server gracefully', async () => {
    assert.equal(await container.stop(), 0);
  });
});

containerTest('a container without a server is not healthy', async (t) => {
  const command = [...image.entrypoint, 'cat'];
  const container = (await Container.create(t)).start({ command });
  await container.until('test -s /data/myid');
  const { code, stdout } = await container.exec(healthCheck);
  assert.equal(code, 1);
  assert.match(stdout, /No server answers/);
});

containerTest('a volume of root is taken, and refused only for another user', async (t) => {
  const container = await Container.create(t);
  chownSync(`${container.root}/data`, 0, 0);
  assert.equal(await container.start({ user: '1000:1000' }).daemon.exited, 3);
  assert.match(container.daemon.log, /Cannot write to \/data as user 1000.*container as root/);
  await container.start().until(status);
  assert.equal(await container.output(serverUser), '1000\n');
  await container.output('meerkat init --members zk1,zk2,zk3 --folder /tmp/written');
  assert.equal(await container.output('stat -c %u /tmp/written'), '1000\n');
  assert.equal(await container.stop('SIGINT'), 0);
});

containerTest('an unreadable /conf does not lead to a server with default settings', async (t) => {
  const container = await Container.create(t);
  chmodSync(`${container.root}/conf`, 0);
  assert.equal(await container.start().daemon.exited, 2);
  assert.match(container.daemon.log, /Cannot read \/conf/);
});

containerTest('TLS runs in threads with a read-only root and an arbitrary user', async (t) => {
  const container = await Container.create(t);
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout -';
  const pem = await runProgramOk('openssl', [...request.split(' '), '-subj', '/CN=localhost']);
  writeFileSync(`${container.root}/conf/key.pem`, pem.stdout);
  const variables = {
    ZOO_SERVERS: 'server.1=localhost:2888:3888;;2281',
    ZOO_CFG_EXTRA: 'ioThreads=1 ssl.keyStore.location=/conf/key.pem ssl.clientAuth=none',
  };
  await container.start({ isReadOnly: true, user: '123456:0', variables }).until(healthCheck);
  const tls = '-Dzookeeper.client.secure=true -Dzookeeper.ssl.trustStore.location=/conf/key.pem';
  await container.output(`zkCli.sh -server localhost:2281 ${tls} create /secure`);
  assert.equal(await container.stop(), 0);
  assert.doesNotMatch(container.daemon.log, /Cannot start an I\/O thread/);
});

containerTest('the members of compose.yaml keep a reconfiguration over a restart', async (t) => {
  const [first, second] = await createMembers(t, ['zoo1', 'zoo2', 'zoo3']);
  assert.ok(first && second);
  const variables = {
    ZOO_SERVERS: /ZOO_SERVERS: (.+)/.exec(readDeployFile('compose.yaml'))?.[1] ?? '',
    ZOO_SYNC_LIMIT: '30',
    ZOO_CFG_EXTRA: 'reconfigEnabled=true skipACL=yes',
  };
  // A member is healthy before it has a leader.
  await first.start({ isReadOnly: true, variables }).until(healthCheck);
  assert.equal((await first.exec(status)).code, 1);
  await second.start({ variables: { ...variables, ZOO_MY_ID: '2' } }).until(status);
  t.diagnostic(`started zoo1 and zoo2; zoo1 has ${(await first.until(status)).trim()}`);

  await first.output('zkCli.sh reconfig -remove 3');
  const members = 'cat "$(sed -n s/^dynamicConfigFile=//p /data/generated/zoo.cfg)"';
  await first.until(`test "$(${members} | grep -c ^server)" = 2`);
  await Promise.all([first.stop(), second.stop()]);
  await first.start({ isReadOnly: true, variables }).until(healthCheck);
  assert.deepEqual((await first.output(members)).match(/zoo\d/g), ['zoo1', 'zoo2']);
});

containerTest('the members of compose.yaml elect their first leader only together', async (t) => {
  const file = readDeployFile('compose.yaml');
  const [ZOO_SERVERS = '', ZOO_CFG_EXTRA = ''] = [/ZOO_SERVERS: (.+)/, /ZOO_CFG_EXTRA: (.+)/].map(
    (line) => line.exec(file)?.[1],
  );
  const members = await createMembers(t, ['zoo1', 'zoo2', 'zoo3']);
  for (const [index, member] of members.entries()) {
    const variables = { ZOO_SERVERS, ZOO_CFG_EXTRA, ZOO_SYNC_LIMIT: '30' };
    member.start({ variables: { ...variables, ZOO_MY_ID: `${index + 1}` } });
    if (index === 1) await member.until('meerkat status 2>&1 | grep -i "new ensemble waits"');
  }
  for (const member of members) await member.until(status);
});

function containerTest(name: string, run: (t: TestContext) => Promise<void>): void {
  const peers = ['image-programs', 'network-namespaces', 'openssl'] as const;
  // The first test may have to build the executable.
  peerTest(name, peers, run, { timeoutMs: 600_000 });
}

async function createMembers(t: TestContext, names: readonly string[]): Promise<Container[]> {
  const hosts = await createNetwork(t, names);
  return Promise.all(hosts.map((host) => Container.create(t, host)));
}
