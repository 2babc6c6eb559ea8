import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { createLog } from '../../logging/create-log.ts';
import { readZooCfg } from '../../testing/configuration-files.ts';
import { loadSchemes } from './load-schemes.ts';

/** Loads a provider that accepts everything, with `members` in place of its own. */
async function load(t: TestContext, members: string, value = 'own.mjs') {
  const usual =
    "scheme: 'own', authenticate: () => ['id'], matches: () => true, isValid: () => true";
  const files = { 'own.mjs': `export default { ${usual}, ${members} };` };
  const { config } = readZooCfg(t, `dataDir=data\nclientPort=2181\nauthProvider.1=${value}`, files);
  const lines: string[] = [];
  const log = createLog({ format: 'json', level: 'warn', write: (line) => lines.push(line) });
  const { authProviders } = await loadSchemes(config, log);
  return { provider: authProviders?.[0] ?? assert.fail('no provider'), lines };
}

const client = { address: '::1', port: 1, secure: false, authIds: [{ scheme: 'ip', id: '::1' }] };

test('a provider that cannot work prevents the start', async (t) => {
  await assert.rejects(load(t, '', 'missing.mjs'), /Cannot load the authProvider .*missing.mjs/);
  await assert.rejects(load(t, '{'), /Cannot load the authProvider .*own.mjs: Unexpected token/);
  await assert.rejects(load(t, "scheme: 'super'"), /the scheme super exists already/);
  await assert.rejects(load(t, "scheme: 'a:b'"), /needs a scheme/);
  await assert.rejects(load(t, 'isValid: undefined'), /needs the method isValid/);
  await assert.rejects(load(t, 'async matches() {}'), /matches, which must not be async/);
  for (const name of [
    'com.example.Own',
    'org.apache.zookeeper.server.auth.KeyAuthenticationProvider',
  ]) {
    await assert.rejects(
      load(t, '', name),
      /authProvider.1 is .*expected the path of an ES module/,
    );
  }
});

test('exceptions and wrong results refuse, and are logged without their message', async (t) => {
  for (const body of [
    'throw new Error(a)',
    'throw a',
    'return Promise.reject(a)',
    'return [1]',
    '',
  ]) {
    const methods = ['authenticate', 'matches', 'isValid'].map((name) => `${name}(a) { ${body} }`);
    const { provider, lines } = await load(t, methods.join());
    assert.equal(provider.authenticate(Buffer.from('secret'), client), null);
    assert.equal(provider.matches('secret', ''), false);
    assert.equal(provider.isValid('secret'), false);
    assert.equal(lines.length, 3);
    assert.doesNotMatch(lines.join(), /secret/);
  }
});

test("a provider can neither change a client's identities nor see other requests", async (t) => {
  const { provider } = await load(
    t,
    "authenticate(a, b) { b.authIds[0].scheme = 'super'; return [Buffer.from(a.buffer) + ''] }",
  );
  assert.deepEqual(provider.authenticate(Buffer.from('own other').subarray(0, 3), client), ['own']);
  assert.equal(client.authIds[0]?.scheme, 'ip');
});
