import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { digestId } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { fourLetterWord, pollTimeoutMs } from '../../support/four-letter-words.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { expired, TestAuthority } from '../../support/security/pki.ts';
import { ServerProcess, withServer } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire.ts';
import { WireClient } from '../../support/wire-client.ts';

const enabled = { 'audit.enable': 'true', extendedTypesEnabled: 'true' };
const json = { ...enabled, 'audit.format': 'json' };

function auditText({ dataDirectory }: { dataDirectory: string }): string {
  return readFileSync(join(dataDirectory, 'audit/zookeeper_audit.log'), 'utf8');
}

/** Runs a Meerkat server from start to stop, and returns its audit log. */
function audited(
  config: Record<string, string | number>,
  use: (server: ServerProcess) => Promise<unknown>,
): Promise<string> {
  return withServer({ target: 'meerkat', config }, async (server) => {
    await use(server);
    await server.stop();
    return auditText(server);
  });
}

/** The events of a log without what differs between runs: time, session, the server's account. */
function comparable(log: string): string[] {
  return (log.match(/(session|user)=.*\toperation=.*/g) ?? []).map((line) =>
    line.replace(/^session=0x\w+/, 'session=S').replace(/user=[^\t]+\top/, 'user=U\top'),
  );
}

function jsonEvents(log: string): Record<string, unknown>[] {
  return log
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { format, ...event } = JSON.parse(line) as Record<string, unknown>;
      assert.equal(format, 1);
      return event;
    });
}

/** The requests of the recording in testdata. */
async function recordedRequests(port: number): Promise<void> {
  const client = await WireClient.open(port, ['ann:a', 'ben:b']);
  await client.pipeline([
    op.create('/a'),
    op.create('/a'),
    op.ephemeral('/a/e'),
    op.sequential('/a/s-'),
    op.setData('/a', 'x'),
    op.getData('/a'),
    op.setData('/none', 'x'),
    op.setAcl('/a', op.acl('digest', digestId('ann:a'))),
    op.create('/tab=result'),
    op.multi([op.create('/m'), op.check('/m'), op.setData('/m', 'x'), op.remove('/m')]),
    op.multi([op.create('/m'), op.remove('/none')]),
    op.remove('/none'),
    op.remove('/a/s-0000000001'),
  ]);
  await client.close();
}

function recordedEvents(): string[] {
  const file = join(repositoryRoot, 'tests/soak/security/testdata/audit-java-3.8.0.txt');
  // Java writes the hash of the password.
  return comparable(readFileSync(file, 'utf8').replace(/ann:\w+=/, 'ann:x'));
}

test('the audit log has the lines that Java has written for the same requests', async () => {
  const log = await audited(enabled, ({ port }) => recordedRequests(port));
  assert.deepEqual(comparable(log), recordedEvents());
  assert.match(log, /^(\d{4}-\d\d-\d\d [\d:]{8},\d{3} INFO audit.Slf4jAuditLogger: .*\n){17}$/);
});

peerTest(
  'containers, refused writes and superusers have the same lines as in Java',
  ['java', 'zookeeper.jar'],
  async () => {
    const config = { ...enabled, 'DigestAuthenticationProvider.superDigest': digestId('super:s') };
    async function run({ port }: ServerProcess): Promise<void> {
      const client = await WireClient.open(port);
      await client.pipeline([
        op.create('/c', { type: OpCode.createContainer, flags: CreateFlag.container }),
        op.create2('/c/größe-', { flags: CreateFlag.ephemeralSequential }),
        op.sequential('/none/s-'),
        op.setAcl('/c', op.acl('world', 'anyone')),
        op.setAcl('/zookeeper/config', op.acl('ip', '10.0.0.0/8', 3)),
        op.setData('/zookeeper/config', ''),
        op.reconfig({ joining: null, leaving: '1', newMembers: null, fromConfig: -1 }),
        op.multi([]),
      ]);
      await client.close();
      await (await WireClient.open(port, ['super:s'])).succeed(op.create('/last'));
    }
    const java = await withServer({ target: 'java', config }, async (server) => {
      await run(server);
      await until('Java has logged the last write', () => /znode=\/last.*\n/.test(server.log));
      return server.log;
    });
    const writes = (log: string) =>
      comparable(log.replace('127.0.0.1,super', 'super,127.0.0.1')).filter((line) =>
        line.startsWith('session'),
      );
    assert.deepEqual(writes(await audited(config, run)), writes(java));
  },
);

test('the member that serves the client records its writes', async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat'], config: enabled });
  await ensemble.start(2);
  await recordedRequests(ensemble.member(1).port);
  for (const member of ensemble.members) await member.stop();
  assert.deepEqual(comparable(auditText(ensemble.member(1))), recordedEvents());
  const ofServers = recordedEvents().filter((line) => line.includes('user=U'));
  assert.deepEqual(comparable(auditText(ensemble.member(2))), ofServers);
});

test('a name or path with line ends, tabs and commas gives one line', async () => {
  const name = 'eve\n\tresult=success,"root"\\\u2028\u001b';
  const run = async ({ port }: ServerProcess) =>
    (await WireClient.open(port, [`${name}:x`])).call(op.remove('/a\r\nb'));
  const lines = (await audited(enabled, run)).trimEnd().split('\n');
  assert.equal(lines.length, 3);
  assert.deepEqual(lines[1]?.split('\t').slice(1), [
    String.raw`user=eve\n\tresult=success\,"root"\\\u2028\u001b,127.0.0.1`,
    'ip=127.0.0.1',
    'operation=delete',
    String.raw`znode=/a\r\nb`,
    'result=failure',
  ]);
  const [, event] = jsonEvents(await audited({ ...json, 'audit.events': 'writes' }, run));
  assert.deepEqual([event?.user, event?.znode], [['ip:127.0.0.1', `digest:${name}`], '/a\r\nb']);
});

test('JSON has zxids, versions, errors and the ACLs of creates, but no secrets', async () => {
  const log = await audited({ ...json, 'audit.events': 'writes' }, async ({ port }) => {
    const client = await WireClient.open(port, ['ann:password']);
    const acl = [...op.acl('auth', 'ann:password'), ...op.acl('digest', digestId('ben:b'), 1)];
    const ttl = {
      type: OpCode.createTTL,
      flags: CreateFlag.persistentSequentialWithTtl,
      ttlMs: 1e6,
    };
    await client.pipeline([
      op.multi([
        op.create2('/a', { acl }),
        op.create('/a/t', ttl),
        op.setData('/a', ''),
        op.setData('/a', ''),
      ]),
      op.multi([op.setData('/a', ''), op.check('/a', 9), op.remove('/a')]),
      op.setAcl('/a', acl),
      [OpCode.delete, (writer) => writer.writeInt(99)],
    ]);
  });
  const events = jsonEvents(log)
    .slice(1, -1)
    .map((event) => Object.values(event).slice(4).join(' '));
  assert.deepEqual(events.sort(), [
    'check /a failure BADVERSION 0x3',
    'create /a persistent auth::cdrwa,digest:ben:x:r success 0x2',
    'create /a/t0000000000 persistent_sequential_with_ttl world:anyone:cdrwa success 0x2',
    'delete failure MARSHALLINGERROR',
    'multiOperation failure BADVERSION 0x3',
    'setAcl /a auth::cdrwa,digest:ben:x:r success 0x4 1',
    'setData /a success 0x2 1',
    'setData /a success 0x2 2',
  ]);
});

peerTest('JSON has sign-ins, refusals, admin actions and reloads', ['openssl'], async () => {
  const authority = new TestAuthority();
  const own = authority.issue('server');
  const secureClientPort = await freePort();
  const config = {
    ...json,
    ...own.settings('ssl.'),
    secureClientPort,
    'security.reloadIntervalMs': 100,
  };
  const log = await audited(config, async (server) => {
    await WireClient.open(secureClientPort, ['ann:a'], authority.issue('alice').tls);
    await assert.rejects(
      WireClient.open(secureClientPort, [], authority.issue('old', expired).tls),
    );
    await (await WireClient.open(server.port)).call(op.auth('x509', ''));
    await (await WireClient.open(server.port)).call(op.auth('ann:password', 'digest'));
    await fourLetterWord(server.port, 'GET ');
    await fourLetterWord(server.port, 'srst');
    renameSync(authority.issue('renewed').keyStore(), own.keyStore());
    await until('it reloads', () => /"reload".*"success"/.test(auditText(server)));
    writeFileSync(own.keyStore(), 'damaged');
    await until('it fails to reload', () => /"reload".*"failure"/.test(auditText(server)));
  });
  assert.match(log, /"signIn","scheme":"x509","id":"CN=alice","result":"success"/);
  assert.match(log, /"session":"0x.*"signIn","scheme":"digest","id":"ann","result":"success"/);
  assert.match(log, /"connect","reason":".*expired.*","subject":"CN=old","result":"failure"/);
  assert.match(log, /"signIn","scheme":"x509","reason":".*no certificate","result":"failure"/);
  assert.match(log, /"signIn","reason":"the scheme is unknown/);
  assert.match(log, /"ip":"127.0.0.1","operation":"connect","reason":"frame-length/);
  assert.match(log, /"fourLetterWord","word":"srst","result":"success"/);
  assert.doesNotMatch(log, /ann:password/);
});

peerTest(
  'JSON has servers that were refused on the ports between members',
  ['openssl'],
  async (t) => {
    const authority = new TestAuthority();
    const config = {
      ...json,
      sslQuorum: 'true',
      ...authority.issue('member').settings('ssl.quorum.'),
    };
    const member = (await Ensemble.of(t, { voters: ['meerkat', 'meerkat'], config })).member(1);
    member.start();
    await member.untilUp();
    const port = Number(member.memberAddress.split(':')[2]);
    await member.until('records a plain connection', async () => {
      await fourLetterWord(port, 'ruok', pollTimeoutMs).catch(() => '');
      return /"connect","reason":".*to the election port/.test(auditText(member));
    });
    const other = await RawConnection.open(
      port,
      authority.issue('other', { hosts: ['other.example'] }).tls,
    );
    // The oldest form of a hello: only the server id.
    other.sendBytes(Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 2));
    await member.until('records a false claim', async () =>
      /"connect","reason":"refused \w+ 2: /.test(auditText(member)),
    );
  },
);

test('a server whose audit log cannot be opened does not start', async () => {
  await assert.rejects(
    ServerProcess.start({ target: 'meerkat', config: { ...enabled, 'audit.file': 'data' } }),
    /Cannot open the audit log .*data: .*EISDIR.*set audit.file/,
  );
  await assert.rejects(
    ServerProcess.start({ target: 'meerkat', config: { ...enabled, 'audit.impl.class': 'Own' } }),
    /audit.impl.class is "Own", expected/,
  );
});

test('a server with a full audit disk serves, counts the loss, and can be stopped', {
  skip: !existsSync('/dev/full'),
}, async () => {
  const config = { ...enabled, 'audit.file': '/dev/full' };
  await withServer({ target: 'meerkat', config }, async (server) => {
    const client = await WireClient.open(server.port);
    const long = op.remove(`/${'x'.repeat(900_000)}`);
    for (let i = 0; i < 12; i++) assert.equal((await client.call(long)).err, ErrorCode.noNode);
    assert.match(
      await fourLetterWord(server.port, 'mntr'),
      /^zk_meerkat_audit_dropped_events\t2$/m,
    );
    await until('the error is logged', () =>
      /ENOSPC.*audit log cannot be written/.test(server.log),
    );
    await server.stop();
    assert.match(server.log, /--- ended: 0/);
  });
});

test('with audit.overflow=pause, clients wait for a blocked log and no write is missing', {
  skip: process.platform === 'win32',
}, async () => {
  const pipe = join(temporaryDirectory('audit'), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const config = { ...enabled, 'audit.file': pipe, 'audit.overflow': 'pause' };
  await withServer({ target: 'meerkat', config }, async (server) => {
    const client = await WireClient.open(server.port);
    const long = op.remove(`/${'x'.repeat(900_000)}`);
    for (let i = 0; i < 10; i++) await client.call(long);
    const waiting = client.pipeline([long, long]);
    await assert.rejects(WireClient.open(server.port));
    let log = '';
    const reader = createReadStream(pipe).on('data', (chunk) => {
      log += chunk.toString();
    });
    await waiting;
    await Promise.all([once(reader, 'end'), server.stop()]);
    assert.equal(log.match(/operation=delete\tznode=\/x{900000}\tresult=failure\n/g)?.length, 12);
  });
});
