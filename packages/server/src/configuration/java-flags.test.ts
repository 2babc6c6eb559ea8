import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { readZooCfg } from '../testing/configuration-files.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { propertiesOfImage } from './java-flags.ts';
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

const required = '-Dzookeeper.sessionRequireClientSASLAuth=true';
const ofKafka = ['HEAP', 'JVM_PERFORMANCE', 'GC_LOG', 'JMX', 'LOG4J'].map((n) => `KAFKA_${n}_OPTS`);
/** In the order of Java's command line, between the variables that the JVM reads. */
const ofImage = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', ...ofKafka].concat(
  ['KAFKA_OPTS', 'EXTRA_ARGS'],
  ['SERVER_JVMFLAGS', 'JVMFLAGS', '_JAVA_OPTIONS'],
);

function flagFile(t: TestContext, text: string): string {
  const path = join(temporaryDirectory(t), 'flags');
  writeFileSync(path, text);
  return path;
}

test('a flag that requires a sign-in or TLS is refused in every variable for flags', (t) => {
  for (const name of [...ofImage, 'JAVA_OPTS', 'HBASE_OPTS', 'KAFKA_SASL_OPTS']) {
    for (const flag of [required, '-Dzookeeper.admin.forceHttps=true'])
      assert.throws(() => warnings(t, { [name]: `-Xmx1g ${flag}` }), new RegExp(`in ${name} have`));
    assert.equal(warnings(t, { [name]: required }, 'sessionRequireClientSASLAuth=false'), '');
  }
});

test('such a flag is also found within quotes, and in the files that flags name', (t) => {
  const options = `-XX:VMOptionsFile=${flagFile(t, required)}`;
  const continued = flagFile(t, '-Xmx1g # heap\n"-Dzookeeper.enforce.\\\n  auth.enabled=true"');
  const files = [options, `@${flagFile(t, options)}`, `@${continued}`];
  for (const flags of [`"${required}"`, required.replace('true', "'true'"), ...files]) {
    assert.throws(() => warnings(t, { JDK_JAVA_OPTIONS: flags }), /required authentication/, flags);
  }
  assert.throws(() => warnings(t, {}, '', `JVMFLAGS="@${continued}"`), /required authentication/);
});

test('the flags of other programs, comments and missing files cause no message', (t) => {
  const environment = {
    HADOOP_OPTS: '-Djute.maxbuffer=4000000',
    CLIENT_JVMFLAGS: required,
    SUDO_COMMAND: required,
    JVMFLAGS: `@${flagFile(t, `# ${required}`)} @/missing`,
  };
  assert.equal(warnings(t, environment), '');
});

test("the image applies the flags of all variables, in Java's order", (t) => {
  const inImage = { MEERKAT_APPLY_JAVA_FLAGS: 'true' };
  const environment: NodeJS.ProcessEnv = { ...inImage };
  for (const name of ofImage) {
    environment[name] = `-Dother=a -Dzookeeper.superUser=first -Dzookeeper.superUser="${name} b"`;
    assert.deepEqual(propertiesOfImage(environment), { 'zookeeper.superUser': `${name} b` });
  }
  assert.deepEqual(propertiesOfImage({ JVMFLAGS: required }), {});
  const JVMFLAGS = `${required.replace('true', 'false')} @${flagFile(t, required)}`;
  assert.deepEqual(Object.values(propertiesOfImage({ ...inImage, JVMFLAGS })), ['true']);
  assert.throws(() => propertiesOfImage({ ...inImage, JVMFLAGS: '@/missing' }), /remove its name/);
});
