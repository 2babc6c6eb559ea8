import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { userInfo } from 'node:os';
import { type TestContext, test } from 'node:test';
import type { Command } from 'commander';
import { buildProgram } from '../program.ts';
import {
  asSameUser,
  commandLine,
  completeCommands,
  type Naming,
  nameEnsemble,
} from './command-line.ts';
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

function named(t: TestContext, naming: Partial<Naming>): void {
  nameEnsemble(naming);
  t.after(() => nameEnsemble({ options: {}, variables: {} }));
}

test('exactly the commands that take the options of an ensemble get them', (t) => {
  named(t, { options: { url: 'staging' } });
  const check = (command: Command, words: readonly string[]): void => {
    const takesUrl = command.options.some(({ long }) => long === '--url') || words[0] === 'shell';
    if (takesUrl || command.commands.length === 0)
      assert.equal(commandLine(words).includes('--url staging'), takesUrl, words.join(' '));
    for (const verb of command.commands) check(verb, [...words, verb.name()]);
  };
  check(buildProgram(), []);
});

test('a printed command names the ensemble as the user did', (t) => {
  named(t, { options: { server: 'a:1/app', url: 'a', folder: 'my folder' } });
  const ensemble = "--server a:1 --url a --folder 'my folder'";
  assert.equal(commandLine(['undo', '/app/db']), `${commandName} undo /app/db ${ensemble}`);
  assert.equal(
    commandLine(['shell', 'ls', '/']),
    `${commandName} shell ${ensemble.replace('a:1', 'a:1/app')} ls /`,
  );
  assert.equal(
    commandLine(['undo', '0x1'], { source: 'zoo.cfg', folder: 'other' }),
    `${commandName} undo 0x1 --source zoo.cfg --folder other --server a:1`,
  );
});

test('a printed command repeats the variables that have named the ensemble', (t) => {
  named(t, { variables: { MEERKAT_SERVER: 'a:1', MEERKAT_CLIENT_CONFIGURATION: '' } });
  assert.equal(
    commandLine(['status']),
    `MEERKAT_SERVER=a:1 MEERKAT_CLIENT_CONFIGURATION='' ${commandName} status`,
  );
});

test('a command in advice gets the ensemble once, and keeps its quoted words', (t) => {
  named(t, { options: { folder: 'staging' } });
  const path = "'/a`b <store> it'\\''s'";
  const completed = completeCommands(`Run \`meerkat undo ${path}\` now.`, { store: 'x' });
  assert.equal(completed, `Run \`${commandName} undo ${path} --folder staging\` now.`);
  const again = 'Run `meerkat status --folder staging`.';
  assert.equal(completeCommands(again), again.replace('meerkat', commandName));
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
