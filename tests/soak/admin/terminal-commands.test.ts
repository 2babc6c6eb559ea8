import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Cluster, ErrorBody, LockList, SessionList } from '@meerkat/api';
import { Mutex } from '@meerkat/client/recipes';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { PseudoTerminal } from '../../support/admin/pseudo-terminal.ts';
import {
  getApi,
  openClient,
  sessionKeys,
  superuser,
  untilEnded,
} from '../../support/admin/session-api.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

/* Tests `meerkat status`, `locks`, `sessions` and `top` as processes. */

const { server, url } = await startAdminServer(sessionKeys);
after(() => server.stop());

function meerkat(line: string, env: Record<string, string> = {}) {
  const args = [...line.split(' '), '--timeout', '60'];
  return runMeerkat(args, { env: { MEERKAT_ADMIN_URL: url, TZ: 'UTC', ...env } });
}

test('meerkat locks prints a table, a queue, or nothing with the status 1', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  const { token } = await new Mutex(zk, '/report', { data: 'jobs' }).acquire();
  const none = await meerkat('locks --waiting --json');
  assert.deepEqual([none.code, (JSON.parse(none.stdout) as LockList).locks], [1, []]);
  new Mutex(zk, '/report').acquire().catch(() => {});
  await until('both contend', async () => (await zk.getChildren('/report')).length === 2);
  const table = await meerkat('locks --waiting');
  assert.equal(table.code, 0);
  assert.match(table.stdout, /^\/report +Curator mutex +127\.0\.0\.1 \(jobs\) .* 1, for /m);
  const { stdout } = await meerkat('locks /report');
  assert.match(stdout, /^127\.0\.0\.1 \(jobs\) has held \/report since /m);
  assert.match(stdout, RegExp(`^holds .* ${id} .* 0x${token.toString(16)} .*\nwaits `, 'm'));
});

test('meerkat sessions closes a session, and explains it in the words of the API', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  await zk.addAuth('digest', '\x1b[2J:secret');
  assert.match((await meerkat('sessions')).stdout, RegExp(`^${id} .* digest:\\\\u001b\\[2J `, 'm'));
  assert.equal((await meerkat(`sessions close ${id}`)).code, 1);
  const closed = await meerkat(`sessions close ${BigInt(id)}`, { MEERKAT_AUTH: superuser });
  const { explanation } = await untilEnded(url, id);
  const withoutDate = (text = '') => text.replace(/\d{4}-\d\d-\d\d.([\d:]{8})Z?/, '$1');
  assert.equal(withoutDate(closed.stdout.split('\n')[0]), withoutDate(explanation));
  assert.match((await meerkat('sessions --ended')).stdout, RegExp(`^${id} .* operator `, 'm'));
});

test('a script can tell "no" from "no answer"', async () => {
  assert.equal((await meerkat('sessions 0x1')).code, 1);
  assert.equal((await meerkat('status --unknown')).code, 3);
  const { code, stdout, stderr } = await meerkat(
    `status --json --url 127.0.0.1:${await freePort()}`,
  );
  assert.deepEqual(
    [code, stdout, (JSON.parse(stderr) as ErrorBody).code],
    [3, '', 'CONNECTIONLOSS'],
  );
});

test('meerkat status follows an ensemble until it has lost its quorum', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t);
  const untilPrinted = (line: string, text: string) =>
    until(`${line} prints ${text}`, async () => {
      const result = await meerkat(`${line} --url ${urlOf(3)}`);
      return result.stdout.includes(text) && result;
    });
  assert.equal((await untilPrinted('member take-permit 1', 'server.1 can be stopped')).code, 0);
  await ensemble.member(1).kill();
  assert.equal((await untilPrinted('member take-permit', 'Do not stop server.3')).code, 1);
  await ensemble.member(2).kill();
  await until(
    'there is no leader',
    async () => (await getApi<Cluster>(urlOf(3), '/cluster?fresh')).health.state === 'noLeader',
  );
  assert.equal((await untilPrinted('status', 'No leader')).code, 2);
});

test('meerkat top prints one view without a terminal', async (t) => {
  const { id } = await openClient(t, server.connectString);
  const view = JSON.parse((await meerkat('top --json')).stdout) as { sessions: SessionList };
  assert.ok(view.sessions.sessions.some((session) => session.id === id));
});

peerTest(
  'meerkat top updates itself, outlives its member, and restores the terminal',
  ['util-linux'],
  async (t) => {
    const own = await startAdminServer(sessionKeys);
    t.after(() => own.server.kill());
    const terminal = new PseudoTerminal(t, `meerkat top -i 1 --timeout 60 --url ${own.url}`);
    await terminal.expect(/sort: load/);
    const { zk, id } = await openClient(t, own.server.connectString);
    await terminal.expect(RegExp(id));
    await terminal.type('s', /sort: requests/);
    await terminal.type(' ', /space resume/);
    await zk.close();
    await own.server.kill();
    await terminal.type(' ', /The view is from/);
    await terminal.type('q');
    assert.equal(await terminal.exited, 0);
    assert.ok(terminal.raw.includes('\x1b[?25h\x1b[?1049l'));
  },
);
