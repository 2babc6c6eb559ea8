import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuthFailedError, connect, SessionClosedRequireSaslAuthError } from '@meerkat/client';
import { peerTest } from '../../support/peers.ts';
import {
  jaasProperty,
  signInWithClient,
  signInWithJava,
  signInWithKazoo,
  signInWithShell,
} from '../../support/security/sasl-clients.ts';
import { recordings, replay } from '../../support/security/sasl-recordings.ts';
import { type ServerOptions, withServer } from '../../support/server-process.ts';

const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const bob = { username: 'bob', password: 'bobsecret' };
const jaas = jaasProperty(`
Server { ${module} user_super="adminsecret" user_bob=bobsecret user_anna="p w\\"d,=;" user_jürgen="grün"; };
OnlyBob { ${module} user_bob=bobsecret; };
Client { ${module} username="bob" password="bobsecret"; };`);
const required = { sessionRequireClientSASLAuth: 'true' };

function options(config: Record<string, string> = {}): ServerOptions {
  return { target: 'meerkat', config: { ...jaas, ...config } };
}

test('20 exchanges have the same packets as with a Java server', async () => {
  assert.equal(recordings.size, 20);
  for (const [prefix, config] of [
    ['', {}],
    ['required', required],
    ['allow', { allowSaslFailedClients: 'true' }],
  ] as const) {
    await withServer(options(config), async ({ port }) => {
      for (const name of recordings.keys()) {
        if (/^(required|allow)?/.exec(name)?.[0] === prefix) await replay(port, name);
      }
    });
  }
});

peerTest(
  "Java's client, kazoo, our client and our shell sign in with DIGEST-MD5",
  ['java', 'zookeeper.jar', 'kazoo', 'pure-sasl'],
  () =>
    withServer(options(required), async ({ connectString }) => {
      const withoutFips = { ...jaas, 'zookeeper.fips-mode': 'false' };
      assert.equal(await signInWithJava(connectString, withoutFips), 'bob');
      assert.equal(
        await signInWithKazoo(connectString, { mechanism: 'DIGEST-MD5', ...bob }),
        'bob',
      );
      assert.equal(await signInWithClient(connectString, bob), 'bob');
      assert.equal(await signInWithShell(connectString, jaas), 'bob');
    }),
);

test("bob's password does not open the name super after bob has signed in", () =>
  withServer(options({ 'sasl.serverconfig': 'OnlyBob' }), async ({ connectString, port }) => {
    assert.equal(await signInWithClient(connectString, bob), 'bob');
    await replay(port, 'unknown-user');
    for (const password of [bob.password, 'adminsecret']) {
      await assert.rejects(
        signInWithClient(connectString, { username: 'super', password }),
        AuthFailedError,
      );
    }
  }));

test('a JAAS file gets values from the options of the server and from zoo.cfg', () => {
  const file = jaasProperty(`Server { ${module} user_bob="\${first}\${zookeeper.second}"; };`);
  const settings = { ...options({ ...file, second: 'secret' }), meerkatOptions: ['-Dfirst=bob'] };
  return withServer(settings, async (server) => {
    assert.equal(await signInWithClient(server.connectString, bob), 'bob');
    assert.doesNotMatch(server.log, /secret/);
  });
});

test('superPassword replaces the password of super, and is not logged', () =>
  withServer(
    options({ 'SASLAuthenticationProvider.superPassword': 'newsecret' }),
    async (server) => {
      const signIn = (password: string) =>
        signInWithClient(server.connectString, { username: 'super', password });
      await assert.rejects(signIn('adminsecret'), AuthFailedError);
      assert.equal(await signIn('newsecret'), 'super');
      await server.stop();
      assert.doesNotMatch(server.log, /(new|admin|bob)secret/);
    },
  ));

for (const config of [
  required,
  { 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest, sasl' },
  { requireClientAuthScheme: 'sasl' },
]) {
  test(`with ${Object.keys(config)[0]}, a client without SASL gets -124 and is closed`, () =>
    withServer(options(config), async ({ connectString, port }) => {
      await replay(port, 'required-no-sasl');
      const zk = await connect(connectString);
      const error = await zk.exists('/').catch((cause: unknown) => cause);
      await zk.close();
      assert.ok(error instanceof SessionClosedRequireSaslAuthError);
      assert.equal(await signInWithClient(connectString, bob), 'bob');
    }));
}

test('with requireClientAuthScheme, a wrong password gets the error that Java sends', () =>
  withServer(options({ requireClientAuthScheme: 'sasl' }), ({ port }) =>
    replay(port, 'unknown-user'),
  ));

for (const [mistake, config] of [
  ['a misspelt section Server', jaasProperty(`Servr { ${module} user_bob=bobsecret; };`)],
  ['no JAAS file', { 'java.security.auth.login.config': '' }],
] as const) {
  test(`a server that requires SASL starts with ${mistake}, warns, and serves no client`, () =>
    withServer(options({ ...required, ...config }), async (server) => {
      await replay(server.port, 'required-no-sasl');
      await assert.rejects(signInWithClient(server.connectString, bob));
      assert.match(server.log, /required to sign in with SASL are refused/);
    }));
}

for (const [mistake, config, message] of [
  ['DIGEST-MD5 in fips-mode', { 'fips-mode': 'true' }, /fips-mode is true/],
  ['enforcement without schemes', { 'enforce.auth.enabled': 'true' }, /no scheme is listed/],
  ['a misspelt true', { sessionRequireClientSASLAuth: 'yes' }, /expected true or false/],
  [
    'an unknown required scheme',
    { 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'sasl,ldap' },
    /sign in with ldap/,
  ],
  [
    'an invalid rule for principals',
    { 'security.auth_to_local': 'RULE:[1' },
    /does not begin with a rule/,
  ],
] as const) {
  test(`the server does not start with ${mistake}`, async () => {
    await assert.rejects(
      withServer(options(config), async () => {}),
      new RegExp(`${message.source}.*ended: 2`, 's'),
    );
  });
}

test('the shell says why it cannot sign in', () =>
  withServer(options(), async ({ connectString }) => {
    const wrong = jaasProperty(`Client { ${module} username="bob" password="wrong"; };`);
    await assert.rejects(signInWithShell(connectString, wrong), /AuthFailed \(the server rejected/);
    const misspelt = { ...jaas, 'zookeeper.sasl.clientconfig': 'Clint' };
    await assert.rejects(
      signInWithShell(connectString, misspelt),
      /exit code 2.*no section Clint/s,
    );
  }));
