import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { memoryFile } from '@meerkat/archive';
import { connect } from '@meerkat/client';
import { adler32, LogFileReader } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';

/** Gives a transaction the time that a clock would have given it after a jump. */
function moveTime(logPath: string, zxid: number, byMs: number): void {
  const reader = new LogFileReader(memoryFile(readFileSync(logPath)), logPath);
  while (reader.next() && reader.zxid < zxid);
  const record = Buffer.from(reader.bytes.subarray(reader.start - 12, reader.end));
  record.writeBigInt64BE(record.readBigInt64BE(32) + BigInt(byMs), 32);
  record.writeUInt32BE(adler32(record, 12, record.length), 4);
  const file = openSync(logPath, 'r+');
  writeSync(file, record, 0, record.length, reader.offset);
  closeSync(file);
}

test('a member and its files give the same past', async (suite) => {
  const { server, url } = await startAdminServer(superuserKey);
  const zk = await connect(server.connectString);
  suite.after(async () => {
    await zk.close();
    await server.stop();
  });
  const env = {
    MEERKAT_ADMIN_URL: url,
    MEERKAT_AUTH: 'digest super:s3',
    XDG_STATE_HOME: temporaryDirectory('plans'),
  };
  const files = ['--source', server.configPath];
  const client = ['--server', server.connectString];
  const run = async (code: number, ...words: string[]): Promise<string> => {
    const result = await runMeerkat(words, { env });
    assert.equal(result.code, code, result.stdout + result.stderr);
    return result.stdout + result.stderr;
  };

  await suite.test('the undo of a moved path also takes its copy back', async () => {
    await zk.create('/moves');
    for (const way of [[], [...files, ...client]]) {
      for (const path of ['/moves/a', '/moves/a/child']) await zk.create(path, 'x');
      await zk.multi([
        { op: 'create', path: '/moves/b', data: 'x' },
        { op: 'create', path: '/moves/b/child', data: 'x' },
        { op: 'delete', path: '/moves/a/child' },
        { op: 'delete', path: '/moves/a' },
      ]);
      await run(0, 'undo', '/moves/a', '--apply', ...way);
      assert.deepEqual(await zk.getChildren('/moves'), ['a']);
      assert.deepEqual(await zk.getChildren('/moves/a'), ['child']);
      await zk.deleteTree('/moves/a');
    }
  });

  await suite.test('the undo of one path in a batch of deletions leaves the others', async () => {
    const paths = ['/batch', '/batch/a', '/batch/b'];
    for (const path of paths) await zk.create(path);
    await zk.multi(paths.slice(1).map((path) => ({ op: 'delete', path })));
    await run(0, 'undo', '/batch/a', '--apply');
    assert.deepEqual(await zk.getChildren('/batch'), ['a']);
  });

  await suite.test('a time that names two points is refused with both zxids', async () => {
    const first = Number((await zk.setData('/', 'first')).mzxid);
    // A failed request leaves its time in no znode.
    await assert.rejects(zk.delete('/missing'));
    const second = formatZxid(Number((await zk.setData('/', 'second')).mzxid));
    moveTime(join(server.dataDirectory, 'version-2/log.1'), first + 1, 8 * 3_600_000);
    const at = ['--at', new Date(Date.now() + 3_600_000).toJSON()];
    const points = new RegExp(`two points, ${formatZxid(first)} .* and ${second} `);
    assert.match(await run(1, 'history', 'show', '/', ...at), points);
    assert.match(await run(1, 'history', 'show', '/', ...at, ...files), points);
    assert.match(
      await run(1, 'undo', 'subtree', '/batch', ...at, ...files, ...client),
      /two points/,
    );
    assert.equal(await run(0, 'history', 'show', '/', '--raw', '--at', second), 'second');
  });
});
