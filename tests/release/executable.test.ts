import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect } from '@meerkat/client';
import { request } from '../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../support/admin/superuser.ts';
import { backupKeys, untilBackup } from '../support/archive/supervised-backup.ts';
import { runProgramOk } from '../support/child-processes.ts';
import { fourLetterWord } from '../support/four-letter-words.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { type PeerName, peerTest } from '../support/peers.ts';
import { freePort } from '../support/ports.ts';
import { assertServes } from '../support/release/built-pages.ts';
import { Executable } from '../support/release/executable.ts';
import { realm, TestKdc } from '../support/security/kdc.ts';
import { storePassword } from '../support/security/pki.ts';
import { jaasProperty, signInWithClient } from '../support/security/sasl-clients.ts';
import { pki } from '../support/security/tls-server.ts';
import { patienceMs, until } from '../support/until.ts';

/* Uses each thread, page and library that the executable loads from its embedded files. */

const [native, foreign] =
  process.arch === 'x64' ? (['x64', 'arm64'] as const) : (['arm64', 'x64'] as const);
/** The first test builds the executables. */
const withBuild = { timeoutMs: 900_000 };
const patient = { connectTimeoutMs: patienceMs, sessionTimeoutMs: 40_000 };
let unpacked: Promise<Executable> | undefined;

executableTest('the archive is below 60 MB and has the licenses', [], async (t, meerkat) => {
  checkSize(t, meerkat);
  assert.equal(
    basename(meerkat.archive),
    `meerkat-${(await meerkat.run('--version')).trim()}-linux-${native}.tar.gz`,
  );
  const licenses = readFileSync(join(meerkat.folder, 'THIRD-PARTY-LICENSES'), 'utf8');
  for (const name of [`node-linux-${native}`, 'fastify', 'koffi', 'node-forge', 'preact']) {
    assert.match(licenses, new RegExp(`^${name} \\d`, 'm'));
  }
  assert.ok(!readFileSync(join(meerkat.folder, 'meerkat')).includes(`${repositoryRoot}packages`));
});

executableTest('the shell, the tools and the console use a server', [], async (t, meerkat) => {
  const { server, address, url } = await startServer(t, meerkat);
  assert.ok(server.output.includes(`Next: ${meerkat.folder}/meerkat shell`), server.output);
  assert.match(await meerkat.run('shell', '-server', address, 'create', '/a'), /^Created \/a$/m);
  assert.match(await meerkat.run('locks', '--json', '--url', url), /"locks"/);
  // The admin thread starts a thread of its own for this.
  const past = await request(`${url}api/v1/past/znodes/a?at=0x2`);
  assert.equal(past.status, 200, past.text);
  assert.match(
    await meerkat.run('bench', '--server', address, '-c1', '-k1', '-t0.1', '-w0'),
    /\/s/,
  );
  await assertServes(`${url}ui/`, 'static');
  await server.close();
  assert.equal(await server.exitCode, 0);
  assert.doesNotMatch(server.output, /Warning/);
});

executableTest(
  'the server runs its archiver and a drill from the executable',
  [],
  async (t, meerkat) => {
    const settings = backupKeys(temporaryDirectory('store'));
    const { server, url } = await startServer(t, meerkat, settings);
    await untilBackup(new URL(url).origin, ({ drill }) => drill === 'passed');
    await server.close();
    assert.equal(await server.exitCode, 0);
  },
);

executableTest('a restored backup is read from a compressed snapshot', [], async (t, meerkat) => {
  const settings = { ...superuserKey, 'snapshot.compression.method': 'gz' };
  const { server, address, url, dataDir } = await startServer(t, meerkat, settings);
  await meerkat.run('shell', '-server', address, 'create', '/kept');
  const headers = asSuperuser;
  const { bytes: body } = await request(`${url}commands/snapshot`, { headers });
  assert.ok(readdirSync(join(dataDir, 'version-2')).some((name) => name.endsWith('.gz')));
  await server.close();

  const again = await startServer(t, meerkat, settings, dataDir);
  await meerkat.run('shell', '-server', again.address, 'delete', '/kept');
  const reply = await request(`${again.url}commands/restore`, { method: 'POST', body, headers });
  assert.equal(reply.status, 200, reply.text);
  await again.server.printed(/was replaced.*Console/s);
  assert.match(await meerkat.run('shell', '-server', again.address, 'ls', '/'), /kept/);
});

executableTest(
  'TLS runs in an I/O thread, with JKS and PKCS#12 stores',
  ['openssl', 'keytool'],
  async (t, meerkat) => {
    const secureClientPort = await freePort();
    const { port } = await startServer(t, meerkat, {
      ...pki().server.settings('ssl.', 'PKCS12'),
      'ssl.trustStore.location': pki().authority.trustStore('JKS'),
      'ssl.trustStore.type': 'JKS',
      'ssl.trustStore.password': storePassword,
      secureClientPort,
      secureClientPortAddress: '127.0.0.1',
      ioThreads: 1,
    });
    await until('an I/O thread runs', async () =>
      /^zk_meerkat_io_threads\t1$/m.test(await fourLetterWord(port, 'mntr')),
    );
    const zk = await connect(`127.0.0.1:${secureClientPort}`, {
      ...patient,
      tls: pki().alice.tls,
    });
    t.after(() => zk.close());
    assert.match(JSON.stringify(await zk.whoAmI()), /CN=alice/);
  },
);

executableTest('the audit log names the user of a provider on the disk', [], async (t, meerkat) => {
  const { address, dataDir } = await startServer(t, meerkat, {
    'authProvider.1': join(repositoryRoot, 'tests/release/testdata/provider.mjs'),
    'audit.enable': 'true',
  });
  const zk = await connect(address, patient);
  t.after(() => zk.close());
  await zk.addAuth('name', 'carol');
  await zk.create('/audited');
  const log = join(dataDir, 'audit/zookeeper_audit.log');
  await until(
    'audited',
    () => existsSync(log) && /carol.*\/audited/.test(readFileSync(log, 'utf8')),
  );
});

executableTest(
  'Kerberos works with the embedded native module',
  ['krb5kdc'],
  async (t, meerkat) => {
    const service = 'zookeeper/127.0.0.1';
    const kdc = await TestKdc.start([service, 'alice']);
    t.after(() => kdc.close());
    const { address } = await startServer(
      t,
      meerkat,
      jaasProperty(kdc.jaasSection('Server', service)),
    );
    const alice = { mechanism: 'GSSAPI', principal: 'alice', keytab: kdc.keytab('alice') } as const;
    assert.equal(await signInWithClient(address, alice), `alice@${realm}`);
  },
);

executableTest('the executable starts itself for a secure ensemble', [], async (t, meerkat) => {
  assert.doesNotMatch(await meerkat.run('init', '--user', 'orders', 'cluster'), /npx/);
  const ensemble = meerkat.start(t, 'ensemble', '--folder', 'cluster', '--port', '0');
  const [, shell = ''] = await ensemble.printed(/to connect, run: (.*)\n/);
  const env = { PATH: meerkat.folder };
  const { stdout } = await runProgramOk('/bin/sh', ['-c', `${shell} whoami`], { env });
  assert.match(stdout, /CN=orders/);
});

executableTest('the test server and the playground are included', [], async (t, meerkat) => {
  const [, address = ''] = await meerkat.start(t, 'test-server').printed(/"connectString":"(.*?)"/);
  assert.match(await meerkat.run('shell', '-server', address, 'ls', '/'), /\[zookeeper\]/);
  const playground = meerkat.start(t, 'playground', '--port', '0', '--no-open');
  const [, url = ''] = await playground.printed(/is at (\S+)\n/);
  await assertServes(url, 'playground');
});

peerTest(
  'the executable for the other processor serves in an emulator',
  ['zip', 'qemu-user'],
  async (t) => {
    const meerkat = await Executable.unpack(foreign);
    checkSize(t, meerkat);
    const port = await freePort();
    const options = ['-DclientPortAddress=127.0.0.1', '-Dadmin.enableServer=false'];
    await meerkat
      .start(t, 'server', ...options, String(port), 'data')
      .printed(/Meerkat listens/, 300_000);
    const zk = await connect(`127.0.0.1:${port}`, patient);
    t.after(() => zk.close());
    await zk.create('/emulated');
    assert.deepEqual((await zk.getChildren('/')).toSorted(), ['emulated', 'zookeeper']);
  },
  withBuild,
);

function executableTest(
  name: string,
  peers: readonly PeerName[],
  use: (t: TestContext, meerkat: Executable) => Promise<void>,
): void {
  const run = async (t: TestContext): Promise<void> => {
    unpacked ??= Executable.unpack(native);
    await use(t, await unpacked);
  };
  peerTest(name, ['zip', ...peers], run, withBuild);
}

async function startServer(
  t: TestContext,
  meerkat: Executable,
  settings: Readonly<Record<string, string | number>> = {},
  dataDir = temporaryDirectory('data'),
) {
  const port = await freePort();
  const lines = Object.entries({
    dataDir,
    clientPort: port,
    clientPortAddress: '127.0.0.1',
    'admin.serverPort': 0,
    '4lw.commands.whitelist': 'mntr',
    ...settings,
  }).map((entry) => entry.join('='));
  writeFileSync(join(dataDir, 'zoo.cfg'), lines.join('\n'));
  const server = meerkat.start(t, 'server', join(dataDir, 'zoo.cfg'));
  const [, url = ''] = await server.printed(/Console: (http:[^"]+)"/);
  return { server, port, address: `127.0.0.1:${port}`, url, dataDir };
}

function checkSize(t: TestContext, { archive, folder }: Executable): void {
  const megabytes = (path: string): number => Math.ceil(statSync(path).size / 1e5) / 10;
  const sizes = `${megabytes(archive)} MB, unpacked ${megabytes(join(folder, 'meerkat'))} MB`;
  t.diagnostic(`installed: ${basename(archive)}, ${sizes}`);
  assert.ok(megabytes(archive) < 60, sizes);
}
