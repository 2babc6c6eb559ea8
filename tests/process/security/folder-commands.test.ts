import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { runProgram } from '../../support/child-processes.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { meerkatPath } from '../../support/shipped-command.ts';

/* The rule for `--dry-run`, `--json` and exit codes, on the commands that change a folder. */

const ensemble = new InitEnsemble();
const home = dirname(ensemble.folder);
const elsewhere = temporaryDirectory('elsewhere');

before(() => ensemble.start());
after(() => ensemble.close());

type Result = Record<string, unknown>;

/** Standard output must have nothing but the object. */
async function json(line: string, code = 0, env = {}): Promise<Result> {
  const result = await runMeerkat([...line.split(' '), '--json'], { cwd: home, env });
  assert.equal(result.code, code, `${line}\n${result.stderr}`);
  return JSON.parse(result.stdout) as Result;
}

/** Runs a command whose dry run must announce a change, and make none. */
async function dryRun(line: string, folder = ensemble.folder): Promise<Result> {
  const zk = await ensemble.connect('admin', 1);
  const state = async (): Promise<unknown> => {
    await zk.sync('/');
    const paths = ['/', '/zookeeper', ...(await zk.getChildren('/zookeeper'))];
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    return [
      await Promise.all(paths.map((path) => zk.exists(path.replace(/^\w/, '/zookeeper/$&')))),
      names.map((name) => [name, statSync(join(folder, name)).mtimeMs]),
    ];
  };
  const before = await state();
  const result = await json(`${line} --dry-run`);
  assert.deepEqual([result.changed, result.dryRun, result.wouldChange], [false, true, true]);
  assert.deepEqual(await state(), before, line);
  return result;
}

for (const words of ['user add billing=/billing', 'user remove orders', 'backup enable /mnt/zk']) {
  const line = `${words} -f cluster`;
  test(`${words} has a dry run, makes its change once, and says so`, async () => {
    await dryRun(line);
    assert.equal((await json(line)).changed, true);
    assert.equal((await json(line)).changed, false);
  });
}

test('backup enable says that the service has to write to a folder', async () => {
  const { stdout } = await runMeerkat(
    ['backup', 'enable', '/mnt/other', '-f', 'cluster', '--dry-run'],
    {
      cwd: home,
    },
  );
  assert.match(stdout, /The user of the service.* must be able to write there/);
});

test('the lists need no folder, and show what the ensemble has', async () => {
  const { env } = ensemble.onMachine(2);
  const { users } = await json('user list', 0, env);
  const free = { subtree: null, write: null, read: null };
  const own = { subtree: '/billing', write: ['/billing'], read: [] };
  assert.deepEqual(users, [
    { name: 'admin', identity: 'x509:CN=admin', state: 'superuser', ...free },
    { name: 'billing', identity: 'x509:CN=billing', state: 'admitted', ...own },
    { name: 'orders', identity: 'x509:CN=orders', state: 'blocked', ...free },
  ]);
  const { members } = await json('member list', 0, env);
  assert.deepEqual(
    (members as Result[]).map(({ id, role, address }) => [id, role, address]),
    [1, 2, 3].map((id) => [id, 'voter', ensemble.address(id)]),
  );
});

test('an older copy of the folder is updated', async () => {
  const copy = join(home, 'copy');
  cpSync(ensemble.folder, copy, { recursive: true });
  await json('user add reports -f cluster');
  await dryRun('folder update copy', copy);
  assert.equal((await json('folder update -f copy')).changed, true);
  assert.ok(existsSync(join(copy, 'clients/reports/connect.txt')));
  assert.equal((await json('folder update -f copy')).changed, false);
});

test('only a named folder is changed, whatever the variables name', async () => {
  const other = `127.0.0.1:${await freePort()}`;
  const file = join(ensemble.user('admin'), 'client.properties');
  for (const env of [{}, { MEERKAT_SERVER: other }, { MEERKAT_CLIENT_CONFIGURATION: file }]) {
    const { error, changed } = await json('user remove billing', 2, env);
    assert.match(String(error), /none is named/);
    assert.equal(changed, false);
  }
  const empty = await runMeerkat(['user', 'remove', 'billing', '--folder', ''], {
    cwd: ensemble.folder,
  });
  assert.match(empty.stderr, /"" is no folder/);
  await json('folder update --folder cluster', 0, { MEERKAT_SERVER: other });
});

test('certificates are renewed, and new authorities begin, only without --dry-run', async () => {
  const read = () => readFileSync(join(ensemble.folder, 'zk1/member.pem'), 'utf8');
  const first = read();
  await dryRun('certificates renew -f cluster');
  assert.equal((await dryRun('certificates replace-authorities -f cluster')).step, 1);
  assert.equal((await json('certificates renew -f cluster')).changed, true);
  assert.notEqual(read(), first);
});

test('the exit code tells failures apart', async () => {
  const nowhere = `--server 127.0.0.1:${await freePort()}`;
  const codeOf = async (line: string) =>
    (await runMeerkat(`${line} -f cluster`.split(' '), { cwd: home })).code;
  for (const [line, code] of [
    ['user remove unknown', 1],
    ['certificates renew --days x', 2],
    [`folder update ${nowhere}`, 3],
    ['user delete orders', 2],
    ['user add reports', 0],
  ] as const) {
    assert.equal(await codeOf(line), code, line);
  }
  assert.deepEqual(await json('user add reports=/other -f cluster', 1), {
    error: 'Cannot create the user reports: it exists. Choose another name',
    changed: false,
  });
  assert.match(
    String((await json('user add new cluster -f cluster', 1)).error),
    /is an ensemble folder/,
  );
});

test('a command finishes its work when its output is closed', async () => {
  // The pipe has lost its reader before the command starts.
  const script = `mkfifo pipe; exec 3<>pipe 4>pipe 3<&-
    "$0" "$1" init first >&4 && "$0" "$1" init second >&4 2>&4 &&
    "$0" "$1" --help >&4 && "$0" "$1" server --help >&4 && "$0" "$1" completion bash >&4`;
  const args = ['-c', script, process.execPath, meerkatPath];
  const { code, stderr } = await runProgram('sh', args, { cwd: elsewhere });
  assert.deepEqual([code, stderr], [0, '']);
  for (const name of ['first', 'second']) assert.ok(existsSync(join(elsewhere, name, 'zk3')));
});

test('a folder is not mixed with the ensemble of a foreign identity', async () => {
  await json('init --members a,b,c --folder foreign');
  const identity = join(ensemble.user('admin'), 'client.properties');
  const line = `user add x -f foreign --server ${ensemble.address(1)} --client-configuration ${identity}`;
  assert.match(String((await json(line, 1)).error), /has none of its members/);
});
