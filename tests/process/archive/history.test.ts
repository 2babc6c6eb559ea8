import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { formatZxid } from '@meerkat/protocol';
import { aclFor } from '../../support/admin/api-user.ts';
import { ArchiverProcess, backup } from '../../support/archive/backup-commands.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

test('the history commands explain the files of a running server', async (suite) => {
  const config = { snapCount: 20, maxSessionTimeout: 60_000 };
  const server = await ServerProcess.start({ target: 'meerkat', config });
  suite.after(() => server.stop());
  const zooCfg = join(server.directory, 'zoo.cfg');
  const folder = join(server.dataDirectory, 'history');
  const store = temporaryDirectory('store');
  await backup(['init', zooCfg, '--store', store]);
  const archiver = new ArchiverProcess(suite, [zooCfg]);
  await archiver.untilStored(0);

  const { zk: ci } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ci');
  const { zk: ops } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const settings = (max: number, level: string) => JSON.stringify({ pool: { max }, level, v: 1 });
  await ops.create('/config', settings(40, 'info'));
  const pushed = Number((await ci.setData('/config', gzipSync(settings(4000, 'info')))).mzxid);
  await ops.setData('/config', settings(4000, 'debug\u202e'));
  const paths = ['/billing', ...Array.from({ length: 30 }, (_, at) => `/billing/${at}`)];
  for (const path of paths) await ops.create(path, path);
  await ops.setAcl('/billing/7', aclFor('ops:secret'));
  for (const path of paths.reverse()) await ci.delete(path);
  await archiver.untilStored(Number((await ci.setData('/', '')).mzxid));
  await until('the archiver has built an index', () => existsSync(join(folder, 'index.1')));

  const run = (line: string, source = zooCfg) =>
    runMeerkat([...line.split(' '), '--source', source], {
      env: { TZ: 'UTC', MEERKAT_STORE: '' },
    });
  const output = async (line: string, source?: string) => {
    const { code, stdout, stderr } = await run(line, source);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  let complete = '';
  await until('the store has the authors', async () => {
    complete = await output('history -r / --json', store);
    return !complete.includes('"author":null');
  });
  await archiver.kill();

  await suite.test('a recursive delete is one line, and show has the state before it', async () => {
    const line = await output('history -r /billing --since -1h --only delete');
    const pattern =
      /^\S+Z {2}(\w+)\.\.\w+@\w+ {2}deleted \/billing and 30 below it {2}by digest:ci from 127.0.0.1 \(session \w+\)\n$/;
    assert.match(line, pattern);
    const state = await output(`history show -r /billing --before ${pattern.exec(line)?.[1]}`);
    assert.equal(state.match(/data +\/billing/g)?.length, 31);
    assert.match(state, /ACL +digest:ops:x:cdrwa/);
    const { code, stderr } = await run('history show /billing');
    assert.equal(code, 1);
    assert.match(
      stderr,
      /does not exist at .* `npx meerkat history \/billing --source \S+zoo.cfg`/,
    );
    assert.match(
      (await run('history show /$(id)')).stderr,
      /meerkat history '\/\$\(id\)' --source/,
    );
  });

  await suite.test('without a match, the note says where the source ends', async () => {
    const { code, stdout, stderr } = await run('history -r /absent', store);
    assert.deepEqual([code, stdout], [0, '']);
    const end = formatZxid(Number((await ci.exists('/'))?.mzxid));
    assert.match(
      stderr,
      new RegExp(`no matching change up to its end at ${end}, \\S+Z\\. For later`),
    );
  });

  await suite.test('diff and blame name keys and authors, also within gzip', async () => {
    const withoutStamps = (text: string) =>
      text
        .replace(/^0x\w+ +\S+ +/gm, '')
        .trim()
        .split('\n');
    assert.deepEqual(
      withoutStamps(await output(`history diff /config --from ${formatZxid(pushed)}`)),
      [
        'digest:ci from 127.0.0.1  pool.max: 40 -> 4000',
        'digest:ops from 127.0.0.1  level: "info" -> "debug\\u202e"',
      ],
    );
    assert.deepEqual(withoutStamps(await output('history blame /config')).slice(1), [
      'digest:ci from 127.0.0.1   pool.max: 4000',
      'digest:ops from 127.0.0.1  level: "debug\\u202e"',
      'digest:ops from 127.0.0.1  v: 1',
    ]);
    const old = await output(`history show /config --raw --at ${formatZxid(pushed - 1)}`);
    assert.equal(old, settings(40, 'info'));
  });

  await suite.test('without the folder history, the next query has the same answer', async () => {
    assert.equal(await output('history -r / --json'), complete);
    rmSync(folder, { recursive: true });
    const anonymous = complete.replace(/"author":\{.*?\}/g, '"author":null');
    assert.equal(await output('history -r / --json'), anonymous);
    assert.ok(readdirSync(folder).includes('index.1'));
    rmSync(folder, { recursive: true });
    assert.equal(await output(`history -r / --json --store ${store}`), complete);
  });

  await suite.test('the store answers beyond the files of the member', async () => {
    for (const name of ['log.1', 'snapshot.0'])
      rmSync(join(server.dataDirectory, 'version-2', name));
    const { code, stderr } = await run(`history /config --store ${store}-missing`);
    assert.equal(code, 0);
    assert.match(stderr, /is left out: .*has no transactions before 0x/s);
    assert.equal(await output(`history -r / --json --store ${store}`), complete);
    assert.ok(!readdirSync(folder).includes('index.1'));
  });
});
