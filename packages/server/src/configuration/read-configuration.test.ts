import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { readZooCfg as read } from '../testing/configuration-files.ts';
import { findKey, keyGroups } from './key-table.ts';
import { readConfigurationArguments, readConfigurationFile } from './read-configuration.ts';
import { emptyDraft } from './settings/draft.ts';

const required = 'dataDir=/var/lib/zookeeper\nclientPort=2181\n';

function errorOf(t: TestContext, text: string): string {
  try {
    read(t, text);
  } catch (error) {
    assert.equal((error as Error).name, 'ConfigurationError');
    return (error as Error).message.replace(/^.*zoo\.cfg/, 'zoo.cfg');
  }
  return assert.fail('the configuration was accepted');
}

test('dataDir and clientPort are enough, with the defaults of ZooKeeper for all other keys', (t) => {
  const { config, notices } = read(t, required);
  assert.deepEqual(config.listener, {
    host: null,
    port: 2181,
    secure: null,
    portUnification: false,
    tlsHandshakesMax: 8,
    ioThreads: 'auto',
    dropsTlsWhenNotServing: false,
    backlog: -1,
    maxClientCnxns: 60,
    maxCnxns: 0,
    handshakeTimeoutMs: 10_000,
    tcpKeepAlive: false,
  });
  assert.deepEqual(config.replica, {
    ...defaultReplicaConfig,
    dataDir: '/var/lib/zookeeper',
    dataLogDir: '/var/lib/zookeeper',
  });
  assert.deepEqual(notices, []);
});

test('the defaults in the table of keys are those of the configuration', () => {
  for (const key of keyGroups.flatMap((group) => group.keys)) {
    if (key.default === null) continue;
    const draft = emptyDraft();
    key.apply(draft, key.default, (warning) => assert.fail(`${key.name} ${warning}`));
    assert.deepEqual(draft, emptyDraft(), key.name);
  }
});

test('every key occurs in the table only once', () => {
  const names = keyGroups.flatMap((group) => group.keys).map((key) => key.name);
  assert.deepEqual([...new Set(names)], names);
});

test('settings are converted to their units', (t) => {
  const { replica, listener, words } = read(
    t,
    `${required}tickTime = 2000
maxSessionTimeout:30000
dataLogDir=/fast/log
snapCount=1
zookeeper.preAllocSize=1024
forceSync=no
fsync.warningthresholdms=20
snapshot.compression.method=gz
autopurge.snapRetainCount=1
autopurge.purgeInterval=24
skipACL=yes
zookeeper.extendedTypesEnabled=TRUE
jute.maxbuffer=0x400000
zookeeper.znode.container.checkIntervalMs=5
connection_throttle_drop_increase=0.5
maxClientCnxns=0
clientPortAddress=127.0.0.1
4lw.commands.whitelist=stat, ruok`,
  ).config;
  assert.equal(replica.tickTimeMs, 2000);
  assert.equal(replica.minSessionTimeoutMs, 4000);
  assert.equal(replica.maxSessionTimeoutMs, 30_000);
  assert.equal(replica.dataLogDir, '/fast/log');
  assert.equal(replica.txnLog.snapCount, 2);
  assert.equal(replica.txnLog.preAllocSizeKb, 1024);
  assert.equal(replica.txnLog.forceSync, false);
  assert.equal(replica.txnLog.fsyncWarningThresholdMs, 20);
  assert.equal(replica.snapshot.compression, 'gzip');
  assert.equal(replica.snapshot.retainCount, 3);
  assert.equal(replica.snapshot.purgeIntervalMs, 24 * 3_600_000);
  assert.equal(replica.skipAcl, true);
  assert.equal(replica.extendedTypesEnabled, true);
  assert.equal(replica.limits.frameBytesMax, 4 * 1024 * 1024);
  assert.equal(replica.limits.extraBytesMax, 4 * 1024 * 1024);
  assert.equal(replica.container.checkIntervalMs, 5);
  assert.equal(replica.connectionThrottle.dropIncrease, 0.5);
  assert.equal(listener.maxClientCnxns, 0);
  assert.equal(listener.host, '127.0.0.1');
  assert.equal(words.whitelist, 'stat, ruok');
});

test('autopurge.purgeInterval accepts hours or a number with a unit', (t) => {
  const interval = (value: string): number => {
    return read(t, `${required}autopurge.purgeInterval=${value}`).config.replica.snapshot
      .purgeIntervalMs;
  };
  assert.equal(interval('1'), 3_600_000);
  assert.equal(interval('90s'), 90_000);
  assert.equal(interval('5M'), 300_000);
  assert.equal(interval('2d'), 172_800_000);
  assert.equal(interval('7ms'), 7);
  assert.equal(interval('-1'), 0);
});

test('the sum of both buffer limits fits into an int, and the second is at least 1024', (t) => {
  const limits = (text: string): unknown => {
    const { frameBytesMax, extraBytesMax } = read(t, required + text).config.replica.limits;
    return [frameBytesMax, extraBytesMax];
  };
  assert.deepEqual(limits('jute.maxbuffer=2147483647'), [2147483647, 0]);
  assert.deepEqual(limits('jute.maxbuffer=10'), [10, 1024]);
  assert.deepEqual(limits('jute.maxbuffer.extrasize=5000'), [0xfffff, 5000]);
});

test('an error contains the file, the line, the key, the value and the rule', (t) => {
  assert.equal(
    errorOf(t, `# comment\n${required}tickTime=2 s`),
    'zoo.cfg:4: Cannot start: tickTime is "2 s", expected a whole number from 1 to 2147483647',
  );
  assert.match(
    errorOf(t, `${required}reconfigEnabled=yes`),
    /:3: .*is "yes", expected true or false/,
  );
  assert.match(
    errorOf(t, `${required}clientPort=70000`),
    /clientPort is "70000", expected a whole number from 0 to 65535/,
  );
  assert.match(errorOf(t, `${required}peerType=leader`), /one of participant, observer/);
  assert.match(errorOf(t, `${required}dataLogDir=`), /dataLogDir is empty, expected a path/);
  assert.match(errorOf(t, `${required}maxClientCnxns=`), /maxClientCnxns is empty, expected/);
  assert.match(errorOf(t, 'clientPort=2181'), /without dataDir; add a line like/);
  assert.match(errorOf(t, 'dataDir=/data'), /without clientPort; add the line clientPort=2181/);
  assert.match(
    errorOf(t, `${required}minSessionTimeout=99999`),
    /minSessionTimeout is 99999 ms, expected at most max/,
  );
  assert.match(errorOf(t, `${required}a=\\u12`), /^zoo.cfg:3: A \\u escape needs/);
  assert.throws(() => readConfigurationFile('/nowhere/zoo.cfg'), {
    message:
      '/nowhere/zoo.cfg: Cannot read the configuration: no such file or directory (ENOENT); pass the path of a zoo.cfg',
  });
});

test('an invalid value that Java ignores leaves the default with a warning, an empty one without', (t) => {
  const { config, notices } = read(
    t,
    `${required}snapCount=10s
preAllocSize=
digest.enabled=
skipACL=true
forceSync=false
snapshot.compression.method=zip
globalOutstandingLimit=0100
clientPortAddress=
tickTime=x
tickTime=1000`,
  );
  const { replica, listener } = config;
  assert.deepEqual(replica.txnLog, defaultReplicaConfig.txnLog);
  assert.equal(replica.digestEnabled, false);
  assert.equal(replica.skipAcl, false);
  assert.equal(replica.snapshot.compression, 'none');
  assert.equal(replica.limits.outstandingRequestsMax, 64);
  assert.equal(replica.tickTimeMs, 1000);
  assert.equal(listener.host, '127.0.0.1');
  assert.deepEqual(
    notices.map(({ level, message }) => `${level} ${message.replace(/^.*zoo\.cfg/, '')}`),
    [
      'warn :3: snapCount is "10s", expected a whole number from -2147483648 to 2147483647; the default is used',
      'warn :5: digest.enabled is empty, which means false; use true or false',
      'warn :6: skipACL is "true", which means no; use yes or no',
      'warn :7: forceSync is "false", which means yes; use yes or no',
      'warn :8: snapshot.compression.method is "zip", expected one of (empty), gz, snappy; the default is used',
      'warn :9: globalOutstandingLimit is 0100, which is octal for 64; remove the leading 0 for a decimal number',
      'warn :10: clientPortAddress is empty, which means 127.0.0.1; remove the key to listen on all addresses',
      'warn :11: tickTime is set again in line 12; the last value is used',
    ],
  );
});

test('IPv6 addresses may have brackets, and a wildcard address means all addresses', (t) => {
  const host = (value: string): string | null => {
    return read(t, `${required}clientPortAddress=${value}`).config.listener.host;
  };
  assert.equal(host('[::1]'), host('::1'));
  assert.deepEqual(['[::]', '::', '0.0.0.0'].map(host), [null, null, null]);
});

test('security keys that cannot take effect stop the start, unless they disable the feature', (t) => {
  for (const line of ['kerberos.canonicalizeHostNames=true', 'authProvider.sasl=com.example.Own']) {
    assert.match(errorOf(t, required + line), /:3: Cannot start: /, line);
  }
  const harmless = `sslQuorum=false\nportUnification=FALSE\nquorum.auth.enableSasl=false
authProvider.1=org.apache.zookeeper.server.auth.DigestAuthenticationProvider
ssl.keyStore.location=\nenforce.auth.enabled=\nauthProvider.2=\n`;
  assert.deepEqual(read(t, required + harmless).notices, []);
});

test('unknown, unsupported and ignored keys are logged with one line for each kind', (t) => {
  const { notices } = read(
    t,
    `${required}snapcount=1\nnio.numWorkerThreads=4\nmessageTracker.Enabled=false\npathStats.enabled=false\nzookeeper.maxResponseCacheSize=1\nfoo=1`,
  );
  assert.deepEqual(notices, [
    {
      level: 'warn',
      message: 'unknown configuration keys, check their spelling: snapcount, foo',
    },
    {
      level: 'warn',
      message:
        'configuration keys that are not supported yet, see docs/reference/configuration.md: messageTracker.Enabled, pathStats.enabled',
    },
    {
      level: 'info',
      message:
        'ignored configuration keys: nio.numWorkerThreads (`ioThreads` sets the threads for client connections), zookeeper.maxResponseCacheSize (replies are not cached)',
    },
  ]);
});

test('a single server.N line means a standalone server and may contain the client port', (t) => {
  const one = 'server.1=zoo1:2888:3888;127.0.0.1:2182\n';
  const { config } = read(t, `dataDir=$DIR\n${one}`);
  assert.deepEqual([config.listener.host, config.listener.port], ['127.0.0.1', 2182]);
  assert.equal(config.replica.ensemble, null);
  assert.equal(config.replica.serverId, 1);
  assert.equal(read(t, required + one).config.listener.port, 2181);
  assert.equal(read(t, `dataDir=$DIR\n${one}`, { myid: '1\n' }).config.listener.port, 2182);
  assert.throws(() => read(t, `dataDir=$DIR\n${one}`, { myid: '2\n' }), /without clientPort/);
  const dynamic = { 'zoo.cfg.dynamic': 'server.1=zoo1:2888:3888:participant;2183' };
  const viaFile = read(t, 'dataDir=$DIR\ndynamicConfigFile=$DIR/zoo.cfg.dynamic', dynamic);
  assert.equal(viaFile.config.listener.port, 2183);

  assert.match(errorOf(t, `${required}standaloneEnabled=false`), /no server\.N lines/);
  assert.match(
    errorOf(t, `${required}server.1=zoo1`),
    /server\.1 is "zoo1", expected host:2888:3888/,
  );
  assert.match(
    errorOf(t, `${required}server.1=zoo1:1:2;x`),
    /the client address of server\.1 is "x"/,
  );
  assert.match(errorOf(t, `${required}server.1=a:1:2:observer`), /observers without participants/);
  assert.match(
    errorOf(t, `${required}${one}dynamicConfigFile=/x`),
    /members are not allowed here when dynamicConfigFile is set/,
  );
});

test('arguments are port, directory, tick time and maxClientCnxns, which has no limit by default', () => {
  const { config } = readConfigurationArguments(['2182', '/data', '500']);
  assert.equal(config.file, null);
  assert.deepEqual([config.listener.port, config.listener.maxClientCnxns], [2182, 0]);
  assert.deepEqual(
    [config.replica.dataLogDir, config.replica.maxSessionTimeoutMs],
    ['/data', 10_000],
  );
  const four = readConfigurationArguments(['2182', '/data', '500', '7']);
  assert.equal(four.config.listener.maxClientCnxns, 7);
  assert.throws(() => readConfigurationArguments(['x', '/data']), {
    message: 'arguments: Cannot start: clientPort is "x", expected a whole number from 0 to 65535',
  });
  assert.throws(() => readConfigurationArguments(['1', '2', '3', '4', '5']), /with 5 arguments/);
});

test('findKey() accepts a key with or without its prefix, and finds the longest match', () => {
  assert.equal(findKey('zookeeper.snapCount')?.name, 'snapCount');
  assert.equal(findKey('ssl.quorum.crl')?.name, 'ssl.quorum.crl');
  assert.equal(findKey('metricsProvider.exportJvmInfo')?.name, 'metricsProvider.*');
  assert.equal(findKey('ssl.'), null);
  assert.equal(findKey('toString'), null);
});
