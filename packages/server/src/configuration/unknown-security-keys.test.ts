import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { readZooCfg } from '../testing/configuration-files.ts';
import { readConfigurationArguments } from './read-configuration.ts';

const clientTls = 'secureClientPort=2281\nssl.keyStore.location=zk.pem';
const jaas = 'java.security.auth.login.config=jaas.conf';
const metricsTls = `metricsProvider.className=PrometheusMetricsProvider
metricsProvider.httpsPort=7000`;

/** Returns the warnings that name a line. */
function warningsOf(t: TestContext, ...lines: string[]): string[] {
  const { notices } = readZooCfg(t, ['dataDir=data', 'clientPort=2181', ...lines].join('\n'));
  return notices.flatMap(({ message }) => /zoo\.cfg:\d+: (.*)/.exec(message)?.[1] ?? []);
}

test('an unknown key of a security feature prevents the start only while that is on', (t) => {
  for (const [line, feature] of [
    ['ssl.pinnedKeys=a', clientTls],
    ['zookeeper.ssl.truststore.location=a', 'client.portUnification=true'],
    ['ssl.pinnedKeys=a', 'reconfigEnabled=true\nssl.keyStore.location=zk.pem'],
    ['ssl.pinnedKeys=a', 'admin.openTo=certificates'],
    ['ssl.quorum.pinnedKeys=a', 'sslQuorum=true'],
    ['ssl.quorum.pinnedKeys=a', 'admin.forceHttps=true'],
    ['quorum.auth.realms=a', 'quorum.auth.enableSasl=true'],
    ['sasl.qop=auth-conf', jaas],
    ['kerberos.allowedRealms=a', jaas],
    ['metricsProvider.ssl.clientAuth=need', metricsTls],
  ] as const) {
    const [key = ''] = line.split('=');
    assert.throws(() => warningsOf(t, line, feature), {
      name: 'ConfigurationError',
      message: new RegExp(`zoo.cfg:3: Cannot start: ${key} is unknown`),
    });
    assert.match(warningsOf(t, line).join(), new RegExp(`^${key} is unknown, but harmless`));
  }
});

test('TLS for clients does not make the keys of members matter', (t) => {
  assert.match(warningsOf(t, clientTls, 'ssl.quorum.pinnedKeys=a').join(), /members do not use/);
});

test('a misspelt key that would enable a protection prevents the start, and is corrected', (t) => {
  for (const [line, meant] of [
    ['sslQorum=true', 'sslQuorum'],
    ['secureclientport=2281', 'secureClientPort'],
    ['quorum.auth.enableSASL=true', 'quorum.auth.enableSasl'],
    ['enforce.auth.enable=true', 'enforce.auth.enabled'],
    ['session_require_client_sasl_auth=true', 'sessionRequireClientSASLAuth'],
    ['DigestAuthenticationProvider.enable=false', 'DigestAuthenticationProvider.enabled'],
    ['java.security.auth.login.conf=jaas.conf', 'java.security.auth.login.config'],
    ['admin.forceHTTPS=true', 'admin.forceHttps'],
    ['metricsProvider.httpsport=7000', 'metricsProvider.httpsPort'],
  ] as const) {
    assert.throws(() => warningsOf(t, line), new RegExp(`Cannot start: .*key: ${meant}\\)$`));
  }
});

test('a misspelt key that would add no protection causes a warning', (t) => {
  for (const line of [
    'sslQorum=false',
    'ssh.clientAuth=need',
    'ssl.clientauth=none',
    'ssl.hostnameverification=false',
    'ssl.keystore.location=broker.jks',
    'ssl.truststore.type=PEM',
    'ssl.trustStore.pasword=a',
  ]) {
    assert.match(warningsOf(t, clientTls, line).join(), /would add no protection/, line);
  }
});

test('a security key of another program causes a warning of its own', (t) => {
  for (const line of ['security.protocol=SSL', 'jdk.tls.ephemeralDHKeySize=2048', 'authMech=a'])
    assert.match(warningsOf(t, clientTls, jaas, line).join(), /is no key of ZooKeeper/, line);
});

test('the keys of clients and of common guides start without a warning', (t) => {
  const lines = `sslQuorum=true
quorum.auth.enableSasl=true
quorum.auth.learner.loginContext=QuorumLearner
quorum.auth.server.loginContext=QuorumServer
authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
jaasLoginRenew=3600000
kerberos.shutdownTimeoutMs=1000
zookeeper.client.secure=true
zookeeper.ssl.client.enable=true
zookeeper.ssl.client.keyStore.location=client.pem
zookeeper.ssl.endpoint.identification.algorithm=HTTPS
zookeeper.sasl.client.allowReverseDnsLookup=true
metricsProvider.exportJvmInfo=true
ssl.cipher.suites=`;
  assert.deepEqual(warningsOf(t, clientTls, jaas, metricsTls, lines), []);
});

test('the rule holds for -D options, and no message has a value', (t) => {
  const options = { 'zookeeper.ssl.server.trustStore.locaton': 'hunter2' };
  const start = (more = {}) =>
    readConfigurationArguments(['2181', 'data'], {}, { ...options, ...more });
  assert.match(start().notices[0]?.message ?? '', /^arguments: .*locaton is unknown, but/);
  assert.throws(() => start({ secureClientPort: '2281' }), {
    message:
      'arguments: Cannot start: zookeeper.ssl.server.trustStore.locaton is unknown, and may ask for security that is missing; remove it, or correct it (nearest key: ssl.server.trustStore.location)',
  });
  assert.deepEqual(warningsOf(t, clientTls, 'ssl.secret.in.a.line'), []);
});
