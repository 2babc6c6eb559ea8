import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { keeperOperations as keeper, operations } from '@meerkat/simulator';
import { withClient } from '../support/clients.ts';
import { runMeerkatOk } from '../support/meerkat.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { withServer } from '../support/server-process.ts';
import { WireClient } from '../support/wire-client.ts';

const { create, multi, sequential } = operations;

test("the audit log names Keeper's writes, with their own results", async () => {
  const file = join(temporaryDirectory('audit'), 'audit.log');
  const audit = { 'audit.enable': 'true', 'audit.format': 'json', 'audit.file': file };
  const config = { keeperExtensions: 'true', ...audit };
  await withServer({ target: 'meerkat', config }, async ({ port }) => {
    const client = await WireClient.open(port);
    await client.pipeline([
      keeper.createIfNotExists('/a'),
      keeper.checkNotExists('/a'),
      multi([keeper.checkStat('/a', {}), keeper.createIfNotExists('/a/x'), sequential('/a/n')]),
      keeper.removeRecursive('/a', 1),
      multi([keeper.tryRemove('/a/x'), keeper.removeRecursive('/a')]),
    ]);
    await client.close();
  });
  const events = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, string>)
    .filter(({ znode }) => znode !== undefined);
  assert.deepEqual(
    events.map(({ operation, znode, error = 'OK' }) => `${operation} ${znode} ${error}`),
    [
      'createIfNotExists /a OK',
      'checkNotExists /a NODEEXISTS',
      'createIfNotExists /a/x OK',
      'create /a/n0000000001 OK',
      'removeRecursive /a NOTEMPTY',
      'tryRemove /a/x OK',
      'removeRecursive /a OK',
    ],
  );
});

test('a recursive removal is in the history and in a backup, and can be undone', async () => {
  await withServer({ target: 'meerkat', config: { keeperExtensions: 'true' } }, async (server) => {
    const client = await WireClient.open(server.port);
    await client.succeed(
      keeper.createIfNotExists('/a'),
      multi([keeper.createIfNotExists('/a'), create('/a/x', { data: 'kept' })]),
      keeper.removeRecursive('/a'),
    );
    await client.close();
    const store = temporaryDirectory('store');
    await runMeerkatOk(['backup', 'now', server.configPath, '--store', store]);
    const history = await runMeerkatOk(['history', '/a/x', '--store', store]);
    assert.match(history.stdout, /delete/);
    const target = ['--server', server.connectString, '--journal', temporaryDirectory('journal')];
    await runMeerkatOk(['undo', '/a', '--source', store, ...target, '--apply']);
    await withClient(server, async (zk) => {
      assert.equal((await zk.getData('/a/x')).text, 'kept');
      assert.deepEqual((await zk.getChildren('/')).sort(), ['a', 'zookeeper']);
    });
  });
});
