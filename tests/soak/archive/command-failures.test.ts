import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { meerkat, refusal } from '../../support/archive/restore-commands.ts';
import { connectedServer, createZnodes } from '../../support/archive/stored-backup.ts';
import { track } from '../../support/child-processes.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { until } from '../../support/until.ts';

/** Starts `meerkat` with its output on a full disk. */
function startWithFullOutput(...args: string[]) {
  const full = openSync('/dev/full', 'w');
  const child = track(
    spawn(process.execPath, [meerkatPath, ...args], { stdio: ['ignore', full, 'pipe'] }),
  );
  closeSync(full);
  let stderr = '';
  child.stderr?.on('data', (chunk) => (stderr += String(chunk)));
  return { child, ended: once(child, 'close').then(() => ({ code: child.exitCode, stderr })) };
}

test('a command that fails says why in one line', async (t) => {
  const { server, configuration: file, zk } = await connectedServer(t);
  const store = join(server.directory, 'store');
  await createZnodes(zk, 3);
  await meerkat('backup', 'now', file, '--store', store);
  const skip = !existsSync('/dev/full');

  await t.test('output to a full disk ends a command with the status 1', { skip }, async () => {
    for (const command of [
      ['history', '-r', '/', '--source', file],
      ['log', file],
      ['backup', 'drill', '--store', store],
    ]) {
      const { code, stderr } = await startWithFullOutput(...command).ended;
      assert.match(stderr, /^Cannot write the output: ENOSPC.*\n$/);
      assert.equal(code, 1);
    }
  });

  await t.test('output to a full disk does not end an archiver', { skip }, async (t) => {
    const { child, ended } = startWithFullOutput('backup', 'run', file, '--interval', '100ms');
    t.after(() => child.kill('SIGKILL') && ended);
    const statusPath = join(server.dataDirectory, 'backup.status');
    for (let round = 0; round < 3; round++) {
      const zxid = await createZnodes(zk, 1);
      await until('the archiver has stored the znode', () => {
        assert.equal(child.exitCode, null);
        const status = existsSync(statusPath) ? readFileSync(statusPath, 'utf8') : '{}';
        return (JSON.parse(status) as { storedZxid?: number }).storedZxid === zxid;
      });
    }
  });

  await t.test('a restore on a full disk asks for space and a second run', { skip }, async () => {
    const folder = temporaryDirectory('machine');
    const other = join(folder, 'zoo.cfg');
    writeFileSync(other, `dataDir=${folder}\nclientPort=2181\n`);
    symlinkSync('/dev/full', join(folder, 'unfinished-restore'));
    const restore = [
      'restore',
      other,
      '--source',
      store,
      '--at',
      'latest',
      '--clone',
      '--ignore-running',
      '--apply',
    ];
    assert.match(await refusal(...restore), /disk is full .*ENOSPC.*run the same command again/);
    assert.match(await meerkat(...restore), /restored to/);
  });

  await t.test('a folder that cannot be written is named, with a remedy', async () => {
    const folder = join(file, 'folder');
    const drill = ['backup', 'drill', '--store', store];
    const { stderr } = await runMeerkat(drill, { env: { TMPDIR: folder } });
    assert.match(stderr, /^Cannot write a temporary file in .*folder: .*set TMPDIR/);
    const message = await refusal('backup', 'get', folder, '--store', store);
    assert.match(message, /^Cannot write to .*folder: .*another folder/);
  });

  await t.test('a line that does not exist is named, with a command that lists them', async () => {
    const source = ['--source', `${store}/000007`];
    for (const command of [
      ['restore', file, '--at', 'latest'],
      ['history', 'show', '/'],
    ]) {
      const message = await refusal(...command, ...source);
      assert.match(
        message,
        /000007 has no full backup\. See `npx meerkat backup list --store \S+store`/,
      );
    }
  });

  await t.test('a wrong --as or --before is explained', async () => {
    const restore = ['restore', file, '--source', store];
    assert.match(await refusal(...restore, '--as', '100'), /--as is 100, expected .*r100/);
    assert.match(await refusal(...restore, '--before', '0x0'), /a state before 0x0/);
  });
});
