import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { machineWith } from '../support/admin/service-machine.ts';
import { runMeerkat, runMeerkatOk } from '../support/meerkat.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { freePort } from '../support/ports.ts';

/* The table "Exit codes" of docs/reference/commands.md. The expected codes come from that page. */

const cwd = temporaryDirectory('exit-codes');
const env = machineWith(join(cwd, 'none'));
const closed = `127.0.0.1:${await freePort()}`;
const [url, folder] = [`--url ${closed}`, '--folder cluster'];
const unreadable = '--client-configuration none';

interface Row {
  /** The beginning of the first cell. */
  readonly name: string;
  /** Each of them gets an unknown option. */
  readonly commands: string;
  readonly refused: readonly string[];
  readonly wrongConfiguration: readonly string[];
  readonly noAnswer: readonly string[];
}

/** `$URL` stands for an admin server that refuses every request. */
function viewRow(name: string, refused: string, ...commands: string[]): Row {
  return {
    name,
    commands: commands.join(', '),
    refused: [`${refused} --url $URL`],
    wrongConfiguration: commands.map((command) => `${command} ${unreadable}`),
    noAnswer: commands.map((command) => `${command} ${url}`),
  };
}

const rows: readonly Row[] = [
  viewRow('`status`', 'status', 'status'),
  viewRow('`locks`, `sessions`', 'sessions', 'locks', 'sessions'),
  viewRow('`rules`', 'rules block 10.0.3.7', 'rules'),
  viewRow('`top`', 'top', 'top'),
  {
    name: '`doctor`',
    commands: 'doctor',
    refused: [],
    wrongConfiguration: ['doctor --server a:b'],
    noAnswer: [],
  },
  {
    name: '`history`, `undo`',
    commands: `history, undo, restore, accept-loss, init, set-up, log, snapshot, snapshot compare,
      snapshot summary`,
    refused: [
      'history /a --source none',
      'restore none --at latest',
      'accept-loss none',
      `init ${folder}`,
      'set-up none --dry-run',
      'log none',
      'snapshot none',
      'snapshot compare --left none --right none',
      'snapshot summary none',
    ],
    wrongConfiguration: [`history /a ${unreadable}`, `undo /a ${unreadable}`],
    noAnswer: [`history /a ${url}`, `undo /a ${url}`],
  },
  {
    name: '`member add`',
    commands: `member add, member remove, member replace, backup get, backup init, backup join,
      backup list, backup now, backup prune, backup run`,
    refused: ['member remove 1 --folder none', 'backup join none --store none', 'backup run none'],
    wrongConfiguration: [
      `member remove 1 ${folder} --server a:b`,
      'backup get copy --store=',
      'backup list --store=',
      'backup prune --keep 1d --store=',
    ],
    noAnswer: [
      `member add 127.0.0.1 ${folder}`,
      `member remove 1 ${folder}`,
      `member replace 1 ${folder}`,
      'backup init cluster/zk1/zoo.cfg --store store',
      'backup now cluster/zk1/zoo.cfg --store store',
    ],
  },
  {
    name: 'all others',
    commands: `sessions close, undo subtree, history diff, history blame, history show, restart, adopt,
      member list, member can-stop, member take-permit, member step-down, member discard-data,
      user list, user add, user remove, certificates renew, certificates replace-authorities,
      folder update, backup enable, backup drill`,
    refused: [
      'sessions close 0x1 --url $URL',
      'member step-down --url $URL',
      'history show /a --source none',
      'backup drill --store none',
      'member discard-data none',
      'adopt none --folder other',
    ],
    wrongConfiguration: [
      `history show /a ${unreadable}`,
      `undo subtree /a --at latest --source none ${unreadable}`,
      `member can-stop ${unreadable}`,
      'backup drill --store=',
    ],
    noAnswer: [
      `sessions close 0x1 ${url}`,
      `history show /a ${url}`,
      `member take-permit ${url}`,
      `folder update ${folder}`,
      `user add orders ${folder}`,
    ],
  },
];

const manual = readFileSync(join(repositoryRoot, 'docs/reference/commands.md'), 'utf8');
const table = (/^## Exit codes$.*?^\|---.*?\n(.*?)\n\n/ms.exec(manual)?.[1] ?? '')
  .split('\n')
  .map((line) => line.slice(2).split(' | '));

before(async () => {
  const member = [closed, await freePort(), await freePort(), await freePort()].join(':');
  await runMeerkatOk(['init', '--members', member, '--folder', 'cluster'], { cwd, env });
});

test('each row of the table with codes has cases', () => {
  assert.deepEqual(
    table.map(([cell]) => rows.find(({ name }) => cell?.startsWith(name))),
    rows,
  );
});

test('the commands exit with the codes of their row', async (t) => {
  const refusing = createServer((_, response) => {
    response.writeHead(403, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ code: 'NOAUTH', message: 'Refused.', hint: 'Sign in.' }));
  });
  t.after(() => refusing.close());
  await once(refusing.listen(0, '127.0.0.1'), 'listening');
  const refusingUrl = `http://127.0.0.1:${(refusing.address() as AddressInfo).port}`;
  for (const { name, commands, refused, wrongConfiguration, noAnswer } of rows) {
    await t.test(name, async () => {
      const [, ...codes] = table.find(([cell]) => cell?.startsWith(name)) ?? [];
      const wrong = commands.split(/,\s+/).map((command) => `${command} --unknown`);
      const columns = [refused, [...wrong, ...wrongConfiguration], noAnswer];
      const differences: string[] = [];
      for (const [column, lines] of columns.entries()) {
        for (const line of lines) {
          const words = line.replace('$URL', refusingUrl).split(' ');
          const { code, stderr } = await runMeerkat(words, { cwd, env });
          if (code !== Number.parseInt(codes[column] ?? '', 10))
            differences.push(`${line}: ${code}, ${stderr}`);
        }
      }
      assert.deepEqual(differences, []);
    });
  }
});

test('for the doctor, an unreadable file and a missing answer are findings', async () => {
  for (const line of [`doctor --server ${closed} ${unreadable}`, `doctor --server ${closed}`]) {
    const { code, stdout } = await runMeerkat(line.split(' '), { cwd, env });
    assert.match(stdout, /^critical /m);
    assert.equal(code, 2);
  }
});
