import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { readZooCfg } from '../testing/configuration-files.ts';
import { readConfigurationArguments } from './read-configuration.ts';

function warnings(t: TestContext, environment: NodeJS.ProcessEnv, lines = '', script = ''): string {
  const text = `dataDir=data\nclientPort=2181\n${lines}`;
  const { notices } = readZooCfg(t, text, { 'java.env': script }, environment);
  return notices.flatMap(({ level, message }) => (level === 'warn' ? message : [])).join('\n');
}

test('flags for keys that zoo.cfg lacks cause a warning with the keys, but not the values', (t) => {
  const flags = `-Xmx1g -Dzookeeper.log.dir=logs -Dzookeeper.client.secure=true -Dzookeeper.superUser=a
    -Djava.security.auth.login.config=jaas.conf -Dzookeeper.ssl.keyStore.password=hunter2`;
  for (const name of ['JVMFLAGS', 'SERVER_JVMFLAGS', 'KAFKA_OPTS']) {
    assert.equal(
      warnings(t, { [name]: flags }, 'superUser=a'),
      `the -D flags in ${name} have no effect on the server; write these keys as key=value in zoo.cfg: java.security.auth.login.config, zookeeper.ssl.keyStore.password`,
    );
  }
});

test('flags are found in java.env, except for comments and the flags of clients', (t) => {
  const script = `# JVMFLAGS="-Dzookeeper.enforce.auth.enabled=true"
export CLIENT_JVMFLAGS="-Dzookeeper.ssl.keyStore.location=client.jks"
export SERVER_JVMFLAGS="-Djava.security.auth.login.config=$DIR/jaas.conf $SERVER_JVMFLAGS"`;
  assert.match(warnings(t, {}, '', script), /java.env .*cfg: java.security.auth.login.config$/);
});

test('a flag that requires authentication prevents the start until zoo.cfg has its key', (t) => {
  const refusal = /Cannot start without the required authentication/;
  for (const key of ['sessionRequireClientSASLAuth', 'enforce.auth.enabled']) {
    const environment = { KAFKA_OPTS: `-Dzookeeper.${key}=true` };
    assert.throws(() => warnings(t, environment), refusal);
    assert.throws(() => readConfigurationArguments(['2181', 'data'], environment), refusal);
    assert.equal(warnings(t, environment, `${key}=false`), '');
    assert.match(warnings(t, { KAFKA_OPTS: `-Dzookeeper.${key}=false` }), /no effect/);
  }
});

test('a flag with a separate trust store prevents the start if the common one would replace it', (t) => {
  for (const prefix of ['ssl.', 'ssl.quorum.']) {
    const separate = `${prefix}server.trustStore.location=few.pem`;
    const environment = { SERVER_JVMFLAGS: `-Dzookeeper.${separate}` };
    const common = `${prefix}trustStore.location=many.pem`;
    assert.throws(() => warnings(t, environment, common), /Cannot start .*server.trustStore/);
    assert.equal(warnings(t, environment, `${common}\n${separate}`), '');
    assert.match(warnings(t, environment), /no effect/);
  }
});

test('an unknown flag of ZooKeeper that concerns security is reported', (t) => {
  const JVMFLAGS = '-Dzookeeper.ssl.clientauth=need -Dcom.sun.management.jmxremote.ssl=false';
  assert.match(warnings(t, { JVMFLAGS }), /no effect .*: zookeeper.ssl.clientauth$/);
});
