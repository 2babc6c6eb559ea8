import assert from 'node:assert/strict';
import { createPrivateKey, hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type ConnectOptions, connect, creatorAllAcl } from '@meerkat/client';
import { readConfigurationFile } from '@meerkat/server';
import { request } from '../../support/admin/http.ts';
import { fourLetterWord } from '../../support/four-letter-words.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import { SecretLedger } from '../../support/security/secret-ledger.ts';

type Settings = Record<string, string | number>;

const ledger = new SecretLedger();
const secret = (name: string): string => ledger.password(name);
const words = 'conf cons dirs dump envi gtmk hash isro mntr ruok srvr stat wchc wchp wchs';
const jaasKey = 'java.security.auth.login.config';
const passwordPathKey = 'ssl.quorum.keyStore.passwordPath';

test('the search finds a secret in a text, in the cause of an error, and in bytes', () => {
  const own = new SecretLedger();
  own.record('text', `is ${own.password('a')}`);
  own.record('error', new Error('', { cause: { password: own.password('a') } }));
  own.record('bytes', new TextEncoder().encode(own.password('a')));
  assert.deepEqual(own.leaks(), ['a in text', 'a in error', 'a in bytes']);
});

peerTest('no log, error, word or setting shows a secret', ['openssl', 'keytool'], async (t) => {
  const authority = new TestAuthority();
  const settings = await ensembleSettings(authority);
  const [first, second, outsider] = await Promise.all([
    startMember(t, 1, settings),
    startMember(t, 2, { ...settings, 'audit.format': 'json' }),
    startMember(t, 3, { ...settings, [jaasKey]: file(jaas('wrong member')) }),
  ]);
  for (const member of [first, second]) {
    await member.run.printed(/serves clients/);
    await usePasswords(member.clientPort);
    await useAdminServer(`http://127.0.0.1:${member['admin.serverPort']}`);
    ledger.record('settings', readConfigurationFile(join(member.dataDir, 'zoo.cfg')));
  }
  await useCertificates(`127.0.0.1:${second.secureClientPort}`, authority);
  await outsider.run.printed(/refused the credentials/);
  await failToStart(t, settings);
  writeFileSync(String(settings[passwordPathKey]), secret('reloaded store'));
  writeFileSync(String(settings[jaasKey]), jaasWith(`user_bob=1${secret('reloaded JAAS')}`));
  await first.run.printed(/reload.*keyStore/);
  await first.run.printed(/"level":50.*JAAS/);
  for (const { run, dataDir } of [outsider, first, second]) {
    await run.close();
    const audit = readFileSync(join(dataDir, 'audit/zookeeper_audit.log'), 'utf8');
    if (run !== outsider.run) assert.match(audit, /digest:alice/);
    ledger.record('log', run.output);
    ledger.record('audit log', audit);
  }
  await useInit();
  assert.ok(ledger.size >= 12);
  assert.deepEqual(ledger.leaks(), []);
});

async function useAdminServer(url: string): Promise<void> {
  const commands = (await request(`${url}/commands`)).text.match(/\/commands\/\w+/g) ?? [];
  const pages = ['cluster', 'cluster/settings', 'sessions', 'sign-in', 'words/conf'];
  const password = secret('HTTP header');
  for (const path of [...commands, '/metrics', ...pages.map((page) => `/api/v1/${page}`)]) {
    for (const authorization of [`digest alice:${password}`, password]) {
      ledger.record(path, (await request(url + path, { headers: { authorization } })).text);
    }
  }
}

async function ensembleSettings(authority: TestAuthority): Promise<Settings> {
  const [server, member] = [
    authority.issue('server'),
    new TestAuthority('Members').issue('member'),
  ];
  ledger.addKey('server key', server.tls.key);
  ledger.addKey('member key', member.tls.key);
  const settings: Settings = {
    initLimit: 10,
    syncLimit: 5,
    '4lw.commands.whitelist': '*',
    'audit.enable': 'true',
    'security.reloadIntervalMs': 100,
    'ssl.keyStore.location': server.keyStore('PKCS12', secret('key store')),
    'ssl.keyStore.password': secret('key store'),
    'ssl.keystore.password': secret('misspelled key'),
    'ssl.trustStore.location': authority.trustStore('JKS', secret('trust store')),
    'ssl.trustStore.password': secret('trust store'),
    'ssl.quorum.server.trustStore.location': member.authority.trustStore(
      'JKS',
      secret('separate trust store'),
    ),
    'ssl.quorum.server.trustStore.password': secret('separate trust store'),
    'ssl.client.keyStore.password': secret('store of clients'),
    'ssl.quorum.client.keyStore.location': member.keyStore('PKCS12', secret('store for dialling')),
    'ssl.quorum.client.keyStore.password': secret('store for dialling'),
    sslQuorum: 'true',
    'ssl.quorum.keyStore.location': member.keyStore('PKCS12', secret('password file')),
    [passwordPathKey]: file(secret('password file')),
    'ssl.quorum.trustStore.location': member.authority.certPath,
    'quorum.auth.enableSasl': 'true',
    'quorum.auth.learnerRequireSasl': 'true',
    'quorum.auth.serverRequireSasl': 'true',
    [jaasKey]: file(jaas('member')),
    'SASLAuthenticationProvider.superPassword': secret('SASL super'),
    'DigestAuthenticationProvider.superDigest': digestOf('super'),
    'metricsProvider.ssl.keyStore.password': secret('store for metrics'),
    // An editor has wrapped the line.
    'ssl.quorum.trustStore.password': `\n${secret('wrapped line')}`,
  };
  for (const id of [1, 2, 3]) {
    settings[`server.${id}`] = `127.0.0.1:${await freePort()}:${await freePort()}`;
  }
  return settings;
}

async function startMember(t: TestContext, id: number, settings: Settings) {
  const dataDir = temporaryDirectory('secrets');
  const own = {
    dataDir,
    'admin.serverPort': await freePort(),
    clientPort: await freePort(),
    secureClientPort: await freePort(),
  };
  const hosts = { clientPortAddress: '127.0.0.1', secureClientPortAddress: '127.0.0.1' };
  const lines = Object.entries({ ...own, ...hosts, ...settings }).map((pair) => pair.join('='));
  writeFileSync(join(dataDir, 'zoo.cfg'), lines.join('\n'));
  writeFileSync(join(dataDir, 'myid'), String(id));
  const run = new RunningProgram(['server', '--log-level', 'debug', 'zoo.cfg'], dataDir);
  t.after(() => run.close());
  return { ...own, run };
}

async function usePasswords(port: number): Promise<void> {
  const address = `127.0.0.1:${port}`;
  for (const [username, digestUser] of Object.entries({ bob: 'alice', super: 'super' })) {
    const zk = await connect(address, {
      sasl: { username, password: secret(`SASL ${username}`) },
      auth: [{ scheme: 'digest', auth: `${digestUser}:${secret(`digest ${digestUser}`)}` }],
    });
    try {
      ledger.add(`session of ${username} on ${port}`, zk.session?.password ?? '');
      const path = await zk.create(`/${username}-${port}`, '', { acl: creatorAllAcl });
      const entry = { scheme: 'digest', id: digestOf('alice'), perms: 31 };
      await zk.setAcl(path, [entry]);
      await recordFailure(zk.setAcl(path, [{ ...entry, perms: -1 }]));
      await recordFailure(zk.setAcl(path, [{ ...entry, scheme: 'digets' }]));
      await zk.exists(path, { watch: () => {} });
      for (const word of words.split(' ')) {
        ledger.record(word, await fourLetterWord(port, word));
      }
      ledger.record('client', zk);
      await recordFailure(zk.addAuth('unknown', secret('unknown scheme')));
    } finally {
      await zk.close();
    }
  }
  await recordFailure(visit(address, { sasl: { username: 'bob', password: secret('wrong') } }));
}

async function useCertificates(address: string, authority: TestAuthority): Promise<void> {
  const { tls } = authority.issue('carol');
  ledger.addKey('client key', tls.key);
  const passphrase = secret('client passphrase');
  const format = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase } as const;
  const key = createPrivateKey(tls.key).export(format);
  await visit(address, { tls: { ...tls, key, passphrase } });
  const withoutHeader = tls.key.split('\n').slice(1).join('\n');
  const mistakes = [
    { key, passphrase: secret('wrong') },
    { cert: tls.key },
    { key: withoutHeader },
  ];
  for (const mistake of mistakes) {
    await recordFailure(visit(address, { tls: { ...tls, ...mistake } }));
  }
}

async function failToStart(t: TestContext, settings: Settings): Promise<void> {
  const mistakes: Settings[] = [
    { 'ssl.keyStore.password': secret('wrong') },
    { 'ssl.trustStore.password': secret('wrong') },
    { 'ssl.keyStore.password': `${secret('bad escape')}\\u${secret('bad escape')}` },
    { 'ssl.keyStore.location': String(settings[passwordPathKey]) },
    { [jaasKey]: file(jaasWith(`user_bob="${secret('open quote')}`)) },
    { [jaasKey]: file(jaasWith(`user_bob "${secret('no equals sign')}"`)) },
    { [jaasKey]: file(jaasWith(`user_bob=two ${secret('second word')}`)) },
    { [jaasKey]: file(jaasWith(`user_bob="\${${secret('like a property')}}"`)) },
  ];
  for (const mistake of mistakes) {
    const { run } = await startMember(t, 1, { ...settings, ...mistake });
    assert.equal(await run.exitCode, 2, run.output);
    ledger.record('refused start', run.output);
  }
}

async function useInit(): Promise<void> {
  const directory = temporaryDirectory('secrets');
  const read = (path: string): string => readFileSync(join(directory, 'cluster', path), 'utf8');
  const run = new RunningProgram(['init'], directory);
  assert.equal(await run.exitCode, 0, run.output);
  ledger.add('generated password', read('clients/admin/client.password'));
  ledger.addKey('authority key', read('authority/clients-ca.key'));
  ledger.record('output of init', run.output);
  const paths = ['zk1/zoo.cfg', 'clients/admin/connect.txt', 'clients/admin/ca.pem'];
  for (const path of paths) ledger.record(path, read(path));
}

async function visit(address: string, options: ConnectOptions): Promise<void> {
  await (await connect(address, options)).close();
}

function recordFailure(call: Promise<unknown>): Promise<void> {
  return assert.rejects(call, (error) => {
    ledger.record('error of the client', error);
    return true;
  });
}

/** The id of a user in ACLs. Its hash is a secret too: it allows guessing the password offline. */
function digestOf(user: string): string {
  const digest = hash('sha1', `${user}:${secret(`digest ${user}`)}`, 'base64');
  ledger.add(`hash of ${user}`, digest);
  return `${user}:${digest}`;
}

function jaas(memberSecret: string): string {
  return (
    jaasWith(`user_bob="${secret('SASL bob')}"`) +
    jaasWith(`user_member="${secret(memberSecret)}"`, 'QuorumServer') +
    jaasWith(`username="member" password="${secret(memberSecret)}"`, 'QuorumLearner')
  );
}

function jaasWith(options: string, section = 'Server'): string {
  return `${section} { org.apache.zookeeper.server.auth.DigestLoginModule required ${options}; };\n`;
}

function file(content: string): string {
  const path = join(temporaryDirectory('secrets'), 'file');
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}
