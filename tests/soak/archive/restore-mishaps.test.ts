import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatZxid } from '@meerkat/protocol';
import { meerkat, refusal } from '../../support/archive/restore-commands.ts';
import { createZnodes } from '../../support/archive/stored-backup.ts';
import { withClient } from '../../support/clients.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { withServer } from '../../support/server-process.ts';

/** Returns the zoo.cfg of a server that has no files. */
function newMachine(): string {
  const folder = temporaryDirectory('machine');
  writeFileSync(join(folder, 'zoo.cfg'), `dataDir=${folder}\nclientPort=2181\n`);
  return join(folder, 'zoo.cfg');
}

function restoreOn(file: string, source: string, ...options: string[]): string[] {
  return ['restore', file, '--ignore-running', '--source', source, ...options];
}

test('a page of zeros in the log of a member is not taken for its end', () =>
  withServer({ target: 'meerkat' }, async (server) => {
    const file = join(server.directory, 'zoo.cfg');
    await withClient(server, (zk) => createZnodes(zk, 60, 'x'.repeat(100_000)));
    await server.stop();
    const log = join(server.dataDirectory, 'version-2/log.1');
    const bytes = readFileSync(log);
    const boundary = bytes.indexOf('/n-0000000030');
    writeFileSync(log, bytes.fill(0, boundary - 2048, boundary + 2048));
    const damage = /Cannot read .*log\.1 at offset \d+: .*after 0x1e/;
    assert.match(await refusal(...restoreOn(file, file, '--at', 'latest', '--apply')), damage);
    assert.match(await refusal('history', '-r', '/', '--source', file), damage);
    const plan = await meerkat(...restoreOn(file, file, '--at', '0x1e', '--skip-ahead', '1000'));
    assert.match(plan, /restore to 0x1e/);
  }));

test('the plan of a restore names a log whose last transaction has lost a page', () =>
  withServer({ target: 'meerkat' }, async (server) => {
    const file = join(server.directory, 'zoo.cfg');
    await withClient(server, (zk) => createZnodes(zk, 3, 'x'.repeat(100_000)));
    await server.stop();
    const plan = () => meerkat(...restoreOn(file, file, '--at', 'latest'));
    assert.doesNotMatch(await plan(), /unreadable/);
    const log = join(server.dataDirectory, 'version-2/log.1');
    const bytes = readFileSync(log);
    writeFileSync(log, bytes.fill(0, bytes.indexOf('/n-0000000002') + 2048));
    assert.match(await plan(), /restore to 0x3,.*\n.*log\.1 ends with an unreadable transaction/);
  }));

test('the commands do not take an earlier state of a store for the latest one', (t) =>
  withServer({ target: 'meerkat' }, async (server) => {
    const [file, store] = [join(server.directory, 'zoo.cfg'), join(server.directory, 'store')];
    const create = async (path: string) => {
      const { stat } = await withClient(server, (zk) =>
        zk.create(path, '').then(() => zk.getData(path)),
      );
      await meerkat('backup', 'now', file, '--store', store);
      return formatZxid(Number(stat.czxid));
    };
    const early = await create('/early');
    await create('/late');
    await server.stop();
    await meerkat(...restoreOn(file, store, '--at', early, '--apply'));
    const [other, latest] = [newMachine(), ['--at', 'latest']];
    const moved = [...latest, '--new-members'];

    await t.test('a second try does not repeat a restore that no server has run', async () => {
      const message = await refusal(...restoreOn(other, store, ...latest, '--apply'));
      assert.ok(message.includes('--as r100') && message.includes(`--source ${store}/000001`));
      assert.match(await meerkat(...restoreOn(other, `${store}/000001`, ...moved)), /epoch 200/);
      await meerkat(...restoreOn(other, store, '--as', 'r100'));
    });

    await server.restart();
    await create('/restored');

    await t.test('commands about the time before a restore name the earlier line', async () => {
      const target = ['--source', store, '--server', server.connectString];
      const history = ['history', '/late', '--source', store];
      for (const message of [
        (await runMeerkat(history)).stderr,
        await refusal('undo', early, ...target),
        await refusal('undo', 'subtree', '/early', '--at', early, ...target),
      ]) {
        assert.ok(message.includes(`--source ${store}/000001`), message);
      }
    });

    for (const removed of [['snapshots'], ['ranges/000001.json'], ['ranges', 'logs']]) {
      await t.test(`a line without ${removed.join(' and ')} is not passed over`, async () => {
        const copy = join(temporaryDirectory('copy'), 'store');
        cpSync(store, copy, { recursive: true });
        for (const name of removed) rmSync(join(copy, '000002', name), { recursive: true });
        for (const command of [
          restoreOn(other, copy, ...latest),
          restoreOn(other, copy, '--at', '2999-01-01T00:00Z'),
          ['backup', 'drill', '--store', copy],
          ['backup', 'get', join(copy, '../data'), '--store', copy],
        ]) {
          assert.match(await refusal(...command), /000002 cannot be restored/);
        }
        const plan = await meerkat(...restoreOn(other, `${copy}/000001`, ...moved));
        assert.match(plan, /in epoch 200/);
        // The files of this member have the end of line 1, but may lack that of line 2.
        const ownPlan = await meerkat(...restoreOn(file, `${copy}/000001`, ...latest));
        assert.match(ownPlan, /raised by 1000000/);
      });
    }

    await t.test('a restore to the latest state can be repeated', async () => {
      await meerkat(...restoreOn(other, store, ...moved, '--apply'));
      assert.match(await meerkat(...restoreOn(other, store, ...latest, '--apply')), /epoch 300/);
    });
  }));
