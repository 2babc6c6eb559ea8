/* The commands that messages offer are pasted into a shell whose variable names production. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { declareStore } from '@meerkat/cli';
import { connect, type ZooKeeper } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { withoutDefaultPorts } from '../../support/admin/service-machine.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { awkwardName, paste, printed } from '../../support/archive/pasted-commands.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { addressWithPorts, tlsOfUser } from '../../support/stored-data.ts';

interface Side {
  readonly zk: ZooKeeper;
  readonly server: string;
  readonly url: string;
  readonly file: string;
}

const posix = { skip: process.platform === 'win32' };

test('the undo that deleteall offers repairs the same ensemble', posix, async (t) => {
  const [production, staging] = [await startSide(t), await startSide(t)];
  const cwd = temporaryDirectory('offers');
  const exported = {
    ...withoutDefaultPorts,
    MEERKAT_AUTH: asSuperuser.authorization,
    MEERKAT_CLIENT_CONFIGURATION: production.file,
    XDG_STATE_HOME: cwd,
  };
  const { server, url, file } = staging;
  const path = `/db ${awkwardName}`;
  for (const { zk } of [production, staging]) await zk.create(path, 'old');
  await production.zk.setData(path, 'current');
  const addresses = ['-server', server, '--url', url];
  const ways: Record<string, [string[], Record<string, string>]> = {
    'a file': [['-client-configuration', file], {}],
    addresses: [addresses, {}],
    'the variable of a file, for one command': [[], { MEERKAT_CLIENT_CONFIGURATION: file }],
    'the variables of addresses': [[], { MEERKAT_SERVER: server, MEERKAT_ADMIN_URL: url }],
  };
  const assertRepaired = async (output: string, pattern: RegExp): Promise<void> => {
    assert.equal(await staging.zk.exists(path), null);
    await paste(`${printed(output, pattern)} --apply`, cwd, exported);
    assert.equal((await staging.zk.getData(path)).text, 'old');
    assert.equal((await production.zk.getData(path)).text, 'current');
  };
  for (const [name, [options, variables]] of Object.entries(ways)) {
    await t.test(`the ensemble is named by ${name}`, async () => {
      const env = { ...exported, ...variables };
      const args = ['shell', ...options, '--bare', 'deleteall', path];
      await assertRepaired((await runMeerkatOk(args, { cwd, env })).stderr, /To undo this: (.*)/);
    });
  }

  await t.test('a chroot becomes a part of the path', async () => {
    await staging.zk.create('/app/db', 'value', { parents: 'persistent' });
    const args = ['shell', '-server', `${server}/app`, '--url', url, '--bare', 'deleteall', '/db'];
    const { stderr } = await runMeerkatOk(args, { cwd, env: exported });
    await paste(`${printed(stderr, /To undo this: (.*)/)} --apply`, cwd, exported);
    assert.equal((await staging.zk.getData('/app/db')).text, 'value');
  });

  await t.test('after connect, the offer names the connected server', async () => {
    const input = `connect ${server}\ndeleteall /app\n`;
    const { stderr } = await runMeerkatOk(['shell', '--bare'], { cwd, env: exported, input });
    assert.ok(printed(stderr, /To undo this: (.*)/).includes(` --server ${server} `), stderr);
  });

  await t.test('the hint of an admin server names the ensemble too', async () => {
    const args = ['undo', '/never', '--client-configuration', file];
    const { stderr } = await runMeerkat(args, { cwd, env: exported });
    await paste(`${printed(stderr, /`(.*? history -r .*?)`/)} /app`, cwd, exported).then((output) =>
      assert.match(output, /\/app/),
    );
  });
});

test('the trial of a folder is a folder of its own', posix, async (t) => {
  const cwd = temporaryDirectory('trial');
  const meerkat = (line: string, env: Record<string, string> = {}) =>
    runMeerkat(line.split(' '), { cwd, env: { ...withoutDefaultPorts, ...env } });
  const succeed = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await meerkat(line);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const members = await addressWithPorts(4);
  await succeed(`init --members ${members} --user orders --backup ${join(cwd, 'store')}`);
  mkdirSync(join(cwd, 'store'));
  declareStore(join(cwd, 'store'));
  const [real, trial] = [join(cwd, 'cluster'), join(cwd, 'cluster/local')];
  const manifest = readFileSync(join(real, 'ensemble.json'), 'utf8');
  const start = async (folder: string): Promise<[RunningProgram, string]> => {
    const run = new RunningProgram(['ensemble', '--folder', folder, '--port', '0'], cwd);
    t.after(() => run.close());
    return [run, (await run.printed(/shell -server (\S+) -client-configuration/))[1] ?? ''];
  };
  const production = new RunningProgram(['server', 'zoo.cfg'], join(real, 'zk1'));
  t.after(() => production.close());
  const [first, servers] = await start('cluster');
  const zk = await connect(servers, { tls: tlsOfUser(real, 'orders') });
  await zk.create('/kept', 'yes');
  await zk.close();

  await t.test('with its variable, no command finds the real folder or its store', async () => {
    const env = { MEERKAT_CLIENT_CONFIGURATION: join(trial, 'client.properties') };
    for (const line of ['user remove orders', 'backup list']) {
      const { code, stderr } = await meerkat(line, env);
      assert.ok(code !== 0 && !/--folder cluster|Using the store/.test(stderr), stderr);
    }
  });

  await t.test('its users change, and those of the real ensemble do not', async () => {
    await succeed('user add billing --folder cluster/local');
    const output = await succeed('user remove orders --folder cluster/local');
    assert.match(await paste(printed(output, /enforce it: (.*)/), cwd), /CN=orders/);
    await production.printed(/serves clients/);
    assert.doesNotMatch(await succeed('rules --folder cluster'), /CN=orders/);
    assert.equal(readFileSync(join(real, 'ensemble.json'), 'utf8'), manifest);
  });

  await t.test('a certificate that it has issued does not open the real ensemble', async () => {
    const server = members.split(':', 2).join(':');
    const whoami = (user: string, options: string) =>
      meerkat(
        `shell ${options}-timeout 2000 -client-configuration cluster/${user}/client.properties whoami`,
      );
    assert.match((await whoami('local/clients/billing', '')).stdout, /CN=billing/);
    assert.match((await whoami('clients/admin', `-server ${server} `)).stdout, /CN=admin/);
    assert.doesNotMatch((await whoami('local/clients/admin', `-server ${server} `)).stdout, /CN=/);
  });

  await t.test(
    'changes that its next start would undo are refused, with advice that works',
    async () => {
      for (const line of [
        'certificates renew',
        'certificates replace-authorities',
        'member remove 1',
      ]) {
        const { code, stderr } = await meerkat(`${line} --folder cluster/local`);
        assert.ok(code !== 0 && /cluster\/local is a trial/.test(stderr), stderr);
      }
      const { stderr } = await meerkat(
        `backup enable ${join(cwd, 'tried')} --folder cluster/local`,
      );
      await paste(printed(stderr, /once, run: (.*)/), cwd);
      assert.ok(existsSync(join(cwd, 'tried')));
    },
  );

  await t.test('a trial of 0.7.0 keeps its data', async () => {
    await first.close();
    renameSync(join(trial, 'zk1'), join(trial, '1'));
    for (const name of ['ensemble.json', 'authority', 'clients'])
      rmSync(join(trial, name), { recursive: true });
    await start('cluster/local');
    assert.equal(await succeed('shell --folder cluster/local --bare get /kept'), 'yes');
    assert.ok(!existsSync(join(trial, 'local')));
  });
});

async function startSide(t: TestContext): Promise<Side> {
  const { server, url } = await startAdminServer(superuserKey);
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  t.after(() => server.stop());
  const file = join(temporaryDirectory('side'), `${awkwardName}.properties`);
  writeFileSync(file, `meerkat.server=${server.connectString}\nmeerkat.adminUrl=${url}\n`);
  return { zk, server: server.connectString, url, file };
}
