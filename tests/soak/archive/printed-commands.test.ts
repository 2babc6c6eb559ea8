import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { machineWith, withoutDefaultPorts } from '../../support/admin/service-machine.ts';
import { EditedTree, untilLogged } from '../../support/archive/edited-tree.ts';
import { awkwardName, paste, printed } from '../../support/archive/pasted-commands.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { ServerProcess } from '../../support/server-process.ts';

/** Starts a server, and names an encrypted store. All paths need quotes. */
async function setUp(t: TestContext) {
  const server = await ServerProcess.start({ target: 'meerkat' });
  t.after(() => server.kill());
  const folder = join(temporaryDirectory('printed'), awkwardName);
  mkdirSync(folder);
  const [file, key, store] = [join(folder, 'my.cfg'), join(folder, 'key'), join(folder, 'store')];
  cpSync(server.configPath, file);
  writeFileSync(key, 'ab'.repeat(32));
  const state = { ...withoutDefaultPorts, XDG_STATE_HOME: folder };
  const env = { ...state, MEERKAT_KEY_FILE: key };
  return {
    server,
    folder,
    file,
    store,
    encrypted: ['--store', store, '--key-file', key],
    run: async (args: string[], machine = {}) =>
      (await runMeerkatOk(args, { env: { ...env, ...machine }, cwd: folder })).stdout,
    errorsOf: async (args: string[]) => (await runMeerkat(args, { env, cwd: folder })).stderr,
    pasted: (command: string, cwd = folder) => paste(command, cwd, state),
  };
}

const inBackticks = /`([^`]+)`/;

test('the advice of the backup commands works as it is printed', async (t) => {
  const { server, folder, file, store, encrypted, errorsOf, pasted } = await setUp(t);
  const backup = (...args: string[]) => runMeerkat(['backup', ...args, ...encrypted]);
  assert.match(
    (await backup('init', file)).stdout,
    /backup run '.*it'\\''s \$HOME "a b"\/my.cfg'$/m,
  );
  assert.match(
    await pasted(printed(await errorsOf(['history', 'show', '/', '--source', store]), inBackticks)),
    /nothing can be restored yet/,
  );
  rmSync(join(server.dataDirectory, 'backup.id'));
  assert.match(await pasted(printed((await backup('now', file)).stderr, inBackticks)), /^joined/);
  await using app = await EditedTree.open(server, 'deploy:d');
  await app.zk.create(`/${awkwardName}`);
  await app.zk.delete(`/${awkwardName}`);
  await backup('now', file);
  assert.match(
    await pasted(printed((await backup('prune', '--keep', '1d')).stdout, inBackticks)),
    /every digest equal/,
  );
  const absent = await errorsOf(['history', 'show', `/${awkwardName}`, '--source', store]);
  assert.match(await pasted(printed(absent, inBackticks), join(folder, '..')), /deleted \/it's/);
});

test('the command that takes a restore back names a source that has the restore', async (t) => {
  const { server, file, store, encrypted, run, pasted } = await setUp(t);
  await using app = await EditedTree.open(server, 'deploy:d');
  await app.zk.create('/billing', 'x');
  await run(['backup', 'now', file, ...encrypted]);
  await app.zk.delete('/billing');
  const restore = ['undo', 'subtree', '/billing', '--at', 'latest', '--source', store, '--apply'];
  restore.push('--server', server.connectString);
  const takeBack = /To take it back: (.*)/;

  const onMember = printed(await run(restore, machineWith(server.configPath)), takeBack);
  await pasted(`${onMember} --apply`);
  assert.equal(await app.zk.exists('/billing'), null);

  const elsewhere = await run(restore);
  assert.doesNotMatch(elsewhere, /--source/);
  await pasted(`${printed(elsewhere, takeBack)} --source ${server.configPath} --apply`);
  assert.equal(await app.zk.exists('/billing'), null);
});

test('a plan warns if it begins in the middle of a deletion, and names its start', async (t) => {
  const { server, file, run } = await setUp(t);
  await using app = await EditedTree.open(server, 'deploy:d');
  const paths = Array.from({ length: 20 }, (_, n) => `/billing/job-${n}`);
  for (const path of ['/billing', ...paths]) await app.zk.create(path);
  const hex = (offset: number) => `0x${(startZxid + offset).toString(16)}`;
  const startZxid = app.zxid + 1;
  for (const path of paths) await app.zk.delete(path);
  await untilLogged(server.dataDirectory, app.zxid);
  const source = ['--source', file];
  const history = await run(['history', '-r', '/billing', '--only', 'delete', ...source]);
  assert.match(
    history,
    new RegExp(`^[^\\n]* ${hex(0)}..${hex(19)}@0x\\w+  deleted 20 znodes below /billing .*\\n$`),
  );

  const live = [...source, '--server', server.connectString];
  const subtree = ['undo', 'subtree', '/billing', ...live, '--before'];
  const warning = (remedy: string) =>
    new RegExp(`WARNING: .* deletion in /billing,.* ${remedy} ${hex(0)}$`, 'm');
  assert.match(await run([...subtree, hex(10)]), warning('pass --before'));
  assert.match(
    await run(['restore', file, ...source, '--before', hex(10)]),
    warning('pass --before'),
  );
  assert.match(
    await run(['undo', `${hex(10)}..${hex(19)}`, ...live]),
    warning('begin the range at'),
  );
  assert.doesNotMatch(await run([...subtree, hex(0)]), /WARNING/);
});

test('a restore joins a new disk to the store, but does not move a member to a copy of it', async (t) => {
  const { server, folder, file, store, encrypted, run, pasted } = await setUp(t);
  const identity = join(server.dataDirectory, 'backup.id');
  await run(['backup', 'now', file, ...encrypted]);
  const joined = readFileSync(identity, 'utf8');
  const copy = join(folder, 'copy');
  cpSync(store, copy, { recursive: true });
  await server.kill();
  rmSync(identity);
  const restore = (source: string) =>
    run(['restore', file, '--at', 'latest', '--source', source, '--apply']);

  assert.doesNotMatch(await restore(store), /backup (join|run)|archiver/);
  assert.deepEqual(JSON.parse(readFileSync(identity, 'utf8')), JSON.parse(joined));

  const output = await restore(copy);
  assert.deepEqual(JSON.parse(readFileSync(identity, 'utf8')), JSON.parse(joined));
  assert.match(
    await pasted(printed(output, /To move to the source, run `([^`]+)`/)),
    /^joined .*copy\./,
  );
});

test('an undo offers both readings if other work of the session divides a deletion', async (t) => {
  const { server, file } = await setUp(t);
  await using app = await EditedTree.open(server, 'deploy:d');
  for (const path of ['/a', '/a/b', '/a/c']) await app.zk.create(path);
  await app.zk.delete('/a/b');
  const firstZxid = app.zxid;
  await app.zk.setData('/a', 'other work');
  await app.zk.deleteTree('/a');
  await untilLogged(server.dataDirectory, app.zxid);
  const words = ['undo', '/a', '--source', file, '--server', server.connectString];
  const { code, stderr } = await runMeerkat(words);
  assert.equal(code, 1);
  const long = `undo 0x${firstZxid.toString(16)}\\.\\.\\S+ --path /a --source '`;
  assert.match(
    stderr,
    new RegExp(`2 deletions.*\\n.*\\n.*3 deletions and 1 other write.*\\n.* ${long}`),
  );
});
