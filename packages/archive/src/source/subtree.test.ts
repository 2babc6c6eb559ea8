import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import type { PastZnode } from '../base/znode.ts';
import { golden, javaFiles } from '../testing/java-files.ts';
import { resolvePoint } from './resolve-point.ts';
import { subtreeAt } from './subtree.ts';

/** The format of TreeDump.java. */
function dumpLine(znode: PastZnode): string {
  const owner = {
    persistent: '0',
    ephemeral: znode.owner?.slice(2),
    container: '8000000000000000',
    ttl: `ff${znode.ttlMs?.toString(16).padStart(14, '0')}`,
  }[znode.kind];
  return [
    `node ${encodeURI(znode.path).toLowerCase()} data=${znode.data && Buffer.from(znode.data).toString('hex')}`,
    `acl=${znode.acl.map(({ id, perms }) => `${id.scheme}:${id.id}:${perms}`).join(',')}`,
    ...(['czxid', 'mzxid', 'pzxid'] as const).map((key) => `${key}=${znode[key].toString(16)}`),
    `ctime=${znode.ctime} mtime=${znode.mtime} version=${znode.version}`,
    `storedCversion=${znode.createCounter} aversion=${znode.aversion} ephemeralOwner=${owner}`,
  ].join(' ');
}

test('the latest tree is the one that Java recovers from the same files', async () => {
  const compared = (lines: string[]) =>
    lines.filter((line) => /^node (?!\S*zookeeper_stats)/.test(line)).sort();
  for (const name of ['log-only', 'torn-tail', 'rolled', 'restarted', 'no-close-session-txn']) {
    const source = javaFiles(name);
    const { zxid } = await resolvePoint(source, { kind: 'latest' });
    const lines = (await subtreeAt(source, '/', zxid)).list().map(dumpLine);
    const expected = readFileSync(`${golden}/${name}/expected.txt`, 'utf8').split('\n');
    assert.deepEqual(compared(lines), compared(expected));
  }
});

test('fuzzy snapshots give the same subtree as the logs alone, at every zxid', async () => {
  for (let zxid = asZxid(0); zxid <= 0x3f; zxid++) {
    const actual = await subtreeAt(javaFiles('rolled'), '/round-0', zxid);
    const expected = await subtreeAt(javaFiles('rolled', 'snapshot.0'), '/round-0', zxid);
    assert.deepEqual(actual.list(), expected.list());
  }
});

test('a snapshot without a digest is used only if it was complete before the next transaction', async () => {
  const at = (modifiedMs: number) =>
    subtreeAt(javaFiles('no-digest', 'snapshot.3f', modifiedMs), '/round-0/n1', asZxid(0x41));
  await assert.rejects(at(2e12), /snapshot.3f may contain later changes/);
  assert.equal((await at(1e12)).size, 1);
});

test('a subtree keeps only the wanted znodes, within its limit of memory', async () => {
  const [source, zxid] = [javaFiles('rolled'), asZxid(0x3f)];
  const root = (await subtreeAt(source, '/', zxid)).get('/round-0');
  assert.deepEqual((await subtreeAt(source, '/round-0', zxid, { depth: 0 })).list(), [root]);
  const paths = new Set(['/round-0']);
  assert.deepEqual((await subtreeAt(source, '/', zxid, { paths })).list(), [root]);
  assert.equal((await subtreeAt(source, '/round', zxid)).size, 0);
  await assert.rejects(subtreeAt(source, '/', zxid, { bytesMax: 5000 }), /smaller subtree/);
});

test('a closeSession without paths changes the pzxid of a znode whose children are not kept', async () => {
  const source = javaFiles('no-close-session-txn');
  const { zxid } = await resolvePoint(source, { kind: 'latest' });
  const all = (await subtreeAt(source, '/', zxid)).list();
  assert.ok(all.length > 3);
  for (const znode of all) {
    const paths = new Set([znode.path]);
    assert.deepEqual((await subtreeAt(source, '/', zxid, { paths })).list(), [znode]);
    assert.deepEqual((await subtreeAt(source, znode.path, zxid, { depth: 0 })).list(), [znode]);
  }
});
