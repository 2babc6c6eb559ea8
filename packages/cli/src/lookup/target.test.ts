import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Environment, findClientFile, readClientFile } from './client-file.ts';
import { Target } from './target.ts';

const secure = `meerkat.server=a:2281,b:2281
meerkat.adminUrl=https://a:1,https://b:2
zookeeper.client.secure=true`;

/** Writes files into a new home directory. */
function homeWith(t: TestContext, files: Record<string, string>): string {
  const home = mkdtempSync(join(tmpdir(), 'meerkat-connection-'));
  t.after(() => rmSync(home, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
  return home;
}

const usualFile = '.config/meerkat/client.properties';

test('options and their file come before variables, and those before a default file', (t) => {
  const HOME = homeWith(t, { [usualFile]: secure, named: 'meerkat.server=named:1' });
  const clientConfiguration = join(HOME, 'named');
  const serverOf = (options: object, variables: Environment) =>
    new Target(options, { environment: { HOME, ...variables } }).server;
  const variables = { MEERKAT_SERVER: 'variable:1' };
  assert.equal(serverOf({ server: 'option:1', clientConfiguration }, variables), 'option:1');
  assert.equal(serverOf({ clientConfiguration }, variables), 'named:1');
  assert.equal(serverOf({}, variables), 'variable:1');
  assert.equal(serverOf({}, { MEERKAT_CLIENT_CONFIGURATION: clientConfiguration }), 'named:1');
  assert.equal(serverOf({}, {}), 'a:2281,b:2281');
  assert.equal(serverOf({}, { MEERKAT_CLIENT_CONFIGURATION: '' }), undefined);
});

test("a member's default is the file beside its zoo.cfg, if that names servers", (t) => {
  const HOME = homeWith(t, {
    [usualFile]: secure,
    'new/client.properties': secure,
    'kafka/client.properties': 'security.protocol=SSL',
  });
  const fileOf = (name: string) => findClientFile({ HOME }, join(HOME, name, 'zoo.cfg'));
  assert.equal(fileOf('new'), join(HOME, 'new/client.properties'));
  assert.equal(fileOf('kafka'), undefined);
});

test("Java's flags for TLS are not replaced by a default file", (t) => {
  const environment = { HOME: homeWith(t, { [usualFile]: secure }) };
  const javaFlags = ['-Dzookeeper.client.secure=false'];
  assert.equal(new Target({}, { environment, javaFlags }).tls, undefined);
});

test('a relative path keeps its meaning where it worked, and is otherwise beside the file', (t) => {
  const key = 'zookeeper.ssl.keyStore.location';
  // The working directory of a test has a package.json.
  const home = homeWith(t, {
    'package.json': '',
    'key.pem': '',
    worked: `${key}=package.json`,
    failed: `${key}=key.pem`,
    current: `${key}=package.json\n${secure}`,
  });
  const pathIn = (file: string) => readClientFile(join(home, file)).get(key);
  assert.equal(pathIn('worked'), 'package.json');
  assert.equal(pathIn('failed'), join(home, 'key.pem'));
  assert.equal(pathIn('current'), join(home, 'package.json'));
});

test('a client prefers ssl.client.keyStore, and leaves ssl.server.trustStore to servers', () => {
  const tlsOf = (...lines: string[]) => {
    const common = ['keyStore.location=both', 'keyStore.password=a', 'trustStore.location=ca'];
    const javaFlags = [...common, ...lines].map((line) => `-Dzookeeper.ssl.${line}`);
    const environment = { JVMFLAGS: '-Dzookeeper.client.secure=true' };
    return new Target({}, { environment, javaFlags }).tls;
  };
  const own = 'client.keyStore.location=own';
  assert.deepEqual(tlsOf(own)?.keyStore, { store: 'own' });
  assert.equal(tlsOf(own, 'client.keyStore.password=b')?.keyStore?.passphrase, 'b');
  assert.deepEqual(tlsOf('client.keyStore.location=')?.keyStore, {
    store: 'both',
    passphrase: 'a',
  });
  assert.deepEqual(tlsOf('server.trustStore.location=clients')?.trustStore, { store: 'ca' });
});

test('admin servers follow the named members, with HTTPS if the identity has TLS', (t) => {
  const environment = { HOME: homeWith(t, { [usualFile]: secure }) };
  const urlsOf = (options: object) => new Target(options, { environment }).adminUrls();
  assert.deepEqual(urlsOf({}), ['https://a:1', 'https://b:2']);
  assert.deepEqual(urlsOf({ server: 'b:2281,c:2281/app' }), ['https://b:2', 'https://c:8080']);
  assert.deepEqual(urlsOf({ url: 'c,http://d:3' }), ['https://c:8080', 'http://d:3']);
  assert.throws(() => urlsOf({ url: 'ftp://c' }), /the admin server is "ftp:..c"/);
});

test('the question whether this member can stop never goes to another one of a list', (t) => {
  const urlsOf = (environment: Environment) => new Target({}, { environment }).adminUrls(true);
  const own = homeWith(t, { [usualFile]: secure.replace('//b', '//127.0.0.1') });
  assert.deepEqual(urlsOf({ HOME: own }), ['https://127.0.0.1:2', 'http://127.0.0.1:2']);
  assert.deepEqual(urlsOf({ MEERKAT_SERVER: 'a:2181' }), ['http://127.0.0.1:8080']);
  assert.deepEqual(urlsOf({ MEERKAT_SERVER: 'a:2181,b:2181' }), ['http://127.0.0.1:8080']);
  assert.deepEqual(urlsOf({ MEERKAT_ADMIN_URL: 'a' }), ['http://a:8080']);
});

test('TLS is not lost to capitals, a byte order mark or other line ends', (t) => {
  for (const end of ['\r', '\r\n']) {
    const text = `\ufeff${secure.replace('true', 'True').replaceAll('\n', end)}`;
    const { server, tls } = new Target(
      {},
      { environment: { HOME: homeWith(t, { [usualFile]: text }) } },
    );
    assert.deepEqual([server, tls?.hostnameVerification], ['a:2281,b:2281', true]);
  }
});

test('a misspelt key for addresses is refused with the nearest key', (t) => {
  const clientConfiguration = join(homeWith(t, {}), 'named');
  const open = (text: string) => {
    writeFileSync(clientConfiguration, text);
    return new Target({ clientConfiguration }, { environment: {} });
  };
  for (const name of [
    'meerkat.servers',
    'Meerkat.Server',
    'MEERKAT_SERVER',
    'merekat.server',
    'merkat.hosts',
    'meerkat.connectString',
    'meerkat server',
    '-Dmeerkat.server',
    '"meerkat.server"',
    '\u200bmeerkat.server',
    'meerkat.s\u0435rver',
    'meerkat\uff0eserver',
    'server',
    'servers',
    'zookeeper.server',
  ]) {
    const message = /^[ -~]+ in .*nearest key: meerkat\.server\)/;
    assert.throws(() => open(`${name}=a:1`).server, { exitCode: 2, message }, name);
  }
  assert.throws(() => open('meerkat.server\uff1da:1'), /server\\u\{ff1d\}a in /);
  assert.throws(() => open('meerkat.server=a:1\nmeerkat.adminURL=a'), /key: meerkat\.adminUrl/);
  assert.equal(open('meerkat.server=a:1\nserver=b').server, 'a:1');
  assert.equal(open('bootstrap.servers=b').server, undefined);
});

test('a default file with a misspelt key is refused instead of passed over', (t) => {
  const environment = { HOME: homeWith(t, { [usualFile]: 'meerkat.servers=a:1' }) };
  assert.throws(() => new Target({}, { environment }), /meerkat\.servers in /);
});

test('an address that is empty, or has quotes or a comment, leads to no other server', (t) => {
  for (const value of ['\na:1', '"a:1"', 'a:1/app # staging']) {
    const environment = { HOME: homeWith(t, { [usualFile]: `meerkat.server=${value}` }) };
    const refusal = {
      exitCode: 2,
      message: /meerkat.server (is empty|has quotes or a comment) in /,
    };
    assert.throws(() => new Target({}, { environment }).server, refusal);
    assert.throws(() => new Target({}, { environment }).adminUrls(), refusal);
    assert.equal(new Target({ server: 'b:1' }, { environment }).server, 'b:1');
  }
});

test('a default file in a broken encoding is not passed over', (t) => {
  const HOME = homeWith(t, { [usualFile]: '# staging\nm\0e\0e\0r\0' });
  assert.throws(
    () => new Target({}, { environment: { HOME } }),
    /client.properties: line 2 .* UTF-16/,
  );
});

test('a misspelt variable, an empty option and a flag of Java lead to no other server', (t) => {
  const HOME = homeWith(t, { [usualFile]: secure });
  const serverOf = (variables: Environment, options = {}, javaFlags: string[] = []) =>
    new Target(options, { environment: { HOME, ...variables }, javaFlags }).server;
  for (const name of [
    'MEERKAT_SERVERS',
    'meerkat_server',
    'MERKAT_SERVER',
    'MEERKAT_CLIENT_CONFIG',
  ]) {
    assert.throws(
      () => serverOf({ [name]: 'c:1' }),
      new RegExp(`${name}" is unknown; use MEERKAT_`),
    );
    assert.equal(serverOf({ [name]: 'c:1', MEERKAT_SERVER: 'd:1' }), 'd:1');
  }
  const others = { MEERKAT_SERVER_ID: '1', MEERKAT_SERVICE_HOST: 'c', MEERKAT_STORE: '/backup' };
  assert.equal(serverOf(others), 'a:2281,b:2281');
  assert.throws(() => serverOf({}, { server: '' }), /--server is empty/);
  assert.throws(() => serverOf({}, {}, ['-Dmeerkat.server=c:1']), /no effect; use --server/);
});

test('true and false may have capitals, and any other value gets a warning', (t) => {
  const write = t.mock.method(process.stderr, 'write', () => true);
  const tlsOf = (...javaFlags: string[]) => new Target({}, { environment: {}, javaFlags }).tls;
  const flags = ['-Dzookeeper.ssl.hostnameVerification=False', '-Dzookeeper.ssl.crl=FALSE'];
  assert.equal(tlsOf('-Dzookeeper.client.secure=TRUE', ...flags)?.hostnameVerification, false);
  assert.equal(write.mock.callCount(), 0);
  assert.equal(tlsOf('-Dzookeeper.client.secure="true"'), undefined);
  assert.match(
    String(write.mock.calls[0]?.arguments[0]),
    /client.secure is neither true nor false/,
  );
});

test("another program's key for addresses does not lead to this machine", (t) => {
  const clientConfiguration = join(homeWith(t, {}), 'named');
  const open = (text: string, options = {}, environment: Environment = {}) => {
    writeFileSync(clientConfiguration, text);
    return new Target({ clientConfiguration, ...options }, { environment });
  };
  for (const key of ['zookeeper.connect', 'hbase.zookeeper.quorum', 'zkHost', 'connectString']) {
    const refusal = { exitCode: 2, message: /has no effect; add meerkat.server, or use --server/ };
    assert.throws(() => open(`${key}=a:1`).server, refusal, key);
    assert.throws(() => open(`${key}=localhost:2181/kafka`).adminUrls(), refusal, key);
    assert.equal(open(`${key}=a:1`, { server: 'b:1' }).server, 'b:1');
    assert.equal(open(`${key}=a:1`, {}, { MEERKAT_SERVER: 'b:1' }).server, 'b:1');
    assert.equal(open(`${key}=localhost:2181`).server, undefined);
  }
  assert.equal(open('server=a:1', { server: 'b:1' }).server, 'b:1');
  assert.equal(open('zookeeper.client.secure=true').server, undefined);
});

test('a file without keys gets a warning unless something else names a server', (t) => {
  const write = t.mock.method(process.stderr, 'write', () => true);
  const clientConfiguration = join(homeWith(t, { empty: '# staging' }), 'empty');
  const serverOf = (environment: Environment) =>
    new Target({ clientConfiguration }, { environment }).server;
  assert.deepEqual([serverOf({ MEERKAT_SERVER: 'a:1' }), write.mock.callCount()], ['a:1', 0]);
  assert.equal(serverOf({}), undefined);
  assert.match(String(write.mock.calls[0]?.arguments[0]), /empty has no keys/);
});

test("Kafka's keys for TLS count unless ZooKeeper's are set", (t) => {
  const ofKafka = `zookeeper.ssl.client.enable=true
zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
zookeeper.ssl.truststore.location=ca.jks
zookeeper.ssl.truststore.password=a
zookeeper.ssl.enabled.protocols=TLSv1.3
zookeeper.ssl.crl.enable=false`;
  const home = homeWith(t, { 'ca.jks': '' });
  const clientConfiguration = join(home, 'named');
  const tlsOf = (line: string) => {
    writeFileSync(clientConfiguration, `${ofKafka}\n${line}`);
    return new Target({ clientConfiguration }, { environment: {} }).tls;
  };
  assert.deepEqual(tlsOf(''), {
    hostnameVerification: true,
    minVersion: 'TLSv1.3',
    trustStore: { store: join(home, 'ca.jks'), passphrase: 'a' },
  });
  assert.equal(tlsOf('zookeeper.ssl.trustStore.location=own')?.trustStore?.store, 'own');
  assert.equal(tlsOf('zookeeper.client.secure=false'), undefined);
  assert.throws(() => tlsOf('zookeeper.ssl.ocsp.enable=true'), /does not support it/);
});

test('a pasted character in the JAAS file of a command gets one warning', (t) => {
  const write = t.mock.method(process.stderr, 'write', () => true);
  const jaas = 'Client { a.DigestLoginModule required username="bob" password=\u201cs\u201d; };';
  const javaFlags = [`-Djava.security.auth.login.config=${join(homeWith(t, { jaas }), 'jaas')}`];
  const connection = new Target({}, { environment: {}, javaFlags });
  connection.clientOptions();
  connection.clientOptions();
  const texts = write.mock.calls.map((call) => String(call.arguments[0]));
  assert.equal(texts.filter((text) => /misread: line 1 has .* outside ASCII/.test(text)).length, 1);
});

test('jute.maxbuffer raises the limits of the client, from a file or a flag', (t) => {
  const clientConfiguration = join(homeWith(t, { named: 'jute.maxbuffer=0x400000' }), 'named');
  const optionsOf = (value: string, options = {}) =>
    new Target(options, {
      environment: { MEERKAT_CLIENT_CONFIGURATION: '' },
      javaFlags: [`-Djute.maxbuffer=${value}`],
    }).clientOptions();
  assert.deepEqual(optionsOf('1', { clientConfiguration }), { requestBytesMax: 4_194_304 });
  assert.deepEqual(optionsOf('100000000'), { requestBytesMax: 1e8, replyBytesMax: 1e8 });
  assert.deepEqual(optionsOf('1000'), {});
  const write = t.mock.method(process.stderr, 'write', () => true);
  assert.deepEqual(optionsOf('4M'), {});
  assert.match(String(write.mock.calls[0]?.arguments[0]), /jute.maxbuffer has no effect/);
});
