import assert from 'node:assert/strict';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { allowsDefaultPrune, DrillJournal, planPrune, Repository } from '@meerkat/archive';
import { FolderStore, nodeCodec } from '@meerkat/archive/node';
import { backup } from '../../support/archive/backup-commands.ts';
import { connectedServer, createZnodes } from '../../support/archive/stored-backup.ts';
import { backupKeys, objectsOf, untilLine } from '../../support/archive/supervised-backup.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { until } from '../../support/until.ts';

const dayMs = 86_400_000;
const keepMs = 35 * dayMs;

/** Returns a stopped server, and a store with its tested backups of 100 and 90 days ago. */
async function oldStore(t: TestContext) {
  const store = temporaryDirectory('store');
  const { server, zk, configuration } = await connectedServer(t);
  for (const days of [100, 90]) {
    const clock = join(temporaryDirectory('clock'), 'clock.cjs');
    writeFileSync(clock, `const now = Date.now; Date.now = () => now() - ${days * dayMs};`);
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(clock)}` };
    await createZnodes(zk, 1);
    await backup(['now', configuration, '--store', store], env);
    await backup(['drill', '--store', store], env);
  }
  await zk.close();
  await server.stop();
  return { server, store };
}

test('the default period applies only to a store that has always had it', async (t) => {
  const { server, store } = await oldStore(t);
  const openCopy = async () => {
    const copy = temporaryDirectory('copy');
    cpSync(store, copy, { recursive: true });
    return Repository.open(new FolderStore(copy), nodeCodec(null));
  };
  const nowMs = Date.now();
  const firstDayMs = nowMs - 100 * dayMs;

  await t.test('a new store gets it for good, unless its record is damaged', async () => {
    const repository = await openCopy();
    assert.equal(await allowsDefaultPrune(repository, keepMs, firstDayMs), true);
    assert.equal(await allowsDefaultPrune(repository, keepMs, nowMs), true);
    writeFileSync(join(repository.objects.store.address, 'pruning.json'), '{');
    assert.equal(await allowsDefaultPrune(repository, keepMs, nowMs), false);
  });

  await t.test('it does not replace a backup.keep that is lost', async () => {
    const repository = await openCopy();
    await allowsDefaultPrune(repository, null, firstDayMs);
    assert.equal(await allowsDefaultPrune(repository, keepMs, firstDayMs), false);
  });

  await t.test('a store that servers have tested keeps it only if they have pruned', async () => {
    for (const isPruned of [true, false]) {
      const repository = await openCopy();
      await new DrillJournal(repository.objects).takeTurn('1', nowMs);
      const { steps } = await planPrune(repository, nowMs - keepMs);
      for (const key of isPruned ? steps.flat() : [])
        rmSync(join(repository.objects.store.address, key));
      assert.equal(await allowsDefaultPrune(repository, keepMs, nowMs), isPruned);
    }
  });

  await t.test('a server removes old backups only after backup.keep is set', async () => {
    const snapshots = () => objectsOf(store).filter((name) => /snapshot\..*json$/.test(name));
    const old = snapshots();
    const hasAll = () => old.every((name) => snapshots().includes(name));
    const config = { ...backupKeys(store), 'backup.drillInterval': '1s' };
    await server.restart({ config });
    await untilLine(server, /the backup is not pruned.*Set backup.keep.*the backup is not pruned/s);
    assert.ok(hasAll());
    await server.stop();
    await server.restart({ config: { ...config, 'backup.keep': '35d' } });
    await until('the oldest backup is removed', () => !hasAll(), { deadlineMs: 60_000 });
  });
});
