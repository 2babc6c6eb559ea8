import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { PseudoTerminal } from '../../support/admin/pseudo-terminal.ts';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { peerTest } from '../../support/peers.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { meerkatPath } from '../../support/shipped-command.ts';

const [ctrlC, ctrlD] = ['\x03', '\x04'];
/** An editor that reads one line from the terminal. */
const EDITOR = 'printf "text: "; head -n 1 >';

/** Creates a setting and a lock with a waiter. Stops the server after the test. */
async function prepare(t: TestContext, server: ServerProcess) {
  const zk = await connect(server.connectString);
  t.after(() => zk.close().then(() => server.kill()));
  await zk.create('/app/config', '{"pool":20}', { parents: 'persistent' });
  for (const name of ['first', 'second']) {
    await zk.create('/mutex/lock-', name, {
      mode: 'ephemeralSequential',
      protection: true,
      parents: 'persistent',
    });
  }
  return zk;
}

peerTest('the shell serves a person at a terminal', ['util-linux'], async (t) => {
  const { server, url } = await startAdminServer({
    'admin.clusterName': 'orders',
    'admin.clusterColor': '#ff0000',
  });
  const zk = await prepare(t, server);
  const shell = `meerkat shell -server ${server.connectString} --admin ${url}`;
  const terminal = new PseudoTerminal(t, shell, { EDITOR });

  await t.test('the prompt has the name and the colour of the cluster', async () => {
    await terminal.expect(/ orders {2}127\.0\.0\.1:\d+> /);
    assert.ok(terminal.raw.includes('48;5;196m orders '));
  });
  await t.test('Ctrl-C clears the line, Tab completes, and JSON has colours', async () => {
    await terminal.type(`deleteall /app${ctrlC}get -w /app/c`, /get -w \/app\/c/);
    await terminal.type('\t', /onfig/);
    await terminal.type('\r', /{\n {2}"pool": 20\n}\n.*> /);
    assert.ok(terminal.raw.includes('\x1b[36m"pool"'));
  });
  await t.test('the editor gets the keys, and a conflict is merged', async () => {
    await terminal.type('edit /app/config\r', /text: /);
    await zk.setData('/app/config', '{"pool":30}');
    await terminal.type('{"pool":40}\r', /40}\nWatch on.*\+ {2}"pool": 30.*\+ {2}"pool": 40.*\? /s);
    await terminal.type('e\r', /text: /);
    await terminal.type('{"pool":35}\r', /Saved \/app\/config as version 2\.\n.*> /);
    assert.equal(
      Buffer.from((await zk.getData('/app/config')).data ?? []).toString(),
      '{"pool":35}',
    );
  });
  await t.test('locks and sessions have the addresses of clients', async () => {
    await terminal.type('locks /mutex\r', /holds +127\.0\.0\.1.*\nwaits +127\.0\.0\.1/);
    await terminal.type(
      'sessions\r',
      new RegExp(`0x${zk.sessionId.toString(16)} +127\\.0\\.0\\.1:`),
    );
  });
  await t.test('a line separator of Unicode stays in a pasted value', async () => {
    await terminal.type('create /text first\u2028second\r', /Created \/text/);
    assert.equal((await zk.getData('/text')).text, 'first\u2028second');
  });
  await t.test('pasted lines are executed before Ctrl-D ends the shell', async () => {
    await terminal.type(`create /x\rmv /x /y\r${ctrlD}`, /Moved 1 znode/);
    assert.equal(await terminal.exited, 0);
  });
  await t.test('with --zkcli, prompt, data and errors are those of zkCli', async () => {
    const plain = new PseudoTerminal(t, `${shell} --zkcli`);
    await plain.expect(/Welcome to ZooKeeper!.*\(CONNECTED\) 0\] /s);
    await plain.type('get /app/config\r', /\n{"pool":35}\n\[zk: .* 1\] /);
    await plain.type('tree\r', /\twhoami \nCommand not found: Command not found tree\n/);
    await plain.type(ctrlC);
    assert.equal(await plain.exited, 127);
  });
  await t.test('a redirected output is that of zkCli', async () => {
    await new PseudoTerminal(t, `${shell} get /app/config | cat`).expect(
      /^Connecting to.*{"pool":35}/s,
    );
  });
});

peerTest(
  'the additional commands work with a Java server',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const [java, meerkat] = await Promise.all([
      ServerProcess.start({ target: 'java' }),
      startAdminServer(),
    ]);
    t.after(() => meerkat.server.kill());
    const zk = await prepare(t, java);
    const shell = [meerkatPath, 'shell', '-server'];
    const run = (line: string) =>
      runProgram(process.execPath, [...shell, java.connectString, ...line.split(' ')], {
        env: { MEERKAT_ADMIN_URL: meerkat.url },
      });

    const mixed = await run(`--admin ${meerkat.url} mv /app /moved`);
    assert.match(mixed.stderr, /may belong to another ensemble/);
    const moved =
      /^The leader checks only versions, .*\nZooKeeper does not show containers.*\nMoved 2 znodes to \/moved\.\nTo undo this: .*\n$/;
    assert.match((await run('mv /app /moved')).stderr, moved);
    const pipe = `"$@" ${java.connectString} export /moved | "$@" ${meerkat.server.connectString} import /app /dev/stdin`;
    const piped = await runProgramOk('sh', ['-c', pipe, 'sh', process.execPath, ...shell]);
    assert.match(piped.stderr, /Imported 2 new/);
    assert.match((await run('locks /mutex')).stdout, /holds .*first.*\nwaits .*second/);
    // The admin server belongs to another cluster, so only the tree is used.
    const { stdout, stderr } = await run('sessions');
    assert.match(stdout, new RegExp(`0x${zk.sessionId.toString(16)} +2 +/mutex/`));
    assert.match(stderr, /does not know the shell's session/);
  },
);
