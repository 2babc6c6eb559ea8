import assert from 'node:assert/strict';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runMeerkat, runMeerkatOk } from '../../harness/meerkat.ts';
import { temporaryDirectory } from '../../harness/paths.ts';
import { freePort } from '../../harness/ports.ts';
import { RunningProgram } from '../../harness/running-program.ts';
import { until } from '../../harness/until.ts';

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
