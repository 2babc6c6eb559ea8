import assert from 'node:assert/strict';
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { declareStore } from '@meerkat/cli';
import { backupKeys, writeAndStore } from '../../support/archive/supervised-backup.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

test('first data founds an ensemble only when its store shows that it has no backup', async (t) => {
  const cwd = temporaryDirectory('first-data');
  const store = join(cwd, 'store');
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  await runMeerkatOk(['init', '--members', `127.0.0.1:${ports.join(':')}`, '--backup', store], {
    cwd,
  });
  const start = (): RunningProgram => {
    const member = new RunningProgram(['server', 'machine/zoo.cfg'], cwd);
    t.after(() => member.close());
    return member;
  };
  const copy = () => cpSync(join(cwd, 'cluster/zk1'), join(cwd, 'machine'), { recursive: true });

  writeFileSync(store, 'no folder');
  copy();
  const first = start();
  await first.printed(/cannot tell whether its store has the backup/);
  assert.doesNotMatch(first.output, /serves clients/);
  rmSync(store);
  mkdirSync(store);
  declareStore(store);
  await first.printed(/serves clients/);
  await until('the store has a backup', async () => {
    return (await runMeerkat(['history', 'show', '/zookeeper', '--store', store])).code === 0;
  });
  await first.close();

  rmSync(join(cwd, 'machine'), { recursive: true });
  copy();
  // The second start finds what the first one has written.
  for (let starts = 0; starts < 2; starts++) {
    const member = start();
    await member.printed(/its store has the backup of one.*--restore/);
    await member.close();
    assert.doesNotMatch(member.output, /serves clients/);
  }
});

test('an empty server begins no tree until a command has declared its store new', async (t) => {
  const volume = join(temporaryDirectory('first-data'), 'volume');
  const store = join(volume, 'zk');
  const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
  const server = new ServerProcess(await freePort(), { config });
  t.after(() => server.kill());
  const assertRefused = async (reason: RegExp): Promise<void> => {
    const start = server.log.length;
    await assert.rejects(server.restart());
    assert.match(server.log.slice(start), reason);
  };
  const missing =
    /does not begin a tree.*has no backup store. Mount its volume.*create the empty file \S+\.new-store/;
  await assertRefused(missing);
  mkdirSync(store, { recursive: true });
  await assertRefused(missing);
  await runMeerkatOk(['backup', 'init', server.configPath]);
  await server.restart();
  await writeAndStore(server);
  await server.stop();

  server.wipe();
  renameSync(volume, `${volume}.unmounted`);
  mkdirSync(volume);
  await assertRefused(missing);
  // This fails if the server has created anything below the mount point.
  renameSync(`${volume}.unmounted`, volume);
  await assertRefused(/its store has the backup of one/);
});
