import assert from 'node:assert/strict';
import { test } from 'node:test';
import { S3Service } from '../../support/archive/s3-service.ts';
import { peerTest } from '../../support/peers.ts';
import { assertServes } from '../../support/release/built-pages.ts';
import { oldestNodePath } from '../../support/release/consumers.ts';
import { assertRunsExample } from '../../support/release/embedding.ts';
import { Project } from '../../support/release/project.ts';

/* `npx meerkat` in a folder where nothing is installed, and the installed command. */

const empty = await Project.create();
const installed = await Project.create('meerkat');
const npx = ['npx', '--yes', 'meerkat'];
const command = 'node_modules/.bin/meerkat';
const serverArguments = [
  'server',
  '--log-format',
  'pretty',
  '-D',
  'clientPortAddress=127.0.0.1',
  '-D',
  'admin.serverPort=0',
  '0',
];
const serverAddress = /Meerkat listens on (127[\d.:]+)\D/;

test('npx downloads the command and starts a server and a shell', async (t) => {
  const startMs = performance.now();
  const server = empty.start(t, ...npx, ...serverArguments, 'data');
  const address = await server.printed(serverAddress);
  t.diagnostic(
    `installed meerkat and started a server in ${Math.round(performance.now() - startMs)} ms`,
  );
  const { stdout } = await empty.run(...npx, 'shell', '-server', address, 'ls', '/');
  assert.match(stdout, /^\[zookeeper\]$/m);
});

test('npx starts an ensemble', async (t) => {
  const ensemble = empty.start(t, ...npx, 'ensemble', '--port', '0');
  const servers = await ensemble.printed(/the ensemble is ready at (\S+) /);
  t.diagnostic(`started an ensemble at ${servers}`);
  await assertAcceptsWrites(servers);
});

test('npx starts a test server', async (t) => {
  const server = empty.start(t, ...npx, 'test-server');
  const address = await server.printed(/"connectString":"(.+?)"/);
  t.diagnostic(`started a test server at ${address}`);
  await assertAcceptsWrites(address);
});

test('npx serves all files of the playground', async (t) => {
  const playground = empty.start(t, ...npx, 'playground', '--port', '0', '--no-open');
  const url = await playground.printed(/The playground is at (\S+)\n/);
  t.diagnostic(`started the playground at ${url}`);
  await assertServes(url, 'playground');
});

peerTest(
  'the oldest Node runs the server, its console and the shell',
  ['npm-consumers'],
  async (t) => {
    const server = installed.start(t, oldestNodePath, command, ...serverArguments, 'data-oldest');
    const address = await server.printed(serverAddress);
    t.diagnostic(`started a server at ${address} from ${installed.installed().join(', ')}`);
    await assertAcceptsWrites(address, oldestNodePath);
    await assertServes(await server.printed(/Console: (\S+)\n/), 'static');
    await assertRunsExample(installed, oldestNodePath);
  },
);

peerTest('the oldest Node runs an ensemble with TLS', ['npm-consumers'], async (t) => {
  const meerkat = [oldestNodePath, command];
  await installed.run(
    ...meerkat,
    'init',
    '--members',
    'a.example,b.example,c.example',
    '--user',
    'orders',
    '--folder',
    'secure',
  );
  const ensemble = installed.start(t, ...meerkat, 'ensemble', '--folder', 'secure', '--port', '0');
  const hint = await ensemble.printed(/to connect, run: (.*)\n/);
  t.diagnostic(`started a secure ensemble for: ${hint}`);
  const { stdout } = await installed.run('sh', '-c', `${hint} whoami`);
  assert.match(stdout, /^x509: CN=orders$/m);
});

peerTest('the command finds the native library for Kerberos', ['krb5kdc'], async () => {
  const program =
    "require('./node_modules/meerkat/dist/node_modules/koffi').load('libgssapi_krb5.so.2')";
  await installed.run('node', '--eval', program);
});

peerTest('the command has its library for S3', [], async (t) => {
  const s3 = await S3Service.start(t);
  const variables = Object.entries(s3.environment).map((pair) => pair.join('='));
  await installed.run('mkdir', '-p', 'archived/version-2');
  const init = ['backup', 'init', 'archived', '--store', 's3://backups'];
  const { stdout } = await installed.run('env', ...variables, 'node', command, ...init);
  assert.match(stdout, /^created s3:/);
});

async function assertAcceptsWrites(servers: string, node = 'node'): Promise<void> {
  const { stderr } = await installed.run(
    node,
    command,
    'shell',
    '-server',
    servers,
    'create',
    '/a',
  );
  assert.equal(stderr, 'Created /a\n');
}
