import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { type MultiOperation, openAcl, type ZooKeeper } from '@meerkat/client';
import { containerTtl } from '@meerkat/protocol';
import { friendlyScript } from '../../../../testing/friendly-script.ts';

const znodes = { '/a': '{"pool":1}', '/a/b': '\x00\x01', '/a/b/c': '猫鼬' };

test('cp, mv, export and import keep data and ACLs', async (t) => {
  const { run, client, file } = await friendlyScript(t, znodes);
  await run('addauth digest ann:secret', 'create /a/null', 'setAcl /a/b auth::cdrwa');
  await run('cp -r /a /copy', 'mv /copy /moved', `export /moved ${file}`, `import /z ${file}`);
  assert.equal(await run('ls /'), '[a, moved, z, zookeeper]\n');
  const read = async (path: string) => [
    (await client.getData(path)).data,
    (await client.getAcl(path)).acl,
  ];
  for (const path of ['', '/b', '/b/c', '/null']) {
    assert.deepEqual(await read(`/z${path}`), await read(`/a${path}`));
  }
});

test('a copy or a move that would lose something writes nothing', async (t) => {
  const large = 'x'.repeat(600_000);
  const { run, shell } = await friendlyScript(t, {
    ...znodes,
    '/e': '',
    '/s': '',
    '/l': large,
    '/l/l': large,
  });
  await run(
    'create -e /e/member',
    'create /s/secret x world:anyone:c',
    'create /masked x world:anyone:r,digest:ann:hash:a',
  );
  const before = await run('tree');
  const refusals = {
    'cp /a /new': /has children/,
    'cp -r /a /e': /exists already/,
    'cp -r /s /new': /Nothing was copied .*\n {2}\/s\/secret needs the permission READ/,
    'mv /a /e': /exists already/,
    'mv /a /a/b/new': /into itself/,
    'mv /a /no/parent': /has no parent/,
    'mv /a /masked/new': /Nothing was moved. The ACL/,
    'mv /e /new': /ephemeral/,
    'mv /masked /new': /hashes were hidden/,
    'mv /l /new': /too large for one transaction/,
    'mv /zookeeper /new': /belongs to the server/,
  };
  for (const [line, message] of Object.entries(refusals)) {
    assert.match(await run(line), message);
    assert.equal(shell.exitCode, 1);
  }
  assert.equal(await run('tree'), before);
  assert.match(await run('cp -r /l /new'), /^Copied 2 znodes to \/new\.\nTo undo this: .*\n$/);
});

/**
 * Lets `change` happen between the reads of a command and its transaction. Trials end with a check.
 */
function beforeMulti(client: ZooKeeper, change: () => Promise<unknown>): void {
  const multi = client.multi.bind(client);
  client.multi = async (operations: readonly MultiOperation[]) => {
    if (operations.at(-1)?.op === 'check') return multi(operations);
    client.multi = multi;
    await change();
    return multi(operations);
  };
}

test('mv fails as a whole when another client changes the subtree', async (t) => {
  const { run, client, other } = await friendlyScript(t, znodes);
  const changes = [
    () => other.setData('/a/b', 'new'),
    () => other.create('/a/b/d', 'new'),
    () => other.create('/a/b/gone').then((path) => other.delete(path)),
    () => other.setAcl('/a/b', openAcl),
  ];
  for (const change of changes) {
    beforeMulti(client, change);
    assert.match(await run('mv /a /z'), /^Nothing was moved\. Another client .* \/a\/b\./);
  }
  assert.equal(await run('find -data new', 'ls /'), '/a/b\n/a/b/d\n[a, zookeeper]\n');
});

test('mv fails when another client replaces a znode by one with the same version', async (t) => {
  const { run, client, other } = await friendlyScript(t, znodes);
  beforeMulti(client, () => other.delete('/a/b/c').then(() => other.create('/a/b/c', 'new')));
  assert.match(await run('mv /a /z'), /^Nothing was moved\. Another client .* \/a\/b\/c\./);
  assert.equal(await run('get /a/b/c', 'ls /'), 'new\n[a, zookeeper]\n');
});

test('a queue goes on with the next number after mv and cp, and mv keeps versions', async (t) => {
  const { run, client } = await friendlyScript(t, { '/q': '' });
  for (let i = 0; i < 5; i++) await run('create -s /q/n-', 'set /q again');
  await run(...[0, 1, 2].map((number) => `delete /q/n-000000000${number}`));
  await run('mv /q /moved', 'cp -r /moved /copy');
  assert.equal((await client.exists('/moved'))?.version, 5);
  for (const path of ['/moved', '/copy'])
    assert.equal(await run(`create -s ${path}/n-`), `Created ${path}/n-0000000005\n`);
});

test('import -f writes no value under a wider ACL than the export has', async (t) => {
  const { run, file } = await friendlyScript(t, {});
  await run('addauth digest ann:secret', 'create /key old auth::cdrwa', `export /key ${file}`);
  await run('set /key public', 'setAcl /key world:anyone:cdrwa');
  assert.match(await run(`import -f /key ${file}`, 'get /key'), /has a wider ACL.*\npublic\n$/);
  await run('setAcl /key auth::cdrwa');
  assert.match(await run(`import -f /key ${file}`, 'get /key'), /\nold\n$/);
});

test('an import with a value or a path beyond the limits writes nothing', async (t) => {
  const { run, file } = await friendlyScript(t, {});
  const first = Array.from({ length: 1500 }, (_, at) => ({ path: at ? `/${at}` : '/' }));
  const deep = Array.from({ length: 10_000 }, (_, at) => ({ path: '/d'.repeat(at + 1) }));
  for (const [znodes, message] of [
    [[{ path: '/large', data: 'x'.repeat(1_100_000) }], /\/z\/large needs a request of/],
    [deep, /has over 10000 levels/],
  ] as const) {
    writeFileSync(
      file,
      [...first, ...znodes].map((znode) => `${JSON.stringify(znode)}\n`).join(''),
    );
    assert.match(await run(`import /z ${file}`), message);
    assert.equal(await run('ls /'), '[zookeeper]\n');
  }
});

test('an export that meets an unreadable znode leaves no file', async (t) => {
  const { run, file } = await friendlyScript(t, znodes);
  await run('create /a/secret x world:anyone:c');
  assert.match(await run(`export /a ${file}`), /cannot read \/a\/secret/);
  assert.equal(existsSync(file), false);
});

test('import replaces data only with -f, and only the version that it has compared', async (t) => {
  const { run, client, other, file } = await friendlyScript(t, znodes);
  await run(`export /a ${file}`, 'set /a newer', 'delete /a/b/c');
  assert.match(await run(`import /a ${file}`), /^Nothing was written.*\n {2}\/a has other data/);
  assert.match(await run(`import -n -f /a ${file}`), /^change \/a\ncreate \/a\/b\/c\nWould/);
  beforeMulti(client, () => other.setData('/a', 'newest'));
  assert.match(await run(`import -f /a ${file}`), /^Nothing was written\. Another client .* \/a\./);
  assert.equal(await run('get /a', 'ls /a/b'), 'newest\n[]\n');
  await run(`import -f /a ${file}`);
  assert.equal(await run(`diff /a -file ${file}`), 'No differences in 3 znodes.\n');
});

test('export replaces no file, and import refuses a truncated one', async (t) => {
  const { run, file } = await friendlyScript(t, znodes);
  assert.match(await run(`export /a ${file}`, `export / ${file}`), /file already exists/);
  writeFileSync(file, readFileSync(file, 'utf8').replace(/.*\n$/, ''));
  assert.match(await run(`import /z ${file}`, 'ls /'), /truncated.*\n\[a, zookeeper\]/);
});

test('diff shows changed lines, ACLs and missing znodes', async (t) => {
  const { run } = await friendlyScript(t, znodes);
  await run('cp -r /a /z', 'set /z {"pool":2}', 'mv /z/b/c /z/d', 'setAcl /z/b world:anyone:r');
  assert.equal(
    await run('diff /a /z'),
    `/a
 {
-  "pool": 1
+  "pool": 2
 }
/a/b
-ACL world:anyone:cdrwa
+ACL world:anyone:r
Only in /a: /b/c
Only in /z: /d
Differences in 4 znodes.
`,
  );
});

test('an export in gzip is imported, unless it is truncated', async (t) => {
  const { run, file } = await friendlyScript(t);
  const packed = gzipSync('{"path":"/","data":"packed"}\n');
  writeFileSync(file, packed.subarray(0, -4));
  assert.match(await run(`import /z ${file}`), /gzip stream is damaged or truncated/);
  writeFileSync(file, packed);
  assert.match(await run(`import /z ${file}`, 'get /z'), /Imported 1 new.*packed/s);
});

test('cp, mv, export and import keep containers and the counters of all parents', async (t) => {
  const { run, client, file } = await friendlyScript(t, { '/a': '', '/a/empty': '', '/a/q': '' });
  await run('create -c /a/box', 'create /a/box/item');
  const add = (parent: string) =>
    client.create(`${parent}/n`, '', { mode: 'persistentSequential' });
  for (let count = 0; count < 5; count++)
    for (const parent of ['/a/empty', '/a/q']) await client.delete(await add(parent));
  await add('/a/q');
  await run('cp -r /a /copy', 'mv /copy /moved', `export /moved ${file}`, `import /new ${file}`);
  await run('create /old', 'create /old/q', `import /old ${file}`);
  for (const root of ['/moved', '/new', '/old']) {
    assert.equal(await add(`${root}/empty`), `${root}/empty/n0000000005`);
    assert.equal(await add(`${root}/q`), `${root}/q/n0000000006`);
    assert.equal((await client.getAclAndKind(`${root}/box`)).ttlMs, containerTtl);
    assert.equal((await client.getAclAndKind(root)).ttlMs, 0);
  }
});

test('after the import of a first format, new items follow the imported ones', async (t) => {
  const { run, client, file } = await friendlyScript(t, { '/old': '' });
  writeFileSync(file, '{"export":1}\n{"path":"/"}\n{"path":"/n0000000027"}\n{"end":{}}\n');
  for (const root of ['/new', '/old']) {
    await run(`import ${root} ${file}`);
    const item = await client.create(`${root}/n`, '', { mode: 'persistentSequential' });
    assert.equal(item, `${root}/n0000000028`);
  }
});

test('an import refuses an existing znode whose counter or kind it cannot keep', async (t) => {
  const { run, shell, file } = await friendlyScript(t, { '/old': '' });
  const importing = (flags: string, fields: string, more = '') => {
    writeFileSync(file, `{"export":2}\n{"path":"/","data":"",${fields}}\n${more}{"end":{}}\n`);
    return run(`import ${flags} /old ${file}`);
  };
  const [counter, item] = ['"counter":9000000', '{"path":"/n0008999999"}\n'];
  assert.match(await importing('', counter, item), /only a superuser can raise to 9000000/);
  assert.match(await importing('', counter), /counter of \/old stays too low/);
  assert.equal(shell.exitCode, 0);
  assert.match(await importing('', '"kind":"container"'), /is persistent, but a container in/);
  assert.equal(shell.exitCode, 1);
  assert.match(await importing('-f', '"kind":"container"'), /The kind of \/old differs/);
  assert.equal(shell.exitCode, 0);
});

test('cp names a znode that changes meanwhile, and fails unless that is accepted', async (t) => {
  const { run, shell, client, other } = await friendlyScript(t, znodes);
  beforeMulti(client, () => other.setData('/a/b', 'newer'));
  assert.match(
    await run('cp -r /a /one'),
    /\/a\/b has changed meanwhile.\nTo undo.*\n.*cp -accept/,
  );
  assert.equal(shell.exitCode, 1);
  beforeMulti(client, () => other.setData('/a/b', 'newest'));
  assert.match(
    await run('cp -r -accept /a /two'),
    /^\/a\/b has changed during the copy.\nCopied 3/,
  );
  assert.equal(shell.exitCode, 0);
});

test('an export with half a transaction is imported only if that is accepted', async (t) => {
  const { run, shell, client, other, file } = await friendlyScript(t, znodes);
  const list = client.getChildrenPage.bind(client);
  t.mock.method(client, 'getChildrenPage', async (path: string) => {
    if (path === '/a')
      await other.multi(['/a', '/a/b'].map((each) => ({ op: 'setData', path: each, data: 'new' })));
    return list(path);
  });
  assert.match(await run(`export /a ${file}`), /\/a\/b has changed during the export/);
  assert.match(await run(`import /z ${file}`), /Nothing was written.*\n {2}\/z\/b was changed/);
  assert.equal(shell.exitCode, 1);
  assert.match(await run(`import -accept /z ${file}`), /^Imported 3 new/);
});

test('cp and import write a value that fills a plain create or setData', async (t) => {
  const { run, client, file } = await friendlyScript(t, { '/a': '', '/a/s': '' });
  // The header of a setData, its two lengths, its path and its version. A create has an ACL too.
  const bytes = client.requestBytesMax - 24;
  await client.create('/a/c', new Uint8Array(bytes - 27));
  await client.setData('/a/s', new Uint8Array(bytes));
  await run('cp -r /a /b', `export /a ${file}`, `import /c ${file}`);
  for (const root of ['/b', '/c']) {
    assert.equal((await client.exists(`${root}/c`))?.dataLength, bytes - 27);
    assert.equal((await client.exists(`${root}/s`))?.dataLength, bytes);
  }
});
