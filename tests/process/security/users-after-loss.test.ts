import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect, NoAuthError, type ZooKeeper } from '@meerkat/client';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { patienceMs } from '../../support/until.ts';

/* The user `old` was removed, and `next` added. Each test lets the data or a folder forget that. */

const cwd = temporaryDirectory('users');
const env = {
  MEERKAT_CLIENT_CONFIGURATION: join(cwd, 'cluster/clients/admin/client.properties'),
  XDG_STATE_HOME: cwd,
};
const expectedRules = ['block x509:CN=old', 'confine x509:CN=next'];
const ports: number[] = [];
let server: RunningProgram | undefined;
let damageZxid = '';

async function meerkat(line: string): Promise<string> {
  const hasFolder = /^init |--folder/.test(line);
  return (await runMeerkatOk(line.split(' '), { cwd, env: hasFolder ? {} : env })).stdout;
}

function copy(from: string, to: string): void {
  rmSync(join(cwd, to), { recursive: true, force: true });
  cpSync(join(cwd, from), join(cwd, to), { recursive: true });
}

/** Starts the member from a copy of its disk. `folder` is then the latest one. */
async function start(disk: string, whileStopped?: () => Promise<void>): Promise<void> {
  await server?.close();
  copy(disk, 'machine');
  copy('cluster', 'folder');
  await whileStopped?.();
  server = new RunningProgram(['server', 'zoo.cfg'], join(cwd, 'machine'));
  await server.printed(/serves clients/);
}

async function as<T>(name: string, action: (zk: ZooKeeper) => Promise<T>): Promise<T> {
  const [ca, cert] = ['ca.pem', 'client.pem'].map((file) =>
    readFileSync(join(cwd, 'cluster/clients', name, file), 'utf8'),
  ) as [string, string];
  const zk = await connect(`127.0.0.1:${ports[0]}`, {
    tls: { ca, cert, key: cert },
    connectTimeoutMs: patienceMs,
  });
  try {
    return await action(zk);
  } finally {
    await zk.close();
  }
}

async function rules(): Promise<string[]> {
  const { data } = await as('admin', (zk) => zk.getData('/zookeeper/rules/table'));
  const table = JSON.parse(Buffer.from(data ?? []).toString()) as {
    rules: { kind: string; client: string }[];
  };
  return table.rules.map(({ kind, client }) => `${kind} ${client}`).sort();
}

async function assertRepaired(): Promise<void> {
  assert.deepEqual(await rules(), expectedRules);
  await as('next', async (zk) => {
    await zk.setData('/next', 'own');
    await assert.rejects(zk.create('/other'), NoAuthError);
  });
}

function manifestOf(folder: string) {
  return JSON.parse(readFileSync(join(cwd, folder, 'ensemble.json'), 'utf8')) as {
    users: string[];
    revision: number;
  };
}

before(async () => {
  while (ports.length < 4) ports.push(await freePort());
  await meerkat(`init --members 127.0.0.1:${ports.join(':')} --user old`);
  writeFileSync(join(cwd, 'cluster/zk1/zoo.cfg'), 'preAllocSize=64\n', { flag: 'a' });
  await start('cluster/zk1');
  await meerkat('folder update --folder cluster');
  await server?.close();
  copy('machine', 'old-disk');
  copy('cluster', 'old-folder');
  await start('old-disk');
  const { mzxid } = await as('old', (zk) => zk.setData('/', 'damage'));
  damageZxid = `0x${mzxid.toString(16)}`;
  await meerkat('user remove old --folder cluster');
  await meerkat('user add next=/next --folder cluster');
  await server?.close();
  copy('machine', 'disk');
});
after(() => server?.close());

test('a restore keeps the rules and the users, also for an older copy of the folder', async () => {
  await start('disk', async () => {
    const output = await meerkat(
      `restore machine/zoo.cfg --source machine/zoo.cfg --before ${damageZxid} --apply`,
    );
    assert.match(output, /later rules stay: block "x509:CN=old", confine "x509:CN=next"/);
  });
  assert.deepEqual(await rules(), expectedRules);
  copy('old-folder', 'older');
  assert.match(await meerkat('folder update --folder older'), /Users: next\./);
  await assertRepaired();
  assert.equal(
    await meerkat('folder update --folder folder'),
    'folder is up to date.\nNothing was changed.\n',
  );
});

test('after a restore, the folder admits no user whose entry an operator has taken away', async () => {
  await start('disk');
  await meerkat('user add later --folder folder');
  await as('admin', async (zk) => {
    const { acl } = await zk.getAcl('/');
    await zk.setAcl(
      '/',
      acl.filter(({ id }) => id !== 'CN=next'),
    );
  });
  await server?.close();
  copy('machine', 'edited-disk');
  copy('folder', 'edited-folder');
  await start('edited-disk', async () => {
    await meerkat(
      `restore machine/zoo.cfg --source machine/zoo.cfg --before ${damageZxid} --apply`,
    );
  });
  await meerkat('folder update --folder edited-folder');
  const { acl } = await as('admin', (zk) => zk.getAcl('/'));
  assert.deepEqual(
    acl.map(({ id, perms }) => `${id} ${perms}`),
    ['CN=admin 31', 'CN=later 15'],
  );
});

test('an undo takes rules back only if it names them', async () => {
  await start('disk');
  const stat = await as('admin', (zk) => zk.exists('/zookeeper/rules/table'));
  const zxid = `0x${stat?.mzxid.toString(16)}`;
  assert.match(await meerkat(`undo ${zxid} --path /zookeeper/rules`), /change 1/);
  const { stderr } = await runMeerkat(['undo', zxid, '--apply'], { env });
  assert.match(stderr, /pass --path \/zookeeper\/rules/);
  const { mzxid } = await as('admin', (zk) => zk.setData('/', 'more damage'));
  await meerkat(`undo ${damageZxid}..0x${mzxid.toString(16)} --apply`);
  assert.deepEqual(await rules(), expectedRules);
});

test('after an old disk, the folder brings the rules back, but spares a user added since', async () => {
  await start('old-disk');
  copy('old-folder', 'older');
  await meerkat('user add other --folder older');
  assert.match(
    await meerkat('folder update --folder folder'),
    /Blocked the removed user CN=old again/,
  );
  await assertRepaired();
  assert.deepEqual(manifestOf('folder').users, ['next', 'other']);
});

test('a removal counts even if an older copy has got a higher revision', async () => {
  await start('old-disk');
  copy('old-folder', 'older');
  writeFileSync(
    join(cwd, 'older/ensemble.json'),
    JSON.stringify({ ...manifestOf('older'), revision: 9 }),
  );
  await meerkat('user add other --folder older');
  assert.match(await meerkat('folder update --folder folder'), /CN=next is not among the users/);
  assert.deepEqual(await rules(), expectedRules);
  await meerkat('user remove next --folder folder');
  assert.ok((await rules()).includes('block x509:CN=next'));
});

test('users that two copies have added under the same revision all stay', async () => {
  await start('old-disk');
  copy('old-folder', 'older');
  await meerkat('user add other --folder older');
  await meerkat('user add third --folder older');
  assert.equal(manifestOf('older').revision, manifestOf('folder').revision);
  await meerkat('folder update --folder folder');
  await assertRepaired();
  assert.deepEqual(manifestOf('folder').users, ['next', 'other', 'third']);
});

test('a folder without a list of removed users repairs the bootstrap data', async () => {
  await start('old-folder/zk1');
  writeFileSync(
    join(cwd, 'folder/ensemble.json'),
    JSON.stringify({ ...manifestOf('folder'), removed: undefined }),
  );
  rmSync(join(cwd, 'folder/clients/old'), { recursive: true });
  await meerkat('folder update --folder folder');
  await assertRepaired();
});

test('rules that an operator has removed stay removed, and the name can be used again', async () => {
  await start('disk');
  const clear = () =>
    as('admin', (zk) => zk.setData('/zookeeper/rules/table', '{"format":1,"rules":[]}'));
  await clear();
  const output = await meerkat('user remove old --folder folder');
  assert.match(output, /CN=old is not among the users.*\n.*no rule confines CN=next/);
  assert.deepEqual(await rules(), ['block x509:CN=old']);
  await clear();
  copy('folder', 'older');
  await meerkat('user add old --folder folder');
  assert.match(await meerkat('folder update --folder older'), /Users: next, old\./);
  assert.deepEqual(await rules(), []);
});
