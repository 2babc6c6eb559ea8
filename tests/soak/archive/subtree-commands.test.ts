import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, test } from 'node:test';
import { creatorAllAcl, type MultiOperation, openAcl } from '@meerkat/client';
import { formatZxid } from '@meerkat/protocol';
import { PlanFolder } from '#packages/cli/src/past/subtree/plan-folder.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree } from '../../support/archive/edited-tree.ts';
import { track } from '../../support/child-processes.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { meerkatPath } from '../../support/shipped-command.ts';

const server = await ServerProcess.start({ target: 'meerkat', config: superuserKey });
const root = await EditedTree.open(server);
const { zk } = root;
const env = {
  MEERKAT_AUTH: 'digest super:s3',
  MEERKAT_STORE: server.dataDirectory,
  XDG_STATE_HOME: temporaryDirectory('state'),
};
after(async () => {
  await zk.close();
  await server.stop();
});

/** Runs a command, checks its exit status, and returns its output. */
async function meerkat(line: string, status = 0, variables = {}): Promise<string> {
  const { code, stdout, stderr } = await runMeerkat(line.split(' '), {
    env: { ...env, ...variables },
  });
  assert.equal(code, status, stdout + stderr);
  return stdout + stderr;
}

/** Returns the command that restores the present state of a subtree. */
function restoreLine(path: string, address = server.connectString): string {
  return `undo subtree ${path} --at ${formatZxid(root.zxid)} --server ${address}`;
}

test('two commands bring back 800 znodes with data, ACLs and counters in one transaction', async () => {
  const writes: MultiOperation[] = [{ op: 'create', path: '/billing', data: 'root' }];
  for (let queue = 0; queue < 17; queue++) {
    const path = `/billing/q${queue}`;
    writes.push({ op: 'create', path }, { op: 'setData', path, data: path, raiseTo: queue });
    for (let i = 0; i < 46; i++) {
      const acl = i % 3 === 0 ? creatorAllAcl : openAcl;
      writes.push({
        op: 'create',
        path: `${path}/n-`,
        data: `${i}`,
        acl,
        mode: 'persistentSequential',
        raiseTo: queue * 100_000_000,
      });
    }
  }
  await zk.multi(writes);
  const restore = restoreLine('/billing');
  const before = await root.dump('/billing', 'version', 'cversion', 'aversion');
  await zk.deleteTree('/billing');
  assert.match(
    await meerkat(restore),
    /create 800, change 0, raise 16 sequence counters\n.*all or nothing\nNext: .*\nDry run: nothing was changed/s,
  );
  assert.equal(await zk.exists('/billing'), null);
  const output = await meerkat(`${restore} --apply`);
  assert.deepEqual(await root.dump('/billing', 'version', 'cversion', 'aversion'), before);
  const [, undo = ''] =
    /created 800 znodes at 0x\w+\. To take it back: npx meerkat (.*)/.exec(output) ?? [];
  assert.match(await meerkat(`${undo} --apply`), /deleted 800 znodes/);
  assert.equal(await zk.exists('/billing'), null);
});

test('after a change between the plan and --apply, nothing is written and the paths are named', async () => {
  for (const name of ['', '/again', '/gone', '/intact', '/wrong'])
    await zk.create(`/app${name}`, 'good');
  const restore = restoreLine('/app');
  await Promise.all([
    zk.delete('/app/again'),
    zk.delete('/app/gone'),
    zk.setData('/app/wrong', 'bad'),
  ]);
  await meerkat(restore);
  await Promise.all([
    zk.create('/app/again', 'new'),
    zk.setData('/app/intact', 'new'),
    zk.setData('/app/wrong', 'new'),
  ]);
  const before = await root.dump('/app', 'version', 'cversion');
  const output = await meerkat(`${restore} --apply`, 1);
  assert.deepEqual(output.match(/^\S+(?= differs from the plan)/gm)?.sort(), [
    '/app/again',
    '/app/intact',
    '/app/wrong',
  ]);
  assert.deepEqual(await root.dump('/app', 'version', 'cversion'), before);
  const { stdout } = await runMeerkat(`${restore} --json`.split(' '), { env });
  const { plan } = JSON.parse(stdout) as {
    plan: { edits: { type: string }[] };
  };
  assert.deepEqual(
    plan.edits.map(({ type }) => type),
    ['create', 'set', 'set', 'set'],
  );
  assert.match(await meerkat(`${restore} --apply`), /created 1 znode, changed 3 znodes/);
});

test('--apply keeps the target of its plan, although the point has moved', async () => {
  await zk.create('/moving');
  const restore = `undo subtree /moving --at latest --server ${server.connectString}`;
  const [state] = (await meerkat(restore)).split('\n');
  assert.equal((await meerkat(`${restore} --apply`)).split('\n')[0], state);
});

test('the undo of a wrong JSON value keeps a later change of another key', async () => {
  await zk.create('/config', '{"pool": {"max": 40}, "log": "info"}');
  await zk.setData('/config', '{"pool": {"max": 4000}, "log": "info"}');
  const wrong = formatZxid(root.zxid);
  await zk.setData('/config', '{"pool": {"max": 4000}, "log": "debug"}');
  assert.match(
    await meerkat(`undo ${wrong} --server ${server.connectString} --apply`),
    /only pool\.max goes back to 40\n/,
  );
  assert.equal((await zk.getData('/config')).text, '{"pool": {"max": 40}, "log": "debug"}');
});

test('a restore of 50 MB that is killed halfway can be rolled back, or resumed', async (t) => {
  let onBytes = (_count: number): void => {};
  const proxy = createServer((socket) => {
    pipeline(socket, createConnection(server.port, '127.0.0.1'), socket, () => {});
    socket.on('data', () => onBytes(socket.bytesRead));
  }).listen(0, '127.0.0.1');
  t.after(() => proxy.close());
  await once(proxy, 'listening');
  await zk.create('/big');
  for (let i = 0; i < 125; i++) await zk.create(`/big/${i}`, `${i}`.padEnd(400_000, '.'));
  const journal = temporaryDirectory('journal');
  const restore = `${restoreLine('/big', `127.0.0.1:${(proxy.address() as AddressInfo).port}`)} --journal ${journal}`;
  const before = await root.dump('/big');
  await zk.deleteTree('/big');
  const killHalfway = async () => {
    const child = track(
      spawn(process.execPath, [meerkatPath, ...restore.split(' '), '--apply'], {
        env: { ...process.env, ...env },
        stdio: 'ignore',
      }),
    );
    onBytes = (count) => void (count > 25_000_000 && child.kill('SIGKILL'));
    assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL']);
    const { length } = await zk.getChildren('/big');
    assert.ok(length >= 60 && length <= 66, `${length} children`);
  };

  await killHalfway();
  assert.match(await meerkat(`${restore} --apply`, 1), /not finished\. Add --resume/);
  await meerkat(`${restore} --roll-back --apply`);
  assert.equal(await zk.exists('/big'), null);
  await killHalfway();
  assert.match(await meerkat(`${restore} --resume --apply`), /not atomic: 3\d parts/);
  assert.deepEqual(await root.dump('/big'), before);
  assert.deepEqual(readdirSync(journal), []);
});

test('a plan that is being written can be neither rolled back nor written a second time', async () => {
  const journal = temporaryDirectory('journal');
  await zk.create('/twice');
  const restore = `${restoreLine('/twice')} --journal ${journal} --apply`;
  await zk.delete('/twice');
  const lock = await new PlanFolder({ journal, server: server.connectString }, '/twice').lock();
  for (const line of [restore, `${restore} --roll-back`])
    assert.match(await meerkat(line, 1), /another run is still writing/);
  lock.release();
  assert.match(await meerkat(restore), /created 1 znode/);
});

test('the options for a running ensemble and for a stopped member do not mix', async () => {
  assert.match(
    await meerkat('restore zoo.cfg --at latest --roll-back', 1),
    /unknown option '--roll-back'/,
  );
  assert.match(await meerkat(`${restoreLine('/')} --clone`, 2), /unknown option '--clone'/);
});

test('a saved plan is private, and is refused when it is damaged', async () => {
  await zk.create('/saved');
  const journal = temporaryDirectory('journal');
  const undo = `undo ${formatZxid(root.zxid)} --server ${server.connectString} --journal ${journal}`;
  await meerkat(undo);
  const folder = join(journal, ...readdirSync(journal));
  assert.equal(statSync(folder).mode & 0o077, 0);
  appendFileSync(join(folder, 'shown'), 'x');
  assert.match(await meerkat(`${undo} --apply`, 1), /is damaged/);
  assert.notEqual(await zk.exists('/saved'), null);
});

test('a user without a home refuses a temporary folder that another user may have prepared', async () => {
  const variables = {
    HOME: '/dev/null/none',
    XDG_STATE_HOME: '',
    TMPDIR: temporaryDirectory('shared'),
  };
  symlinkSync(
    temporaryDirectory('planted'),
    join(variables.TMPDIR, `meerkat-${process.getuid?.()}`),
  );
  assert.match(await meerkat('undo 0x1 --resume', 1, variables), /other users have access/);
});
