import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { ShellScript } from '../testing/shell-script.ts';

/** Executes lines in a new shell. Returns the output of the last one. */
async function last(...lines: readonly string[]): Promise<{ out: string; err: string }> {
  const script = await ShellScript.start();
  await script.run(...lines.slice(0, -1));
  const { out, err } = await script.run(lines.at(-1) as string);
  return { out, err };
}

/** Lines, and the expected output of the last one to stdout and stderr. */
type Case = readonly [readonly string[], string, string];

const makeT = ['create /t v1', 'create /t/b 2', 'create /t/a 1'];
const notGiven = (name: string) => `${name} path\n`;

const cases: readonly Case[] = [
  [['create /t'], '', 'Created /t\n'],
  [['create -s /t/'], '', 'Node does not exist: /t/\n'],
  [['create -se /s'], '', 'Created /s0000000000\n'],
  [['create /t', 'create /t'], '', 'Node already exists: /t\n'],
  [['create -e /e', 'create /e/x'], '', 'Ephemerals cannot have children: /e/x\n'],
  [['create'], '', 'create [-s] [-e] [-c] [-t ttl] path [data] [acl]\n'],
  [['create t'], '', 'Path must start with / character\n'],
  [['create -t 0 /t'], '', 'ttl must be positive and cannot be larger than: 1099511627775\n'],
  [['create -t x /t'], '', '-t argument must be a long value\n'],
  [['create -t 5 -e /t'], '', 'TTLs cannot be used with Ephemeral znodes\n'],
  [['create -t 5 -c /t'], '', 'TTLs cannot be used with Container znodes\n'],
  [
    ['create -c -s /t'],
    '',
    '-c cannot be combined with -s or -e. Containers cannot be ephemeral or sequential.\n',
  ],
  [['create /t', 'get /t'], 'null\n', ''],
  [['create /t héé', 'get /t'], 'héé\n', ''],
  [['create /t héé', 'get -b /t'], 'aMOpw6k=\n', ''],
  [['set -b /zookeeper aGk=', 'get /zookeeper'], 'hi\n', ''],
  [['set -b /zookeeper a'], '', 'Cannot run set: the data is not valid base64\n'],
  [['set -v 4 /zookeeper x'], '', 'version No is not valid : /zookeeper\n'],
  [['set -v x /zookeeper x'], '', 'Cannot run set: -v is "x", expected a 32-bit integer\n'],
  [
    ['set /t'],
    '',
    'set path data [-s] [-v version] [-b]\n -b         Supply data in base64 format\n' +
      ' -s         Print znode stats additionally\n -v <arg>   Set with an expected version\n\n',
  ],
  [
    ['get /zookeeper true'],
    '\n',
    "'get path [watch]' has been deprecated. Please use 'get [-s] [-w] path' instead.\n",
  ],
  [[...makeT, 'ls /t'], '[a, b]\n', ''],
  [[...makeT, 'ls -R /'], treeOf('/', '/t', '/zookeeper'), ''],
  [['ls'], '', 'ls [-s] [-w] [-R] path\n'],
  [['stat /nope'], '', 'Node does not exist: /nope\n'],
  [['stat'], '', 'stat [-w] path\n'],
  [[...makeT, 'delete /t'], '', 'Node not empty: /t\n'],
  [
    [...makeT, 'delete /t/a 0'],
    '',
    "'delete path [version]' has been deprecated. Please use 'delete [-v version] path' instead.\n",
  ],
  [[...makeT, 'deleteall /t', 'ls /'], '[zookeeper]\n', ''],
  [[...makeT, 'create /t/a/b', 'create /t/a/b/c', 'deleteall /t', 'ls /'], '[zookeeper]\n', ''],
  [['deleteall /nope'], '', 'Node does not exist: /nope\n'],
  [['deleteall'], '', 'deleteall path [-b batch size]\n'],
  [['getAcl /'], "'world,'anyone\n: cdrwa\n", ''],
  [
    ['addauth digest me:pw', 'create /t v digest:u:p=:cr,auth::wa', 'getAcl /t'],
    "'digest,'u:p=\n: cr\n'digest,'me:xlpJGzVhaayvpHfFn/RwowgwqI4=\n: wa\n",
    '',
  ],
  [
    ['setAcl / foo,world:anyone:rz'],
    '',
    'foo does not have the form scheme:id:perm\nUnknown perm type: z\n',
  ],
  [['setAcl /'], '', 'setAcl [-s] [-v version] [-R] path acl\n'],
  [[...makeT, 'setAcl -R /t world:anyone:r', 'getAcl /t/a'], "'world,'anyone\n: r\n", ''],
  [['addauth'], '', 'addauth scheme auth\n'],
  [['whoami'], 'Auth scheme: User\nip: 127.0.0.1\n', ''],
  [['sync /'], 'Sync is OK\n', ''],
  [['sync'], '', notGiven('sync')],
  [['create -e /e', 'getEphemerals'], '[/e]\n', ''],
  [['getEphemerals /x'], '[]\n', ''],
  [[...makeT, 'getAllChildrenNumber /t'], '2\n', ''],
  [['getAllChildrenNumber'], '', notGiven('getAllChildrenNumber')],
  [['removewatches'], '', 'removewatches path [-c|-d|-a] [-l]\n'],
  [['reconfig -file x -add y'], '', mixing()],
  [['version x'], '', 'version \n'],
];

for (const [lines, out, err] of cases) {
  test(lines.join(' | '), async () => assert.deepEqual(await last(...lines), { out, err }));
}

test('stat prints all fields of a znode', async () => {
  const { out } = await last('create -e /t', ...Array<string>(40).fill('set /t v1'), 'stat /t');
  assert.match(out, /^cZxid = 0x2\nctime = \w{3} \w{3} \d\d .*\nmZxid = 0x2a\nmtime = /);
  assert.match(
    out,
    /pZxid = 0x2\ncversion = 0\ndataVersion = 40\naclVersion = 0\nephemeralOwner = 0x174876e80000000\ndataLength = 2\nnumChildren = 0\n$/,
  );
});

test('create passes the mode and the TTL to the client', async (t) => {
  const script = await ShellScript.start();
  const { mock } = t.mock.method(script.client, 'create');
  await script.run('create -t 5 /a', 'create -s -t 6 /b', 'create -c /c', 'create -e -s /d');
  assert.deepEqual(
    mock.calls.map(({ arguments: [, , options] }) => [options?.mode, options?.ttlMs]),
    [
      ['persistentWithTtl', 5],
      ['persistentSequentialWithTtl', 6],
      ['container', undefined],
      ['ephemeralSequential', undefined],
    ],
  );
});

test('deleteall deletes long names and deep paths', async () => {
  const script = await ShellScript.start();
  const wide = Array.from({ length: 400 }, (_, at) => `/t/${'节'.repeat(1000)}${at}`);
  const deep = Array.from({ length: 700 }, (_, at) => `/u${'/level'.repeat(at)}`);
  for (const path of ['/t', ...wide, ...deep]) await script.client.create(path);
  const { out, err } = await script.run('deleteall /t', 'deleteall /u', 'ls /');
  assert.deepEqual([out, err], ['[zookeeper]\n', '']);
});

test('deleteall fails with advice when a batch costs the connection', async () => {
  const script = await ShellScript.start();
  script.failNext('multi', ErrorCode.connectionLoss);
  const { err, exitCode } = await script.run(...makeT, 'deleteall /t');
  assert.match(err, /\nFailed to delete .* ConnectionLoss.* jute.maxbuffer.* -b/);
  assert.equal(exitCode, 1);
});

test('deleteall deletes in batches and reports a failed one', async (t) => {
  const script = await ShellScript.start();
  const { mock } = t.mock.method(script.client, 'multi');
  await script.run(...makeT, 'deleteall /t -b 2');
  // The trial of the permission ends with a check.
  const batches = mock.calls.filter(
    ({ arguments: [operations] }) => operations.at(-1)?.op !== 'check',
  );
  assert.deepEqual(
    batches.map(({ arguments: [operations] }) => operations.length),
    [2, 1],
  );
  await script.run('create /x', 'setAcl / world:anyone:r');
  const { err } = await script.run('deleteall /x');
  assert.equal(err, 'Failed to delete some node(s) in the subtree!\n');
});

test('setAcl -R opens a subtree that only its administrator could change', async () => {
  const script = await ShellScript.start();
  const paths = ['/x', '/x/a', '/x/a/c', '/x/b', '/x/b/c', '/x/b/c/d'];
  await script.run(...paths.map((path) => `create ${path}`));
  await script.run(...paths.slice(1).map((path) => `setAcl ${path} world:anyone:a`));
  assert.equal((await script.run('setAcl -R /x world:anyone:cdrwa')).err, '');
  assert.deepEqual((await script.run('ls -R /x')).out.trim().split('\n').sort(), paths);
});

test('addWatch and removewatches pass their options to the client', async (t) => {
  const script = await ShellScript.start();
  const added = t.mock.method(script.client, 'addWatch').mock;
  const removed = t.mock.method(script.client, 'removeWatches').mock;
  await script.run('addWatch /t', 'addWatch -m persistent /t', 'removewatches /t -d -l');
  assert.deepEqual(
    added.calls.map(({ arguments: [path, , options] }) => `${path} ${options?.mode}`),
    ['/t persistentRecursive', '/t persistent'],
  );
  assert.deepEqual(
    removed.calls.map((call) => call.arguments),
    [['/t', { type: 'data', local: true }]],
  );
  await script.run('removewatches /t -a');
  const { err } = await script.run('removewatches /t');
  assert.equal(err, 'KeeperErrorCode = No such watcher for /t\n');
  assert.match((await script.run('addWatch -m x /t')).err, /^addWatch \[-m mode\] path # optional/);
});

test('config and reconfig read and change the configuration', async (t) => {
  const script = await ShellScript.start();
  const servers = 'server.1=a:1:2:participant;2181\nserver.2=b:1:2;c:2182\nserver.3=d:1:2';
  script.server.replica.state.tree.setConfig(`${servers}\nversion=10`, 0x10, 0);
  assert.equal((await script.run('config -c')).out, '10 0.0.0.0:2181,c:2182\n');
  // A standalone server refuses every reconfiguration.
  await script.run('create /next version=5');
  const { mock } = t.mock.method(script.client, 'reconfig', () => script.client.getData('/next'));
  const { out } = await script.run('reconfig -v a -add SERVER.4=x:1:2;3 -remove 1');
  assert.equal(out, 'Committed new configuration:\nversion=5\n');
  assert.deepEqual(
    mock.calls.map((call) => call.arguments[0]),
    [{ joining: 'server.4=x:1:2;3', leaving: '1', fromConfig: 10n }],
  );
  script.failNext('reconfig', ErrorCode.reconfigInProgress);
  assert.match(
    (await script.run('reconfig -remove 1')).err,
    /^Another reconfiguration is in progress/,
  );
});

test('setquota, listquota and delquota maintain a quota', async () => {
  const script = await ShellScript.start();
  await script.run(...makeT);
  assert.deepEqual(await script.run('setquota -n 5 /t'), { out: '', err: '', exitCode: 0 });
  await script.run('setquota -B 9 /t');
  assert.deepEqual(await script.run('listquota /t'), {
    out:
      'Output quota for /t count=5,bytes=-1=;byteHardLimit=9;countHardLimit=-1\n' +
      'Output stat for /t count=3,bytes=4\n',
    err: 'absolute path is /zookeeper/quota/t/zookeeper_limits\n',
    exitCode: 0,
  });
  assert.equal(
    (await script.run('setquota -n 1 /t/a')).err,
    '/t/a has a parent /t which has a quota\n',
  );
  assert.equal((await script.run('delquota -n /t')).exitCode, 0);
  assert.match((await script.run('listquota /t')).out, /count=-1,bytes=-1=;byteHardLimit=9/);
  await script.run('delquota /t');
  assert.equal(await script.client.exists('/zookeeper/quota/t'), null);
  assert.equal((await script.run('delquota /t')).out, 'Quota does not exist for /t\n');
  assert.match((await script.run('listquota /t')).err, /quota for \/t does not exist\.\n$/);
  await script.run('setquota -b 1 /t/a');
  assert.equal(
    (await script.run('setquota -n 1 /t')).err,
    '/t has a child /t/a which has a quota\n',
  );
});

test('setquota rejects invalid values and nested quotas', async () => {
  const script = await ShellScript.start();
  for (const [line, message] of [
    ['setquota -n 0 /zookeeper', 'the num quota must be greater than zero'],
    ['setquota -b -5 /zookeeper', 'the bytes quota must be greater than or equal to zero'],
    ['setquota -n x /zookeeper', 'NumberFormatException happens when parsing the option value'],
    ['setquota -n 1 /nope', '/nope does not exist.'],
    ['setquota -n 1 /zookeeper/quota/x', 'cannot set a quota under the path: /zookeeper/quota'],
  ] as const) {
    assert.equal((await script.run(line)).err, `${message}\n`);
  }
  assert.match((await script.run('setquota /zookeeper')).err, /MissingOptionException/);
  await script.run('create /t', 'setquota -n 9 /t');
  await script.client.setData('/zookeeper/quota/t/zookeeper_stats', 'count=7,bytes=1');
  const { out } = await script.run('setquota -n 3 /t');
  assert.equal(out, '[Warning]: the count quota you create is less than the existing count:7\n');
});

test('reconfig waits for a new connection when it has lost its answer', async (t) => {
  const script = await ShellScript.start();
  script.failNext('reconfig', ErrorCode.connectionLoss);
  t.mock.method(script.client, 'sync', () => Promise.reject(new Error('no connection')));
  const { mock } = t.mock.method(script.client, 'connected');
  assert.match((await script.run('reconfig -remove 1')).err, /ConnectionLoss/);
  assert.equal(mock.calls.at(-1)?.arguments[0]?.timeoutMs, script.client.sessionTimeoutMs);
});

test('reconfig refuses a file with a misspelt member, which it would remove', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-reconfig-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'members');
  writeFileSync(file, 'version=1\nserver.1=a:1:2\nServer.2=b:1:2\n');
  assert.match((await last(`reconfig -file "${file}"`)).err, /Unrecognised parameter: Server.2\n$/);
});

function treeOf(...roots: readonly string[]): string {
  const below: Readonly<Record<string, readonly string[]>> = {
    '/t': ['/t/a', '/t/b'],
    '/zookeeper': ['/zookeeper/config', '/zookeeper/quota'],
  };
  return [...roots, ...roots.flatMap((root) => below[root] ?? [])]
    .map((path) => `${path}\n`)
    .join('');
}

function mixing(): string {
  return (
    "Can't use -file or -members together with -add or -remove (mixing incremental" +
    ' and non-incremental modes is not allowed)\n'
  );
}
