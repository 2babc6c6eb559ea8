import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { MultiOperation, ZooKeeper } from '@meerkat/client';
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
    'cp -r /s /new': /cannot read 1 znode/,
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
  assert.equal(await run('cp -r /l /new'), 'Copied 2 znodes to /new.\n');
});

/** Lets `change` happen between the reads of a command and its transaction. */
function beforeMulti(client: ZooKeeper, change: () => Promise<unknown>): void {
  const multi = client.multi.bind(client);
  client.multi = async (operations: readonly MultiOperation[]) => {
    client.multi = multi;
    await change();
    return multi(operations);
  };
}

test('mv fails as a whole when another client changes the subtree', async (t) => {
  const { run, client, other } = await friendlyScript(t, znodes);
  for (const change of [() => other.setData('/a/b', 'new'), () => other.create('/a/b/d', 'new')]) {
    beforeMulti(client, change);
    assert.match(await run('mv /a /z'), /^Nothing was moved: another client .* \/a\/b\./);
  }
  assert.equal(await run('find -data new', 'ls /'), '/a/b\n/a/b/d\n[a, zookeeper]\n');
});

test('import replaces data only with -f, and only the version that it has compared', async (t) => {
  const { run, client, other, file } = await friendlyScript(t, znodes);
  await run(`export /a ${file}`, 'set /a newer', 'delete /a/b/c');
  assert.match(await run(`import /a ${file}`), /^Nothing was written.*\n {2}\/a has other data/);
  assert.match(await run(`import -n -f /a ${file}`), /^change \/a\ncreate \/a\/b\/c\nWould/);
  beforeMulti(client, () => other.setData('/a', 'newest'));
  assert.match(await run(`import -f /a ${file}`), /another version.*\nStopped after writing 0/);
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
