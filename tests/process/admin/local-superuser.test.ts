import assert from 'node:assert/strict';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { SignInState } from '@meerkat/api';
import { connect, creatorAllAcl } from '@meerkat/client';
import { request } from '../../support/admin/http.ts';
import { keyHeader, otherAccount, ownServer } from '../../support/admin/own-server.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { meerkatCommand, RunningProgram } from '../../support/running-program.ts';

type Variables = Record<string, string>;

async function succeed(line: string, env: Variables): Promise<string> {
  const { stdout, stderr } = await runMeerkatOk(line.split(' '), { env });
  return stdout + stderr;
}

/** Deletes /app beside a private znode, and returns the undo that the shell offers. */
async function deleteBesideSecret(server: string, env: Variables): Promise<string> {
  const zk = await connect(server, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  await zk.create('/secret', 'hidden', { acl: creatorAllAcl });
  await zk.create('/app');
  await zk.create('/app/db', 'db1');
  await zk.close();
  const output = await succeed(`shell -server ${server} --bare deleteall /app`, env);
  return /To undo this: .*?meerkat(?:\.js)? (undo .*)/.exec(output)?.[1] ?? assert.fail(output);
}

async function closesAndLimits(t: TestContext, server: string, env: Variables): Promise<void> {
  const zk = await connect(server);
  t.after(() => zk.close());
  const id = `0x${BigInt.asUintN(64, zk.sessionId).toString(16)}`;
  await succeed(`sessions close ${id} --server ${server}`, env);
  await assert.rejects(async () => {
    for (;;) await zk.sync('/');
  });
  const rules = await succeed(`rules limit digest:hog --requests 50 --server ${server}`, env);
  assert.match(rules, /digest:hog +limit +50 requests/);
}

async function isSuperuser(url: string, headers: Variables): Promise<boolean> {
  return (await request(new URL('/api/v1/sign-in', url).href, { headers })).json<SignInState>()
    .superuser;
}

test('the account of npm start is its superuser, and nobody else is', async (t) => {
  const { server, url, env, start } = await ownServer(t);
  const list = join(env.XDG_STATE_HOME ?? '', 'meerkat/servers');
  const first = await start();
  const formerKey = await keyHeader(first.link);
  const undo = await deleteBesideSecret(server, env);
  process.kill(first.program.pid ?? assert.fail(), 'SIGKILL');
  await first.program.exitCode;

  await t.test('a program that takes the port of a killed server gets no key', async () => {
    const seen: IncomingHttpHeaders[] = [];
    const other = createServer(({ headers }, response) => {
      seen.push(headers);
      response.end();
    });
    await new Promise<void>((resolve) =>
      other.listen(Number(new URL(url).port), '127.0.0.1', resolve),
    );
    await runMeerkat(['rules', '--url', url], { env });
    await new Promise((resolve) => other.close(resolve));
    assert.deepEqual(
      new Set(seen.map((headers) => 'meerkat-local-key' in headers)),
      new Set([false]),
    );
  });

  const { program, link } = await start();
  const key = await keyHeader(link);

  await t.test('the undo that the shell has offered works after a restart', async () => {
    assert.match(await succeed(`history -r /app --server ${server}`, env), /deleted \/app/);
    await succeed(undo, env);
    await succeed(`${undo} --apply`, env);
    assert.match(await succeed(`shell -server ${server} get /app/db`, env), /db1/);
  });

  await t.test('it closes a session and sets a rule, also under the name localhost', (inner) =>
    closesAndLimits(inner, server.replace('127.0.0.1', 'localhost'), env),
  );

  await t.test('its shell, and a command with another identity, are subject to ACLs', async () => {
    const shell = await runMeerkat(['shell', '-server', server, 'get', '/secret'], { env });
    const asBob = { env: { ...env, MEERKAT_AUTH: 'digest bob:b' } };
    const history = await runMeerkat(['history', '/secret', '--url', url], asBob);
    assert.match(history.stderr, /Only a superuser/);
    assert.notEqual(shell.code, 0);
    assert.equal(await isSuperuser(url, { ...key, authorization: 'digest bob:b' }), false);
  });

  await t.test('an account without the key is an anonymous visitor', async () => {
    const { stderr } = await runMeerkat(['rules', 'block', '10.0.0.7', '--url', url], {
      env: otherAccount(),
    });
    assert.match(stderr, /only a superuser may/);
    for (const headers of [{}, formerKey, { 'meerkat-local-key': '' }]) {
      assert.equal(await isSuperuser(url, headers), false);
      const { text } = await request(`${url}/api/v1/znodes/secret`, { headers });
      assert.match(text, /NOAUTH|NOTSIGNEDIN/);
    }
    assert.match((await request(`${url}/api/v1/znodes/secret`, { headers: key })).text, /hidden/);
  });

  await t.test('the key is only in two private files, which end with the server', async () => {
    const files = [fileURLToPath(link), ...readdirSync(list).map((name) => join(list, name))];
    assert.deepEqual(
      files.map((file) => statSync(file).mode & 0o777),
      [0o600, 0o600],
    );
    assert.ok(!program.output.includes(key['meerkat-local-key']));
    process.kill(program.pid ?? assert.fail(), 'SIGTERM');
    await program.exitCode;
    assert.deepEqual(files.filter(existsSync), []);
  });
});

test('the key does not count from another machine', async (t) => {
  const lines = '\nadmin.openTo=all\nIPAuthenticationProvider.usexforwardedfor=true\n';
  const { url, start } = await ownServer(t, (text) => text + lines);
  const key = await keyHeader((await start()).link);
  assert.equal(await isSuperuser(url, key), true);
  assert.equal(await isSuperuser(url, { ...key, 'x-forwarded-for': '192.0.2.7' }), false);
});

test('a plain zoo.cfg has no local superuser', async (t) => {
  const plain = (text: string) => text.replace('admin.localSuperuser=true', '');
  const { url, env, start } = await ownServer(t, plain);
  assert.equal((await start()).link, '');
  assert.deepEqual(readdirSync(env.XDG_STATE_HOME ?? ''), []);
  assert.equal(await isSuperuser(url, { 'meerkat-local-key': '' }), false);
});

test('the account of meerkat ensemble is the superuser of each member', async (t) => {
  const env = otherAccount();
  const args = ['ensemble', '--port', '0'];
  const run = new RunningProgram(args, temporaryDirectory('local'), meerkatCommand, env);
  t.after(() => run.close());
  const [, server = '', urls = '', link = ''] = await run.printed(
    /ready at (\S+).*consoles: ([^\n]+).*superuser: (\S+)\n/s,
  );
  assert.equal(await isSuperuser(urls.split(' ')[0] ?? '', await keyHeader(link)), true);
  const undo = await deleteBesideSecret(server, env);
  await succeed(`${undo} --apply`, env);
  assert.match(await succeed(`shell -server ${server} get /app/db`, env), /db1/);
  const write = ['shell', '--bare', 'set', '/app/db', 'db1'];
  const quiet = await runMeerkat(write, { env: { ...env, MEERKAT_SERVER: server } });
  assert.deepEqual([quiet.code, quiet.stderr], [0, ''], 'a write does not name the ensemble');
  const other = await runMeerkat(write, { env: { ...otherAccount(), MEERKAT_SERVER: server } });
  assert.match(other.stderr, /^Ensemble: /);
  await closesAndLimits(t, server, env);
  for (const url of urls.split(' ')) await succeed(`member step-down --url ${url}`, env);
});
