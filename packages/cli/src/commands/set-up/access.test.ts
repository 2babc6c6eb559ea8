import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { adoptedFolder, serviceWith } from '../../testing/adopted-folder.ts';
import { Installation } from './installation.ts';
import { readMemberDirectory } from './member-directory.ts';
import type { Consent } from './settings-change.ts';

/** Makes the checks of the first set-up of member 1, with a text in /etc/default/meerkat. */
function check(
  { folder, file }: Awaited<ReturnType<typeof adoptedFolder>>,
  environment = '',
  consent: Consent = {},
): void {
  const directory = readMemberDirectory(folder.member(1));
  new Installation(join(dirname(file), 'home'), directory, serviceWith(file, environment)).compare(
    null,
    consent,
  );
}

const superDigest = 'DigestAuthenticationProvider.superDigest';

test('an adoption enables no four-letter word and no admin server', async (t) => {
  const adopted = await adoptedFolder(t, 'admin.enableServer=false', 'skipACL=true');
  assert.deepEqual(adopted.addedKeys, ['reconfigEnabled', 'db.autocreate', superDigest]);
  assert.match(adopted.notes.join(), /^The admin server stays off/);
  check(adopted);
});

test('an adoption names the keys that would open the admin server, and adds none', async (t) => {
  const keysFor = async (...lines: string[]) => {
    const { notes, addedKeys } = await adoptedFolder(t, ...lines);
    assert.doesNotMatch(addedKeys.join(), /admin/);
    return /on a member\. To open them, set (.*) in each zoo.cfg/.exec(notes.join())?.[1];
  };
  assert.equal(await keysFor(), 'admin.enableServer=true and admin.openTo=all');
  assert.equal(await keysFor('admin.enableServer=true'), 'admin.openTo=all');
  assert.equal(
    await keysFor('admin.serverAddress=127.0.0.1', 'admin.openTo=all'),
    'admin.serverAddress=0.0.0.0',
  );
  assert.equal(await keysFor('admin.enableServer=true', 'admin.openTo=all'), undefined);
  assert.equal(await keysFor('admin.enableServer=false'), undefined);
});

test('with skipACL, an adoption leaves reconfig as it is', async (t) => {
  for (const lines of [
    'skipACL=yes',
    'zookeeper.skipACL : yes',
    'skipACL=yes\nreconfigEnabled=TRUE',
  ]) {
    const adopted = await adoptedFolder(t, lines);
    assert.deepEqual(adopted.addedKeys, ['db.autocreate', superDigest]);
    assert.equal(/skipACL/.test(adopted.notes.join()), !lines.includes('reconfig'));
    check(adopted);
  }
});

test('a set-up opens reconfig only on request, wherever skipACL comes from', async (t) => {
  const adopted = await adoptedFolder(t);
  const refusal = /every client can add and remove members/;
  for (const value of [
    '-DskipACL=yes',
    '"-Da=b\n -Dzookeeper.skipACL=yes"\r',
    "'--define skipACL=yes'",
    '-D \\\n skipACL=yes',
  ]) {
    assert.throws(() => check(adopted, `MEERKAT_OPTS=${value}\n`), refusal);
  }
  assert.equal(
    serviceWith('', '', 'Environment=MEERKAT_OPTS=-DskipACL=yes').options.get('skipACL'),
    'yes',
  );
  check(adopted, 'MEERKAT_OPTS=-DskipACL=yes\nMEERKAT_OPTS=\n#MEERKAT_OPTS=-DskipACL=yes\n');
  appendFileSync(adopted.folder.member(1, 'zoo.cfg'), 'skipACL=no\n');
  check(adopted, 'MEERKAT_OPTS=-DskipACL=yes');
  appendFileSync(adopted.folder.member(1, 'zoo.cfg'), 'skipACL=yes\n');
  assert.throws(() => check(adopted), refusal);
  check(adopted, '', { openReconfig: true });
});

test('skipACL in the options of a new machine stops a new member, but no restore', async (t) => {
  const adopted = await adoptedFolder(t);
  rmSync(adopted.file);
  const environment = 'MEERKAT_OPTS=-DskipACL=yes';
  assert.throws(() => check(adopted, environment), /every client can add and remove members/);
  check(adopted, environment, { restore: true });
});

test('a member does not get the keys that only the adopted one has', async (t) => {
  const line = '4lw.commands.whitelist=*';
  const adopted = await adoptedFolder(t, line);
  const deleteLine = (path: string) =>
    writeFileSync(path, readFileSync(path, 'utf8').replace(line, ''));
  deleteLine(adopted.file);
  assert.throws(() => check(adopted), /it has 4lw.commands.whitelist from the member/);
  deleteLine(adopted.folder.member(1, 'zoo.cfg'));
  check(adopted);
});
