import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig, type Limits, type ReplicaConfig } from '@meerkat/engine';
import { ErrorCode, OpCode, Perms, toHex } from '@meerkat/protocol';
import { pick, type Reply, ScriptedClient, SeededRandom } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { flagsPath, list, listRecursive, removeRecursive } from '../model/keeper-operations.ts';
import {
  acl,
  auth,
  create,
  exists,
  getChildren,
  getChildren2,
  getData,
  multi,
  type Operation,
  readMultiResults,
  readStrings,
  remove,
  setAcl,
  setData,
} from '../model/operations.ts';
import { requestFrame } from '../testing/request-corpus.ts';

const { ok, badArguments } = ErrorCode;
/** One read in each turn. */
const smallSlices = { keeperSliceUnits: 1, turnUnits: 1, keeperShortRequestBytes: 100 };

function start(limits: Partial<Limits> = {}, config: Partial<ReplicaConfig> = {}) {
  const server = new InProcessServer({
    config: { keeperExtensions: true, ...config },
    limits,
    network: { systemBytesMax: 65_536 },
    turnMs: 1,
  }).start();
  const open = (address?: string): ScriptedClient => {
    const client = ScriptedClient.open(server, { timeOut: 30_000 }, address);
    client.take();
    return client;
  };
  const openClickHouse = (address?: string): ScriptedClient => {
    const client = open(address);
    client.call(...getData(flagsPath));
    return client;
  };
  const other = open();
  const add = (paths: readonly string[], data = 'x'): void => {
    for (const path of paths) other.send(...create(path, { data }));
    assert.equal(other.call(...exists(paths.at(-1) as string)).err, ok);
    other.take();
  };
  return { server, other, open, openClickHouse, add };
}

const multiRead = (reads: readonly Operation[]): Operation => multi(reads, OpCode.multiRead);
const repeated = (count: number, read: Operation) =>
  multiRead(new Array<Operation>(count).fill(read));
const children = (parent: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${parent}/${i}`);
const hexOf = ({ body }: Reply): string => toHex(body.bytes.subarray(body.position, body.end));

test('a replica reads its 10,000 deduplication blocks in one request, at the cost of single reads', () => {
  const { server, other, openClickHouse } = start();
  const client = openClickHouse();
  const blocks = `/clickhouse/tables/${'u'.repeat(36)}/01/blocks/202612_${'1'.repeat(40)}`;
  other.call(...exists('/'));
  const startMs = server.clock.monotonicMs();
  const results = readMultiResults(client.call(...repeated(10_000, exists(blocks))));
  assert.equal(results.filter(({ err }) => err === ErrorCode.noNode).length, 10_000);
  assert.equal(client.call(...exists('/')).err, ok);
  // As a long request, it would have to wait sixteen times as long.
  assert.ok(server.clock.monotonicMs() - startMs < 200);
});

test("Keeper's answers may be longer than maxResponseBytes, and those of other clients not", () => {
  const { other, openClickHouse, add } = start({ responseBytesMax: 50_000 });
  add(['/a', ...children('/a', 30)], 'x'.repeat(10_000));
  const reads = multiRead(children('/a', 30).map((path) => getData(path)));
  const client = openClickHouse();
  assert.equal(readMultiResults(client.call(...reads))[29]?.data?.length, 10_000);
  assert.equal(client.call(...list('/a', { withData: true })).err, ok);
  assert.equal(other.call(...reads).err, ErrorCode.marshallingError);
});

test('each request up to the announced size is answered, and a write keeps jute.maxbuffer', () => {
  const { server, openClickHouse } = start({ frameBytesMax: 1000, keeperFrameBytesMax: 5000 });
  const client = openClickHouse();
  // The header, the path `/`, the length of the data and the version have 21 bytes.
  const write = (bytes: number) => setData('/', new Uint8Array(bytes - 21));
  for (const bytes of [1000, 1001, 5000, 1000]) client.send(...write(bytes));
  server.advance(10);
  assert.deepEqual(client.takeSummary(), ['#2', '#3!-8', '#4!-8', '#5']);
  assert.match(server.notices.at(-1)?.detail ?? '', /more than jute\.maxbuffer/);
  client.send(...write(5001));
  server.advance(10);
  assert.ok(client.isClosed);
});

test('the larger requests are only for a client that has signed in and asked for the flags', () => {
  const access = { ...defaultReplicaConfig.access, requiredSchemes: ['digest'] };
  const { server, open } = start({ frameBytesMax: 1000 }, { access });
  const signIn = auth('digest', 'a:b');
  const isClosedAfter = (...requests: Operation[]): boolean => {
    const client = open();
    for (const request of requests) client.send(...request);
    client.sendBytes(requestFrame(9, ...repeated(100, getData('/'))).subarray(0, 8));
    server.advance(10);
    return client.isClosed;
  };
  assert.equal(isClosedAfter(signIn), true);
  assert.equal(isClosedAfter(getData(flagsPath)), true);
  assert.equal(isClosedAfter(signIn, getData(flagsPath)), false);
});

test('a list without a filter is collected in parts and has no limit of children, like getChildren2', (t) => {
  const { server, openClickHouse, add } = start({ longListChildrenMin: 10, longListPartNames: 10 });
  add(['/a', ...children('/a', 100)]);
  const client = openClickHouse();
  const prepare = t.mock.method(server.replica.state.longLists, 'prepare');
  assert.equal(readStrings(client.call(...list('/a')).body).length, 100);
  assert.equal(prepare.mock.callCount(), 10);
  assert.equal(client.call(...repeated(10_001, list('/a'))).err, ok);
});

test('other clients are served during a long read, and later replies and events wait for it', () => {
  const { server, other, openClickHouse, add } = start(smallSlices);
  add(['/a', ...children('/a', 100)]);
  const client = openClickHouse();
  client.send(...multiRead(children('/a', 100).map((path) => getData(path, true))));
  client.send(...setData('/a/98', 'own'));
  while (server.replica.state.tree.reader === null) server.advance(1);
  client.send(OpCode.ping, undefined, -2);
  const { zxid } = other.call(...remove('/a/99'));
  assert.equal(client.received.length, 0);
  server.advance(1000);
  const [first] = client.received;
  assert.ok(first?.kind === 'reply' && first.reply.zxid === zxid - 1);
  assert.ok(readMultiResults(first.reply).every(({ data }) => data === 'x'));
  assert.deepEqual(client.takeSummary(), ['#2', '#-2', 'event 2 /a/99', 'event 3 /a/98', '#3']);
});

test('the first watch of a server fires if it is set just before a deletion', () => {
  const { server, other, openClickHouse, add } = start(smallSlices, { watchReplay: false });
  add(['/a']);
  const client = openClickHouse();
  client.send(...multiRead([...new Array<Operation>(50).fill(exists('/')), getData('/a', true)]));
  while (server.replica.state.tree.reader === null) server.advance(1);
  other.call(...remove('/a'));
  server.advance(1000);
  assert.deepEqual(client.takeSummary(), ['#2', 'event 2 /a']);
});

test('a read in slices shows the tree of its start, whatever changes meanwhile', () => {
  const paths = ['/a', '/b', '/a/x', '/a/y', '/b/x', '/a/x/1', '/a/x/2', '/a/x/1/z'];
  const stats = '/zookeeper/quota/b/zookeeper_stats';
  for (let seed = 1; seed <= 150; seed++) {
    const random = new SeededRandom(seed);
    const { server, other, openClickHouse, add } = start(smallSlices);
    add([...paths.slice(0, -1), '/zookeeper/quota/b']);
    add([stats, stats.replace('stats', 'limits')], 'count=100');
    const drawRead = (path: string): Operation =>
      pick(random, [
        exists(path),
        getData(path),
        getChildren(path),
        getChildren2(path),
        list(path, { filter: random.below(2) }),
        list(path, { withStats: true, withData: true }),
        listRecursive(path),
      ]);
    const drawWrite = (path: string): Operation =>
      pick(random, [
        create(path),
        remove(path),
        setData(path, `${seed}`),
        setAcl(path, acl('world', 'anyone', Perms.all & ~Perms.read)),
        removeRecursive(path),
      ]);
    const drawPath = () => pick(random, ['/', stats, ...paths]);
    const request = multiRead(Array.from({ length: 30 }, () => drawRead(drawPath())));
    const client = openClickHouse();
    const expected = hexOf(client.call(...request));
    client.send(...request);
    while (server.replica.state.tree.reader === null) server.advance(1);
    for (; client.received.length === 0; server.advance(1 + random.below(8))) {
      other.send(...drawWrite(pick(random, ['/', ...paths])));
    }
    const [first] = client.received;
    assert.equal(first?.kind === 'reply' && hexOf(first.reply), expected, `seed ${seed}`);
    assert.equal(server.replica.state.tree.reader, null);
  }
});

test('a read fails if one write would make it run for too long', () => {
  const { server, other, openClickHouse, add } = start(smallSlices);
  add(['/a'], 'x'.repeat(1_000_000));
  const client = openClickHouse();
  client.send(...repeated(300, getData('/a')));
  while (server.replica.state.tree.reader === null) server.advance(1);
  other.call(...setData('/a', ''));
  assert.equal(client.call(...exists('/')).err, ok);
  assert.deepEqual(client.takeSummary(), ['#2!-8']);
  assert.match(server.notices.at(-1)?.detail ?? '', /changes while it is answered/);
});

test('at the limit for all reads, those of the address with the most give up their memory', () => {
  const { server, openClickHouse, add } = start({
    keeperReadBytesMax: 10_000_000,
    unreadBytesMax: 1000,
  });
  add(['/a'], 'x'.repeat(100_000));
  const stuck = Array.from({ length: 10 }, () => {
    const client = openClickHouse('10.0.0.2');
    client.connection.setReading(false);
    client.send(...repeated(20, getData('/a')));
    server.advance(200);
    return client;
  });
  const usedBytes = () =>
    [...server.replica.intake.connections.all()].reduce(
      (sum, each) => sum + each.keeperReadBytes,
      0,
    );
  assert.ok(usedBytes() > 8_000_000 && usedBytes() <= 10_000_000);
  assert.equal(openClickHouse('10.0.0.1').call(...repeated(40, getData('/a'))).err, ok);
  assert.ok(usedBytes() <= 6_000_000);
  for (const client of stuck) client.disconnect();
  server.advance(60_000);
  assert.equal(openClickHouse().call(...repeated(95, getData('/a'))).err, ok);
  assert.equal(openClickHouse().call(...repeated(101, getData('/a'))).err, badArguments);
});

test('requests that wait for their turn count towards that limit', () => {
  const { server, openClickHouse } = start({ keeperReadBytesMax: 250_000 });
  const client = openClickHouse();
  client.send(...setData('/', ''));
  for (let i = 0; i < 3; i++) client.send(...repeated(1, exists(`/${'a'.repeat(100_000 - i)}`)));
  server.advance(100);
  assert.deepEqual(client.takeSummary(), ['#2', '#3!-8', '#4', '#5']);
});

test('the events behind an unread answer have the limit of unread replies', () => {
  const { server, other, openClickHouse, add } = start({
    unreadBytesMax: 1000,
    unsentBytesMax: 500_000,
  });
  add(['/a'], 'x'.repeat(10_000));
  const client = openClickHouse();
  const paths = children(`/a`, 60).map((path) => path + 'x'.repeat(10_000));
  for (const path of paths) client.call(...exists(path, true));
  client.connection.setReading(false);
  client.send(...repeated(100, getData('/a')));
  server.advance(100);
  assert.equal(server.replica.intake.counters.slowClientsCut, 0);
  for (const path of paths) other.call(...create(path));
  assert.equal(server.replica.intake.counters.slowClientsCut, 1);
});
