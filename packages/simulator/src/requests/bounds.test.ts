import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, JuteWriter, OpCode, writeRequestHeader } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  auth,
  create,
  exists,
  getChildren,
  getChildren2,
  getData,
  multi,
  multiErrors,
  onPathWith,
  readMultiResults,
  readStrings,
  setAcl,
  setData,
} from '../model/operations.ts';

const megabyte = 1024 * 1024;

function largeZnode(server: InProcessServer, bytes: number): ScriptedClient {
  const client = ScriptedClient.open(server);
  client.take();
  const reply = client.call(...create('/large', { data: new Uint8Array(bytes) }));
  assert.equal(reply.err, ErrorCode.ok);
  return client;
}

/** A folder whose list of children is longer than a request may be. */
function largeFolder(server: InProcessServer): ScriptedClient {
  const client = ScriptedClient.open(server);
  client.call(...create('/p'));
  const name = 'n'.repeat(1000);
  for (let i = 0; i < 1100; i++) client.send(...create(`/p/${name}${i}`));
  server.settle();
  client.take();
  return client;
}

test('a list of children that is longer than jute.maxbuffer is answered, as by ZooKeeper', () => {
  const client = largeFolder(new InProcessServer().start());
  const reply = client.call(...getChildren('/p'));
  assert.equal(reply.err, ErrorCode.ok);
  assert.equal(readStrings(reply.body).length, 1100);
  assert.equal(client.call(...getChildren2('/p')).err, ErrorCode.ok);
});

test('an answer over maxResponseBytes is an error that names the path, and the connection stays', () => {
  const server = new InProcessServer({ limits: { responseBytesMax: megabyte } }).start();
  const client = largeFolder(server);
  assert.equal(client.call(...getChildren('/p')).err, ErrorCode.marshallingError);
  assert.equal(client.call(...exists('/p')).err, ErrorCode.ok);
  const notice = server.notices.find(({ kind }) => kind === 'long-response');
  assert.match(
    notice?.detail ?? '',
    /getChildren \/p has 11\d{5} bytes, more than maxResponseBytes/,
  );
});

test('the largest znode that can be written can be read', () => {
  const server = new InProcessServer().start();
  // A frame of a create of jute.maxbuffer bytes: all but header, path, ACL and flags are data.
  const overhead = 8 + (4 + 6) + 4 + (4 + 4 + 4 + 5 + 4 + 6) + 4;
  const client = largeZnode(server, server.config.limits.frameBytesMax - overhead);
  assert.equal(client.call(...getData('/large')).err, ErrorCode.ok);
});

test('an applied multi gets its reply, however long that is', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  client.call(...create('/a'));
  const operations = Array.from({ length: 20_000 }, () => setData('/a', ''));
  const reply = client.call(...multi(operations));
  assert.equal(reply.err, ErrorCode.ok);
  const results = readMultiResults(reply);
  assert.equal(results.length, 20_000);
  assert.equal(results.at(-1)?.stat?.version, 20_000);
});

test('a multiRead that asks for more than a client may get is an error at once', () => {
  const server = new InProcessServer({ limits: { responseBytesMax: megabyte } }).start();
  const client = largeZnode(server, 900_000);
  const reads = Array.from({ length: 40_000 }, () => getData('/large'));
  const memory = process.memoryUsage().arrayBuffers;
  assert.equal(client.call(...multi(reads, OpCode.multiRead)).err, ErrorCode.marshallingError);
  assert.ok(process.memoryUsage().arrayBuffers - memory < 64 * megabyte);
  assert.equal(client.call(...exists('/large')).err, ErrorCode.ok);
});

test('a multiRead has at most multiRead.maxOps reads, by default 1,000, and with 0 any number', () => {
  const errorOf = (server: InProcessServer, length: number): number => {
    const reads = Array.from({ length }, () => getData('/'));
    return ScriptedClient.open(server).call(...multi(reads, OpCode.multiRead)).err;
  };
  const limited = new InProcessServer().start();
  assert.equal(errorOf(limited, 1000), ErrorCode.ok);
  assert.equal(errorOf(limited, 1001), ErrorCode.badArguments);
  const unlimited = new InProcessServer({ limits: { multiReadOperationsMax: 0 } }).start();
  assert.equal(errorOf(unlimited, 5000), ErrorCode.ok);
});

test('multiRead.maxResponseBytes counts data in bytes, and names in characters plus four', () => {
  const client = largeZnode(new InProcessServer({ limits: { multiReadBytesMax: 20 } }).start(), 9);
  client.call(...create('/large/猫é', { data: '' }));
  client.call(...create('/large/a', { data: 'a' }));
  const reads = [getData('/large'), getChildren('/large'), getData('/none'), getData('/large/猫é')];
  assert.equal(client.call(...multi(reads, OpCode.multiRead)).err, ErrorCode.ok);
  reads.push(getData('/large/a'));
  assert.equal(client.call(...multi(reads, OpCode.multiRead)).err, ErrorCode.badArguments);
});

test('a client may ask for much at once, and gets it as fast as it reads', () => {
  const server = new InProcessServer({ limits: { unsentBytesMax: 16 * megabyte } }).start();
  const client = largeZnode(server, 1_000_000);
  for (let i = 0; i < 300; i++) client.send(...getData('/large'));
  let answers = 0;
  let mostUnsent = 0;
  for (let steps = 0; steps < 2000 && answers < 300; steps++) {
    server.clock.step();
    mostUnsent = Math.max(mostUnsent, client.connection.unsentBytes);
    for (const each of client.take()) {
      assert.equal(each.kind === 'reply' && each.reply.xid, answers + 2);
      answers++;
    }
  }
  assert.equal(answers, 300);
  assert.ok(mostUnsent <= 16 * megabyte, String(mostUnsent));
});

test('a client that reads its replies at once delays no other client', () => {
  const network = { systemBytesMax: Number.POSITIVE_INFINITY };
  const server = new InProcessServer({ network }).start();
  const client = largeZnode(server, 1_000_000);
  for (let i = 0; i < 300; i++) client.send(...getData('/large'));
  let answers = 0;
  let mostAtOnce = 0;
  for (let steps = 0; steps < 2000 && answers < 300; steps++) {
    server.clock.step();
    const count = client.take().length;
    mostAtOnce = Math.max(mostAtOnce, count);
    answers += count;
  }
  assert.equal(answers, 300);
  assert.ok(mostAtOnce < 50, String(mostAtOnce));
});

test('a client that never reads is disconnected, and its buffered replies stay bounded', () => {
  const limits = { unsentBytesMax: 16 * megabyte };
  const server = new InProcessServer({ limits }).start();
  const other = largeZnode(server, 1_000_000);
  const client = ScriptedClient.open(server);
  client.connection.setReading(false);
  const memory = process.memoryUsage().arrayBuffers;
  // Requests that were read before the server stopped reading are answered, and no others.
  for (let i = 0; i < 1000; i++) client.send(...getData('/large'));
  server.settle();
  assert.ok(process.memoryUsage().arrayBuffers - memory < 64 * megabyte);
  // Watch events cannot be deferred, so they eventually cause the disconnect.
  for (let i = 0; i < 40 && !client.isClosed; i++) {
    client.send(...getData('/large'));
    server.advance(1000);
    other.call(OpCode.ping, undefined, -2);
  }
  assert.ok(other.call(...exists('/large')).err === ErrorCode.ok);
  server.advance(60_000);
  assert.ok(client.isClosed);
});

test('a client that never reads its events is disconnected at the bound', () => {
  const server = new InProcessServer({ limits: { unsentBytesMax: megabyte } }).start();
  const client = ScriptedClient.open(server, { timeOut: 60_000 });
  const path = `/${'p'.repeat(1000)}`;
  client.call(...onPathWith(OpCode.addWatch, path, 0));
  client.connection.setReading(false);
  const other = ScriptedClient.open(server);
  other.call(...create(path));
  let changes = 0;
  for (; changes < 5000 && !client.isClosed; changes++) other.call(...setData(path, ''));
  assert.ok(client.isClosed);
  assert.ok(changes > 1000);
  assert.ok(server.notices.some(({ kind }) => kind === 'slow-client'));
});

test('slow requests take turns and keep their order', () => {
  const server = new InProcessServer({ limits: { unreadBytesMax: 100 * megabyte } }).start();
  const client = ScriptedClient.open(server);
  client.call(...create('/a'));
  client.call(...create(`/a/${'n'.repeat(300_000)}`));
  client.take();
  const expected: string[] = [];
  for (let i = 0; i < 200; i++) {
    const xid = client.send(...(i % 20 === 7 ? setData('/a', 'x') : getChildren('/a')));
    expected.push(`#${xid}`);
  }
  const received: string[] = [];
  let mostAtOnce = 0;
  for (let steps = 0; steps < 2000 && received.length < 200; steps++) {
    server.clock.step();
    const summary = client.takeSummary();
    mostAtOnce = Math.max(mostAtOnce, summary.length);
    received.push(...summary);
  }
  assert.deepEqual(received, expected);
  assert.ok(mostAtOnce < 50, String(mostAtOnce));
});

test('clients that never read are disconnected when their total backlog exceeds the limit', () => {
  const limits = { unsentTotalBytesMax: 16 * megabyte, collectedBytesMax: megabyte, quotaUnits: 0 };
  const server = new InProcessServer({ limits }).start();
  const connect = (): ScriptedClient => {
    const client = ScriptedClient.open(server);
    client.call(...onPathWith(OpCode.addWatch, '/', 1));
    return client;
  };
  const readers = [connect(), connect()];
  const silent = Array.from({ length: 20 }, connect);
  for (const client of silent) client.connection.setReading(false);
  const writer = ScriptedClient.open(server);
  const waiting = (): number => silent.reduce((sum, each) => sum + each.connection.unsentBytes, 0);
  let mostWaiting = 0;
  for (let turn = 0; turn < 8; turn++) {
    for (let i = 0; i < 5; i++) writer.send(...create(`/${'p'.repeat(100_000)}${turn}-${i}`));
    server.settle();
    mostWaiting = Math.max(mostWaiting, waiting());
  }
  assert.ok(mostWaiting <= 17 * megabyte, String(mostWaiting));
  assert.ok(silent.some((client) => client.isClosed));
  assert.ok(silent.some((client) => !client.isClosed));
  for (const client of readers) assert.equal(client.takeEvents().length, 40);
  assert.equal(writer.call(...exists('/')).err, ErrorCode.ok);
});

test('too many requests in flight pause their connections, and nothing is lost', () => {
  const limits = { outstandingRequestsMax: 10, deferredBytesMax: 1000 };
  const server = new InProcessServer({ limits, disk: { latencyMs: 1 } }).start();
  const client = ScriptedClient.open(server);
  server.advance(1000);
  client.take();
  const expected: string[] = [];
  for (let i = 1; i <= 500; i += 2) {
    client.send(...create(`/n${i}`));
    client.send(...exists(`/n${i}`));
    expected.push(`#${i}`, `#${i + 1}`);
    if (i % 50 === 1) server.advance(1);
  }
  assert.ok(server.replica.intake.inProcess > 0);
  server.advance(5000);
  assert.deepEqual(client.takeSummary(), expected);
  assert.equal(server.replica.intake.inProcess, 0);
});

test('the identities of a connection are bounded, in number and in bytes', () => {
  for (const [name, countMax] of [
    ['u', 64],
    ['u'.repeat(1000), 7],
    ['é'.repeat(500), 7],
  ] as const) {
    const server = new InProcessServer().start();
    const client = ScriptedClient.open(server);
    const other = ScriptedClient.open(server);
    client.take();
    let proved = 0;
    for (; !client.isClosed; proved++) {
      assert.equal(server.notices.length, 0);
      client.send(...auth('digest', `${name}${proved}:pw`), -4);
      server.settle();
    }
    assert.equal(proved - 1, countMax);
    assert.deepEqual(client.takeSummary().at(-1), `#-4!${ErrorCode.authFailed}`);
    assert.match(server.notices[0]?.detail ?? '', /The limits are 64 identities and 8192 bytes/);
    assert.equal(other.call(...exists('/')).err, ErrorCode.ok);
  }
});

test('auth entries of an ACL expand to each identity of the caller once', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  for (let i = 0; i < 32; i++) client.send(...auth('digest', `user${i}:pw`), -4);
  server.settle();
  const acl = Array.from({ length: 32 }, (_, i) => ({
    perms: i,
    id: { scheme: 'auth', id: '' },
  }));
  const before = server.replica.state.tree.approximateDataBytes;
  assert.equal(client.call(...create('/a', { acl })).err, ErrorCode.ok);
  assert.ok(server.replica.state.tree.approximateDataBytes - before < 100);
});

test('a multi never produces a transaction too long for log readers', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  for (let i = 0; i < 7; i++) {
    client.send(...auth('digest', `${'u'.repeat(1000)}${i}:pw`), -4);
  }
  const acl = [{ perms: 31, id: { scheme: 'auth', id: '' } }];
  const creates = Array.from({ length: 1000 }, (_, i) => create(`/a${i}`, { acl }));
  assert.deepEqual(
    multiErrors(client.call(...multi(creates))),
    creates.map(() => ErrorCode.marshallingError),
  );
  assert.equal(server.notices.at(-1)?.kind, 'write-refused');
  assert.equal(client.call(...exists('/a0')).err, ErrorCode.noNode);
  assert.equal(client.call(...create('/a0', { acl })).err, ErrorCode.ok);
  assert.equal(server.replica.applier.digestMismatches, 0);
});

test('invalid frame lengths close the connection', () => {
  for (const length of [-1, -(2 ** 31), 0x100000, 2 ** 31 - 1]) {
    const server = new InProcessServer().start();
    const client = ScriptedClient.open(server);
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setInt32(0, length);
    client.sendBytes(bytes);
    server.settle();
    assert.ok(client.isClosed, String(length));
    assert.equal(server.notices[0]?.kind, 'frame-length');
  }
});

test('frames without a whole header close the connection', () => {
  for (let length = 0; length < 8; length++) {
    const server = new InProcessServer().start();
    const client = ScriptedClient.open(server);
    const bytes = new Uint8Array(4 + length);
    bytes[3] = length;
    client.sendBytes(bytes);
    server.settle();
    assert.ok(client.isClosed, String(length));
  }
});

test('a record cut anywhere is answered MARSHALLINGERROR, and the connection stays', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  const [, write] = create('/a');
  const whole = new JuteWriter();
  write(whole);
  for (let length = 0; length < whole.length; length++) {
    const reply = client.call(OpCode.create, (writer) => writer.writeBytes(whole.bytes, 0, length));
    assert.equal(reply.err, ErrorCode.marshallingError);
  }
  assert.equal(client.call(...exists('/a')).err, ErrorCode.noNode);
});

test('operations that are not for clients are answered UNIMPLEMENTED, and the connection closed', () => {
  for (const type of [
    0,
    -1,
    -10,
    10,
    OpCode.check,
    OpCode.deleteContainer,
    99,
    -127,
    2 ** 31 - 1,
  ]) {
    const server = new InProcessServer().start();
    const client = ScriptedClient.open(server);
    client.take();
    const writer = new JuteWriter();
    const frame = writer.beginFrame();
    writeRequestHeader(writer, { xid: 7, type });
    writer.writeString('/zookeeper/quota');
    writer.writeInt(-1);
    writer.endFrame(frame);
    client.sendBytes(writer.written());
    server.settle();
    assert.deepEqual(client.takeSummary(), ['#7!-6'], String(type));
    assert.ok(client.isClosed, String(type));
  }
});

test('a new path has at most 10,000 names, and a new ACL as many entries', () => {
  const client = ScriptedClient.open(new InProcessServer().start());
  assert.equal(client.call(...create('/a'.repeat(10_000))).err, ErrorCode.noNode);
  assert.equal(client.call(...create('/a'.repeat(10_001))).err, ErrorCode.badArguments);
  assert.equal(client.call(...create(`/${'a'.repeat(30_000)}`)).err, ErrorCode.ok);
  const acl = Array.from({ length: 10_001 }, (_, i) => ({
    perms: 31,
    id: { scheme: 'digest', id: `user${i}:hash` },
  }));
  assert.equal(client.call(...create('/b', { acl })).err, ErrorCode.invalidAcl);
  assert.equal(client.call(...setAcl('/', acl)).err, ErrorCode.invalidAcl);
  assert.equal(client.call(...create('/b', { acl: acl.slice(1) })).err, ErrorCode.ok);
});
