import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderConfigurationPage } from '@meerkat/server';
import { parseProperties } from '@meerkat/shell';
import { Target } from './target.ts';
import { checkUnknownProperties } from './unknown-properties.ts';

const secure = 'zookeeper.client.secure=true';
const jaas = 'java.security.auth.login.config=jaas.conf';

function check(...lines: string[]): string[] {
  return checkUnknownProperties(parseProperties(lines.join('\n')));
}

function tlsOf(...lines: string[]) {
  const javaFlags = [secure, ...lines].map((line) => `-D${line}`);
  return new Target({}, { environment: {}, javaFlags }).tls;
}

test('an unknown property of TLS or SASL is refused only while that is in use', () => {
  for (const [line, feature] of [
    ['zookeeper.ssl.trustStore.locaton=ca.pem', secure],
    ['zookeeper.ssl.crl.enabled=true', secure],
    ['zookeeper.sasl.client.qop=auth-conf', jaas],
  ] as const) {
    assert.throws(() => check(line, feature), /Cannot connect: zookeeper\.\S+ is unknown/);
    assert.match(check(line).join(), /is unknown, but harmless/);
  }
  assert.throws(() => tlsOf('zookeeper.ssl.pinnedKeys=a'), { exitCode: 2 });
});

test('a property that was meant to enable TLS or SASL is never passed over', () => {
  assert.throws(() => check('zookeeper.client.secur=true'), /key: zookeeper.client.secure\)/);
  assert.throws(() => check('java.security.auth.login.conf=a'), /Cannot connect/);
  assert.match(check('client.secure=true').join(), /needs zookeeper.client.secure$/);
  assert.throws(
    () => check('zookeeper.ssl.client.enabled=true'),
    /key: zookeeper.ssl.client.enable\)/,
  );
});

test('the keys of servers and of Kafka pass without a warning', () => {
  const ofServers = [...renderConfigurationPage().matchAll(/(?:^\| |[:,] )`([\w.-]+)`/gm)].map(
    ([, key]) => `zookeeper.${key}=a`,
  );
  assert.ok(ofServers.includes('zookeeper.ssl.server.trustStore.location=a'));
  const ofKafka = ['security.protocol=SSL', 'ssl.truststore.location=a', 'sasl.mechanism=PLAIN'];
  const keys = ofServers.filter((line) => !line.startsWith('zookeeper.zookeeper.'));
  assert.deepEqual(check(...keys, ...ofKafka, secure, jaas), []);
});

test('a check that Java takes from the JVM is refused, unless a key overrides it', () => {
  for (const [ofJvm, own] of [
    ['javax.net.ssl.trustStore=ca.jks', 'zookeeper.ssl.trustStore.location=ca.jks'],
    ['com.sun.net.ssl.checkRevocation=true', 'zookeeper.ssl.crl=false'],
  ] as const) {
    assert.throws(() => tlsOf(ofJvm), /which only a JVM reads/);
    assert.ok(tlsOf(ofJvm, own));
  }
});

test('a security key before a full-width separator is refused without its value', () => {
  for (const key of ['zookeeper.client.secure', 'zookeeper.ssl.keyStore.password']) {
    const message = `Cannot connect: ${key} is followed by a character outside ASCII; type its line again`;
    for (const value of ['true', 'hunter two'])
      assert.throws(() => check(`${key}\uff1d${value}`), { message });
  }
});
