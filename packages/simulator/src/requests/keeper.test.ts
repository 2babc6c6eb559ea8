import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Limits } from '@meerkat/engine';
import { CreateFlag, ErrorCode, OpCode, Perms, readStat, toHex } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  checkNotExists,
  checkStat,
  createIfNotExists,
  flagsPath,
  list,
  listRecursive,
  removeRecursive,
  tryRemove,
} from '../model/keeper-operations.ts';
import {
  acl,
  create,
  ephemeral,
  exists,
  getChildren,
  getData,
  multi,
  type Operation,
  raise,
  readMultiResults,
  readResultBody,
  readStrings,
  readText,
  remove,
  setAcl,
  setData,
} from '../model/operations.ts';

const { ok, badArguments, badVersion, marshallingError, noAuth, nodeExists, noNode, notEmpty } =
  ErrorCode;

function start(limits: Partial<Limits> = {}, keeperExtensions = true) {
  const config = { keeperExtensions, enforceQuota: true };
  const server = new InProcessServer({ config, limits, disk: { latencyMs: 1 } }).start();
  const open = (): ScriptedClient => {
    const client = ScriptedClient.open(server);
    server.advance(100);
    client.take();
    return client;
  };
  const client = open();
  return {
    server,
    client,
    open,
    errorOf: (operation: Operation): number => client.call(...operation).err,
    resultOf: (operation: Operation) =>
      readResultBody(client.call(...operation).body, operation[0]),
    errorsOf: (...parts: Operation[]): number[] =>
      readMultiResults(client.call(...multi(parts))).map(({ err }) => err),
    add: (...paths: string[]): void => {
      const results = readMultiResults(client.call(...multi(paths.map((path) => create(path)))));
      assert.ok(results.every(({ type }) => type === OpCode.create));
    },
  };
}

const without = (perms: number) => ({ acl: acl('world', 'anyone', Perms.all & ~perms) });
const children = (parent: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${parent}/${i}`);

test('without the key, the operations are unknown and /keeper is like any path', () => {
  const { open, errorOf, add } = start({}, false);
  assert.equal(errorOf(getData(flagsPath)), noNode);
  assert.equal(errorOf(multi([tryRemove('/a')])), marshallingError);
  assert.equal(errorOf(multi([exists('/')], OpCode.multiRead)), marshallingError);
  add('/keeper', flagsPath);
  for (const operation of [list('/'), listRecursive('/'), tryRemove('/a'), checkStat('/', {})]) {
    const client = open();
    assert.equal(client.call(...operation).err, ErrorCode.unimplemented);
    assert.ok(client.isClosed);
  }
});

test('the member answers three znodes, and the rest of /keeper belongs to the users', () => {
  const { client, errorOf, resultOf, add } = start({
    frameBytesMax: 5000,
    keeperFrameBytesMax: 6000,
  });
  assert.equal(resultOf(getData('/keeper/max_request_size')).data, '5000');
  assert.equal(toHex(client.call(...getData(flagsPath)).body.readBuffer() as Uint8Array), 'fe72');
  assert.equal(resultOf(getData('/keeper/api_version')).data, '2');
  assert.equal(resultOf(getData('/keeper/max_request_size')).data, '6000');
  assert.equal(resultOf(exists('/keeper/max_request_size')).stat?.dataLength, 4);
  assert.deepEqual(resultOf(listRecursive('/')).paths?.[0], '/zookeeper');
  assert.equal(errorOf(exists('/keeper')), noNode);
  add('/keeper', '/keeper/own');
  assert.equal(errorOf(create(flagsPath)), badArguments);
  assert.equal(errorOf(createIfNotExists('/keeper/api_version')), badArguments);
  assert.deepEqual(resultOf(getChildren('/keeper')).children, ['own']);
});

test('flags that were stored without the key are hidden, and can be deleted', () => {
  const { server, add } = start({}, false);
  add('/keeper', flagsPath);
  server.kill();
  Object.assign(server.config, { keeperExtensions: true });
  const client = ScriptedClient.open(server.start());
  server.advance(100);
  assert.notEqual(readText(client.call(...getData(flagsPath)).body), 'x');
  assert.equal(client.call(...remove(flagsPath)).err, ok);
  assert.deepEqual(readStrings(client.call(...getChildren('/keeper')).body), []);
});

test('a list shows the children of a kind, their Stats and their data', () => {
  const { client, errorOf, resultOf, add } = start();
  add('/a');
  errorOf(create('/a/p', { data: null }));
  errorOf(ephemeral('/a/e', { data: 'mine' }));
  const names = (filter: number) => readStrings(client.call(...list('/a', { filter })).body);
  assert.deepEqual([0, 1, 2].map(names), [['e', 'p'], ['p'], ['e']]);
  assert.equal(errorOf(list('/a', { filter: 3 })), badArguments);
  assert.equal(errorOf(list('/missing')), noNode);
  assert.deepEqual(resultOf(list('/a', { withStats: true, withData: true })), {
    children: ['e', 'p'],
    stat: resultOf(exists('/a')).stat,
    stats: [resultOf(exists('/a/e')).stat, resultOf(exists('/a/p')).stat],
    values: ['mine', ''],
  });
  assert.deepEqual(resultOf(list('/a', { withData: true })).stats, []);
});

test('a child that may not be read fails a list that shows more than its name, without a watch', () => {
  const { client, errorOf, add } = start();
  add('/a');
  errorOf(create('/a/secret', without(Perms.read)));
  for (const options of [{ filter: 2 }, { withStats: true }, { withData: true }]) {
    assert.equal(errorOf(list('/a', { ...options, watch: true })), noAuth);
  }
  add('/a/b');
  assert.equal(errorOf(list('/a', { watch: true })), ok);
  add('/a/c');
  assert.deepEqual(client.takeSummary(), ['event 4 /a']);
});

test('a recursive list goes breadth first, stops at its limit, and skips what may not be read', () => {
  const { errorOf, resultOf, add } = start();
  add('/a', '/a/x', '/a/x/1', '/a/y');
  errorOf(create('/a/secret', without(Perms.read)));
  add('/a/secret/open');
  assert.deepEqual(resultOf(listRecursive('/a')).paths, ['/a/x', '/a/y', '/a/x/1']);
  assert.deepEqual(resultOf(listRecursive('/a', 2)).paths, ['/a/x', '/a/y']);
  assert.deepEqual(resultOf(listRecursive('/a', 0)).paths, []);
  assert.equal(errorOf(listRecursive('/a/secret')), noAuth);
});

test("only a connection that has read the flags gets Keeper's multiRead, with watches", () => {
  const { client, open, errorOf, add } = start();
  const java = open();
  const reads = multi([getData('/a', true), getChildren('/', true)], OpCode.multiRead);
  errorOf(getData(flagsPath));
  const root = { type: OpCode.getChildren, err: ok, children: ['zookeeper'] };
  assert.deepEqual(readMultiResults(java.call(...reads)), [{ type: -1, err: noNode }, root]);
  assert.deepEqual(readMultiResults(client.call(...reads)), [{ type: 4, err: noNode }, root]);
  errorOf(multi([exists('/a', true)], OpCode.multiRead));
  assert.equal(
    errorOf(multi([exists('/b', true), remove('/b')], OpCode.multiRead)),
    marshallingError,
  );
  add('/a', '/b');
  assert.deepEqual(client.takeSummary(), ['event 1 /a', 'event 4 /']);
  assert.deepEqual(java.takeSummary(), []);
});

test('reads that are too large are refused, and the connection stays', () => {
  const { server, errorOf, add } = start({ keeperReadBytesMax: 9_000_000 });
  add('/a', ...children('/a', 10_000));
  errorOf(getData(flagsPath));
  const repeated = (count: number, read: Operation) =>
    errorOf(multi(new Array<Operation>(count).fill(read), OpCode.multiRead));
  assert.equal(repeated(12, list('/a', { withStats: true })), badArguments);
  assert.match(server.notices.at(-1)?.detail ?? '', /needs more than 9000000 bytes/);
  assert.equal(repeated(50, listRecursive('/a')), badArguments);
  assert.equal(repeated(101, list('/a', { filter: 2 })), badArguments);
  assert.match(server.notices.at(-1)?.detail ?? '', /lists more than 1000000 znodes/);
  assert.equal(repeated(100, list('/a', { filter: 2 })), ok);
});

test("the keys multiRead.* limit only ZooKeeper's form of a multiRead", () => {
  const { errorOf, add } = start({ multiReadBytesMax: 1000 });
  add('/a', ...children('/a', 200));
  const many = multi(new Array<Operation>(10_000).fill(getData('/')), OpCode.multiRead);
  const long = multi([getChildren('/a')], OpCode.multiRead);
  assert.deepEqual([errorOf(many), errorOf(long)], [badArguments, badArguments]);
  errorOf(getData(flagsPath));
  assert.deepEqual([errorOf(many), errorOf(long)], [ok, ok]);
});

test('checkNotExists fails for a znode with its version, or with any', () => {
  const { errorOf, add } = start();
  add('/a');
  errorOf(create('/secret', without(Perms.read)));
  const checks = [
    ['/b', -1],
    ['/a', 1],
    ['/a', 0],
    ['/a', -1],
    ['/secret', 1],
    ['/secret', -1],
    ['a', -1],
  ] as const;
  assert.deepEqual(
    checks.map(([path, version]) => errorOf(checkNotExists(path, version))),
    [ok, ok, nodeExists, nodeExists, noAuth, nodeExists, badArguments],
  );
});

test('checkStat compares each field that is not -1, after the earlier parts of its multi', () => {
  const { client, errorOf, errorsOf, add } = start();
  add('/a', '/a/x', '/a/y');
  errorOf(remove('/a/y'));
  errorOf(ephemeral('/e'));
  errorOf(create('/c', { type: OpCode.createContainer, flags: CreateFlag.container, data: null }));
  for (const path of ['/a', '/e', '/c']) {
    const stat = readStat(client.call(...exists(path)).body);
    assert.equal(errorOf(checkStat(path, stat)), ok);
    for (const [field, value] of Object.entries(stat) as [string, number][]) {
      assert.equal(errorOf(checkStat(path, { ...stat, [field]: value + 1 })), badVersion, field);
    }
  }
  assert.equal(errorOf(checkStat('/a', {}, 1)), badVersion);
  assert.equal(errorOf(checkStat('/b', {})), noNode);
  const after = checkStat('/a', { version: 1, dataLength: 3, numChildren: 0 });
  assert.deepEqual(errorsOf(setData('/a', 'new'), tryRemove('/a/x'), after), [ok, ok, ok]);
});

test('createIfNotExists leaves an existing znode as it is', () => {
  const { errorOf, resultOf } = start();
  assert.deepEqual(resultOf(createIfNotExists('/a', { data: 'first' })), { path: '/a' });
  const before = resultOf(getData('/a'));
  assert.deepEqual(resultOf(createIfNotExists('/a', { data: 'second' })), { path: '/a' });
  assert.deepEqual([before.data, resultOf(getData('/a'))], ['first', before]);
  assert.equal(errorOf(createIfNotExists('/b/c')), noNode);
  const flags = CreateFlag.persistentSequential;
  assert.equal(errorOf(createIfNotExists('/b', { flags })), badArguments);
  errorOf(create('/closed', without(Perms.create)));
  assert.equal(errorOf(createIfNotExists('/closed/a')), noAuth);
});

test('ClickHouse creates the ancestors of a path below a read-only root', () => {
  const { errorOf, errorsOf, add } = start();
  add('/clickhouse');
  errorOf(setAcl('/', acl('world', 'anyone', Perms.read)));
  const ancestors = ['/clickhouse', '/clickhouse/tables'].map((path) => createIfNotExists(path));
  assert.deepEqual(errorsOf(...ancestors), [ok, ok]);
  assert.equal(errorOf(exists('/clickhouse/tables')), ok);
  assert.equal(errorOf(createIfNotExists('/other')), noAuth);
});

test('removeRecursive needs only the permissions of single deletions', () => {
  const { errorOf, add } = start();
  add('/a');
  errorOf(create('/a/leaf', without(Perms.delete)));
  assert.deepEqual([errorOf(removeRecursive('/a')), errorOf(exists('/a'))], [ok, noNode]);
});

test('a quota refuses a createIfNotExists only if it creates, and counts a recursive removal', () => {
  const { errorOf, add } = start();
  add('/a', '/a/x', '/a/x/1', '/zookeeper/quota/a');
  errorOf(create('/zookeeper/quota/a/zookeeper_limits', { data: 'countHardLimit=3' }));
  errorOf(create('/zookeeper/quota/a/zookeeper_stats', { data: 'count=0,bytes=0' }));
  assert.equal(errorOf(createIfNotExists('/a/x')), ok);
  assert.equal(errorOf(createIfNotExists('/a/y')), ErrorCode.quotaExceeded);
  errorOf(removeRecursive('/a/x'));
  const errors = children('/a', 3).map((path) => errorOf(createIfNotExists(path)));
  assert.deepEqual(errors, [ok, ok, ErrorCode.quotaExceeded]);
});

test('tryRemove succeeds without effect where a delete would not find its znode ready', () => {
  const { errorOf, resultOf, add } = start();
  add('/a', '/a/x');
  for (const each of [tryRemove('/b/c'), tryRemove('/a'), tryRemove('/a/x', 1)]) {
    assert.equal(errorOf(each), ok);
  }
  assert.deepEqual(resultOf(listRecursive('/a')).paths, ['/a/x']);
  assert.equal(errorOf(tryRemove('/a/x', 0)), ok);
  assert.equal(errorOf(exists('/a/x')), noNode);
  errorOf(create('/kept', without(Perms.delete)));
  assert.equal(errorOf(tryRemove('/kept/x')), noAuth);
});

test('removeRecursive deletes all or nothing, and fires the watch of each znode', () => {
  const { client, errorOf, add } = start();
  add('/a', '/a/x', '/b');
  errorOf(ephemeral('/a/x/e'));
  errorOf(create('/b/kept', without(Perms.delete)));
  add('/b/kept/x');
  for (const path of ['/a', '/a/x', '/a/x/e', '/b']) errorOf(exists(path, true));
  const refused = [removeRecursive('/a', 2), removeRecursive('/b'), removeRecursive('/zookeeper')];
  assert.deepEqual(refused.map(errorOf), [notEmpty, noAuth, badArguments]);
  assert.equal(errorOf(removeRecursive('/')), badArguments);
  assert.equal(errorOf(removeRecursive('/missing/a')), ok);
  assert.deepEqual(client.takeSummary(), []);
  assert.equal(errorOf(removeRecursive('/a', 3)), ok);
  assert.deepEqual(client.takeSummary(), ['event 2 /a/x/e', 'event 2 /a/x', 'event 2 /a']);
});

test('removeRecursive sees pending writes and the earlier parts of its multi', () => {
  const { server, client, errorOf, add } = start();
  add('/a', '/a/old', '/a/gone', `/a/\ufeff${'猫'.repeat(100)}`);
  client.send(...remove('/a/gone'));
  client.send(...create('/a/old/pending'));
  const again = [create('/a'), create('/a/x'), removeRecursive('/a', 2), checkNotExists('/a/x')];
  const parts = [createIfNotExists('/a/new'), removeRecursive('/a', 5), ...again];
  const results = readMultiResults(client.call(...multi(parts)));
  assert.deepEqual(
    results.map(({ type }) => type),
    parts.map(([type]) => type),
  );
  assert.equal(errorOf(exists('/a')), noNode);
  assert.equal(server.replica.applier.digestMismatches, 0);
});

test('a multi that fails after a recursive removal has one result for each operation', () => {
  const { errorOf, errorsOf, add } = start();
  add('/a', '/a/x');
  const errors = errorsOf(removeRecursive('/a'), checkStat('/a', {}), tryRemove('/a'));
  assert.deepEqual(errors, [ok, noNode, ErrorCode.runtimeInconsistency]);
  assert.deepEqual(errorsOf(raise(createIfNotExists('/b'), 5)), [badArguments]);
  assert.equal(errorOf(exists('/a/x')), ok);
});

test('a removal has room for 20,000 znodes and for the paths that other servers can read', () => {
  const { server, errorOf, errorsOf, add } = start({ extraBytesMax: 0 });
  add('/a', '/a/x', ...children('/a', 9_999));
  add(...children('/a/x', 9_999), '/b', '/long');
  assert.deepEqual(errorsOf(removeRecursive('/a'), removeRecursive('/b')), [ok, notEmpty]);
  assert.equal(errorOf(removeRecursive('/a')), ok);
  for (const path of children('/long', 2)) add(path + 'x'.repeat(600_000));
  assert.equal(errorOf(removeRecursive('/long')), notEmpty);
  assert.match(JSON.stringify(server.notices), /Remove the subtree in pieces/);
  server.kill();
  assert.equal(server.start().replica.state.tree.znodes.count, 9);
});

test('a recursive removal is charged as its deletions, also in a multi that fails', (t) => {
  const { server, errorOf, add } = start();
  add('/a', ...children('/a', 1000));
  const charge = t.mock.method(server.replica.intake.fairService, 'charge');
  errorOf(multi([removeRecursive('/a'), checkStat('/b', {})]));
  errorOf(removeRecursive('/a', 10));
  const units = charge.mock.calls.map(({ arguments: [, each] }) => each);
  assert.deepEqual(
    units.filter((each) => each > 4),
    [4 * 1003, 4 * 11],
  );
});

test('bytes after a lone write are not taken for another operation', () => {
  const { errorOf } = start();
  const [type, write] = tryRemove('/a');
  const [, writeHidden] = multi([create('/hidden')]);
  const smuggler: Operation = [
    type,
    (writer) => {
      write(writer);
      writeHidden(writer);
    },
  ];
  assert.deepEqual([errorOf(smuggler), errorOf(exists('/hidden'))], [ok, noNode]);
  assert.equal(errorOf([type, (writer) => writer.writeString('/a')]), marshallingError);
});
