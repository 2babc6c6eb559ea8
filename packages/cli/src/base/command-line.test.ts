import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { userInfo } from 'node:os';
import { test } from 'node:test';
import { asSameUser, commandLine, completeCommands } from './command-line.ts';
import { commandName } from './invocation.ts';
import { printable } from './terminal/printable.ts';

test('a printed command has only the options with a value, and no needless quotes', () => {
  const options = { server: 'a:1,b:2', apply: true, clone: false, path: undefined, store: null };
  assert.equal(
    commandLine(['undo', '0x1..0x2'], options),
    `${commandName} undo 0x1..0x2 --server a:1,b:2 --apply`,
  );
});

test('a shell reads every argument of a printed command as it was given', () => {
  const words = [
    '',
    'a b',
    "it's",
    '"$HOME"',
    '`id`',
    '\\',
    '~',
    '*',
    '=a',
    '#!;',
    '账单',
    "\n'\u202e1",
  ];
  const printed = printable(commandLine(words)).slice(commandName.length);
  const output = execFileSync('bash', ['-c', `printf '%s\\0'${printed}`], { encoding: 'utf8' });
  assert.deepEqual(output.split('\0').slice(0, -1), words);
});

test('advice gets the arguments of the running command, and keeps the unknown placeholders', () => {
  const advice = 'Run `meerkat backup join <zoo.cfg> --store <store>` in <store>.';
  assert.equal(
    completeCommands(advice, { member: '$& <store>', store: 's3://b', keyFile: 'my key' }),
    `Run \`${commandName} backup join '$& <store>' --store s3://b --key-file 'my key'\` in <store>.`,
  );
  assert.equal(completeCommands(advice, {}), advice.replace('meerkat', commandName));
});

test('a command for another machine repeats the sudo -u of this one', {
  skip: !process.getuid,
}, (t) => {
  const uid = t.mock.method(process as { getuid(): number }, 'getuid', () => 999);
  const environment = process.env;
  t.after(() => {
    process.env = environment;
  });
  process.env = {};
  assert.equal(asSameUser('meerkat restore'), 'meerkat restore');
  process.env = { SUDO_USER: 'ann' };
  const sudo = `sudo -u ${userInfo().username}`;
  assert.equal(asSameUser('meerkat restore'), `${sudo} meerkat restore`);
  assert.equal(asSameUser('KEY=a meerkat restore'), `${sudo} env KEY=a meerkat restore`);
  uid.mock.mockImplementation(() => 0);
  assert.equal(asSameUser('meerkat restore'), 'meerkat restore');
});
