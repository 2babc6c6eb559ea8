import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ArchiverProcess, type Round } from '../../support/archive/backup-commands.ts';
import { awkwardName, paste, printed } from '../../support/archive/pasted-commands.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';

test('one command for each member restores a secure ensemble, and its archivers continue', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start('syncLimit=60\ninitLimit=60\n');
  const folder = temporaryDirectory('backup');
  const [store, key] = [join(folder, awkwardName), join(folder, 'the key')];
  writeFileSync(key, 'ab'.repeat(32));
  const onFirst = async (...args: string[]) => {
    const options = { cwd: ensemble.machine(1), env: { MEERKAT_KEY_FILE: key } };
    const flag = args[0] === 'restore' ? '--source' : '--store';
    return (await runMeerkatOk([...args, flag, store], options)).stdout;
  };
  const onOthers = async (output: string) => {
    const command = printed(output, /:\n {2}(.*)\n$/);
    await paste(command, ensemble.machine(2));
    return paste(command, ensemble.machine(3));
  };
  const archive = (id: number) => new ArchiverProcess(t, [join(ensemble.machine(id), 'zoo.cfg')]);
  const write = async (path: string) => {
    const zk = await ensemble.connect('orders', 3);
    await zk.create(path);
    const { mzxid } = await zk.setData(path, 'kept');
    await zk.close();
    return Number(mzxid);
  };

  const announced = await ensemble.members
    .get(1)
    ?.printed(/has a leader: ([^"\n]*?client\.properties)/);
  assert.match(await paste(`${announced?.[1]} whoami`, ensemble.folder), /CN=admin/);
  await onOthers(await onFirst('backup', 'init', 'zoo.cfg'));
  const survivors = [1, 2].map(archive);
  const before = await write('/before');
  await Promise.all(survivors.map((archiver) => archiver.untilStored(before)));
  await Promise.all([...ensemble.members.values()].map((member) => member.close()));
  // Member 1 keeps its disk, 2 loses it under its running archiver, and 3 is a new machine.
  for (const id of [2, 3]) {
    const data = join(ensemble.machine(id), 'data');
    for (const name of readdirSync(data).filter((each) => !/^myid$|\.tmp$/.test(each)))
      await rm(join(data, name), { recursive: true, force: true, maxRetries: 5 });
  }

  const restore = ['restore', 'zoo.cfg', '--at', 'latest'];
  assert.match(await onFirst(...restore), /Next: the same command with --apply/);
  const last = await onOthers(await onFirst(...restore, '--apply'));
  assert.match(last, /epoch 100\nAll 3 voters are ready: start them.\n$/);
  const archivers = [...survivors, archive(3)];
  await Promise.all(memberIds.map((id) => ensemble.restart(id)));
  const after = await write('/after');
  const isCurrent = ({ problem, storedZxid }: Round) =>
    problem === null && Number(storedZxid) >= after;
  await Promise.all(archivers.map((archiver) => archiver.until('continues', isCurrent)));
  assert.equal((await (await ensemble.connect('orders', 2)).getData('/before')).text, 'kept');
  assert.match(await onFirst('backup', 'drill'), /full backup 0x6400000000 .* every digest equal/);
});
