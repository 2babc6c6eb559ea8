import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultLimits, type Limits } from '@meerkat/engine';
import { OpCode } from '@meerkat/protocol';
import { ScriptedClient, type ScriptedConnection, type ScriptedServer } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import {
  auth,
  check,
  create,
  ephemeral,
  exists,
  getChildren,
  getData,
  multi,
  type Operation,
  onPath,
  onPathWith,
  setData,
  setWatches,
} from '../model/operations.ts';

/*
 * Work takes no virtual time, so these tests count what a flooding client gets done in a
 * millisecond. `npm run bench -- flood` measures what that means for the latency of the others.
 */

type Client = ScriptedClient<ScriptedConnection>;

/** A light connection may use 1,000 units per second. */
const quotaUnits = 16;
/** The quota does not grow, as if the light clients sent a request in each millisecond. */
const limits: Limits = { ...defaultLimits, quotaUnits, quotaGrowthMax: 1, longRequestCreditMs: 0 };

function single(changes: Partial<Limits> = {}): InProcessServer {
  return new InProcessServer({ limits: { ...limits, ...changes } }).start();
}

function follower(): ScriptedServer {
  const cluster = new ScriptedCluster({ config: { limits } }).start();
  return cluster.server(cluster.first('following'));
}

function open(server: ScriptedServer, address = '10.0.0.1'): Client {
  const client = ScriptedClient.open(server, { timeOut: 8000 }, address);
  client.take();
  return client;
}

/** Opens a client that has just sent a request. */
function openLight(server: ScriptedServer, address = '10.0.0.2'): Client {
  const client = open(server, address);
  client.call(...exists('/'));
  return client;
}

/** Returns the expected summary of the answers. */
function flood(client: Client, count: number, ...operations: Operation[]): string[] {
  const all = Array.from({ length: count }, () => operations).flat();
  return all.map((operation) => `#${client.send(...operation)}`);
}

/** Lets time pass while a light client sends requests. */
function runBeside(server: ScriptedServer, light: Client, ms: number): void {
  for (let left = ms; left > 0; left -= 100) {
    light.send(...exists('/'));
    server.advance(100);
  }
}

/** Returns the number of answers that each client gets in 100 ms, after its savings are spent. */
function answersIn100Ms(server: ScriptedServer, ...clients: Client[]): number[] {
  server.advance(50);
  for (const client of clients) client.take();
  server.advance(100);
  return clients.map((client) => client.take().length);
}

function assertAbout(actual: number | undefined, expected: number): void {
  const isNear = Math.abs((actual ?? 0) - expected) <= expected / 10;
  assert.ok(isNear, `${actual}, expected about ${expected}`);
}

const paths = Array.from({ length: 100 }, (_, i) => `/${String(i).padStart(27, '0')}`);
const floods: readonly (readonly [name: string, units: number, operation: Operation])[] = [
  ['reads', 1, exists('/')],
  ['writes', 4, setData('/', 'x')],
  ['large reads', 51, getData('/large')],
  ['large writes', 104, setData('/', new Uint8Array(12_800))],
  ['long lists', 102, getChildren('/large')],
  ['multis', 103, multi(Array.from({ length: 24 }, () => check('/')))],
  ['watches', 113, setWatches(0, { exist: paths })],
];

for (const [place, start] of [
  ['a single server', single],
  ['a follower', follower],
] as const) {
  for (const [name, units, operation] of floods) {
    test(`a flood of ${name} at ${place} gets one quota per millisecond`, () => {
      const server = start();
      const flooder = open(server);
      flooder.call(...create('/large', { data: new Uint8Array(12_800) }));
      flooder.call(...create(`/large/${'n'.repeat(12_800)}`));
      openLight(server);
      flood(flooder, 3800 / units, operation);
      assertAbout(answersIn100Ms(server, flooder)[0], (100 * quotaUnits) / units);
    });
  }

  test(`a client of ${place} that is held gets all answers in order`, () => {
    const server = start();
    const [flooder, light] = [open(server), openLight(server)];
    const write = setData('/', new Uint8Array(5000));
    const expected = flood(
      flooder,
      60,
      write,
      getData('/'),
      getData('/'),
      onPath(OpCode.sync, '/'),
    );
    server.advance(100);
    assert.ok(flooder.received.length < expected.length);
    expected.push(...flood(flooder, 10, getData('/'), write));
    runBeside(server, light, 2000);
    assert.deepEqual(flooder.takeSummary(), expected);
  });

  test(`a client of ${place} with a long debt is answered in time and keeps its session`, () => {
    const server = start();
    const [flooder, light] = [open(server), openLight(server)];
    flooder.call(...ephemeral('/lock'));
    // Each costs seven seconds.
    flood(flooder, 8, multi(Array.from({ length: 2000 }, () => check('/'))));
    runBeside(server, light, 1000);
    for (let i = 0; i < 8; i++) {
      assert.equal(flooder.take().length, 1);
      runBeside(server, light, 2000);
    }
    assert.equal(light.call(...exists('/lock')).err, 0);
  });
}

test('a client that only pings counts as light', () => {
  const server = single();
  const [flooder, holder] = [open(server), open(server, '10.0.0.2')];
  holder.send(OpCode.ping, undefined, -2);
  flood(flooder, 3800, exists('/'));
  assertAbout(answersIn100Ms(server, flooder)[0], 100 * quotaUnits);
});

for (const [pauseMs, factor] of [
  [1, 1],
  [10, 10],
  [500, 64],
] as const) {
  test(`beside a request every ${pauseMs} ms, a flood gets ${factor} quotas per millisecond`, () => {
    const server = single({ quotaGrowthMax: defaultLimits.quotaGrowthMax });
    const light = open(server, '10.0.0.2');
    light.call(...setData('/', new Uint8Array(12_800)));
    const run = (ms: number): void => {
      for (let at = 0; at < ms; at++) {
        if (server.clock.monotonicMs() % pauseMs === 0) light.send(...exists('/zookeeper'));
        server.advance(1);
      }
    };
    run(40 * pauseMs);
    const flooder = open(server);
    flood(flooder, 100 * factor, getData('/'));
    run(50);
    flooder.take();
    run(100);
    assertAbout(flooder.take().length, (100 * factor * quotaUnits) / 51);
  });
}

test('a long answer does not make its request a long one', () => {
  const server = single({ longRequestUnits: 4 });
  const flooder = open(server);
  flooder.call(...setData('/', new Uint8Array(12_800)));
  server.advance(1100);
  openLight(server);
  flood(flooder, 100, getData('/'));
  assertAbout(answersIn100Ms(server, flooder)[0], (100 * quotaUnits) / 51);
});

test('no quota applies while the other clients are heavy', () => {
  const server = single();
  const [first, second] = [open(server), open(server, '10.0.0.3')];
  for (const client of [first, second]) flood(client, 2000, exists('/'));
  server.settle();
  assert.deepEqual([first.received.length, second.received.length], [2000, 2000]);
});

test('a quota of 0 turns fair service off', () => {
  const server = single({ quotaUnits: 0 });
  const flooder = open(server);
  openLight(server);
  flood(flooder, 2000, exists('/'));
  server.settle();
  assert.equal(flooder.received.length, 2000);
});

test('a client is released a second after the last request of the others', () => {
  const server = single();
  const flooder = open(server);
  openLight(server);
  flood(flooder, 3, setData('/', new Uint8Array(500_000)));
  server.advance(990);
  assert.equal(flooder.received.length, 1);
  server.advance(20);
  assert.equal(flooder.received.length, 3);
});

test('heavy connections of an address share one quota equally, and a light one never waits', () => {
  const server = single();
  const flooders = Array.from({ length: 4 }, () => open(server));
  const neighbour = open(server);
  flooders[0]?.call(...setData('/', new Uint8Array(4000)));
  openLight(server);
  for (const flooder of flooders) flood(flooder, 200, getData('/'));
  for (const answers of answersIn100Ms(server, ...flooders)) assertAbout(answers, 25);
  for (let ms = 0; ms < 10; ms++) {
    flood(neighbour, 10, exists('/'));
    server.settle();
    assert.equal(neighbour.take().length, 10);
    server.advance(1);
  }
});

test('connections of an address that start a flood together share one burst', () => {
  const server = single();
  const flooders = Array.from({ length: 10 }, () => open(server));
  openLight(server);
  for (const flooder of flooders) flood(flooder, 900, exists('/'));
  server.settle();
  const answers = flooders.flatMap((flooder) => flooder.take());
  assertAbout(answers.length, 1000 + flooders.length * 2 * quotaUnits);
});

test('after a slow turn, an address gets one quota and does not catch up at once', () => {
  const server = single();
  const flooders = Array.from({ length: 12 }, () => open(server));
  openLight(server);
  for (const [i, flooder] of flooders.entries()) flood(flooder, i === 0 ? 1200 : 200, exists('/'));
  server.advance(5);
  const { counters } = server.replica.intake;
  const before = counters.received;
  server.pause(20);
  assert.equal(counters.received - before, quotaUnits);
});

test('the requests of other clients give a flood no further quotas', () => {
  const server = single();
  const [flooder, light] = [open(server), openLight(server)];
  flood(flooder, 1200, exists('/'));
  server.settle();
  flooder.take();
  for (let i = 0; i < 10; i++) light.call(...exists('/'));
  assert.equal(flooder.received.length, 0);
  server.advance(1);
  assert.equal(flooder.received.length, quotaUnits);
});

test('long requests get a sixteenth of a quota when the savings of their address are spent', () => {
  const server = single({ longRequestUnits: 4, longRequestCreditMs: 1000 });
  const [flooder, light] = [open(server), openLight(server)];
  // 100 units above the limit: ten per second.
  flood(flooder, 40, setData('/', new Uint8Array(12_800)));
  runBeside(server, light, 1000);
  assertAbout(flooder.take().length, 20);
  runBeside(server, light, 1000);
  assertAbout(flooder.take().length, 10);
});

test('reads that have waited for a write are held too', () => {
  const server = single();
  const flooder = open(server);
  openLight(server);
  flooder.send(...setData('/', new Uint8Array(25_600)));
  flood(flooder, 100, getData('/'));
  assertAbout(answersIn100Ms(server, flooder)[0], 16);
});

test('a client pays for the watch events of its writes', () => {
  const server = single();
  for (let i = 0; i < 28; i++) open(server).call(...onPathWith(OpCode.addWatch, '/', 0));
  const flooder = open(server);
  for (let i = 0; i < 40; i++) flooder.call(...setData('/', 'x'));
  flood(flooder, 200, setData('/', 'x'));
  assertAbout(answersIn100Ms(server, flooder)[0], 50);
});

test('a client pays for the identities that a follower forwards with its writes', () => {
  const server = follower();
  const flooder = open(server);
  flooder.call(...auth('digest', `${'u'.repeat(7600)}:secret`), -4);
  openLight(server);
  flood(flooder, 100, setData('/', 'x'));
  assertAbout(answersIn100Ms(server, flooder)[0], 25);
});

test('a flood stays in the network while its client is held, and leaves nothing behind', () => {
  const server = single();
  const flooder = ScriptedClient.open(server);
  openLight(server);
  for (let i = 0; i < 10; i++) {
    flooder.send(...setData('/', new Uint8Array(200_000)));
    server.advance(1);
  }
  assert.ok(flooder.connection.unreadBytes > 8 * 200_000);
  const { fairService, counters } = server.replica.intake;
  assert.ok(counters.fairServiceWaits > 0);
  assert.equal(fairService.overQuotaCount, 1);
  flooder.disconnect();
  server.settle();
  assert.equal(fairService.overQuotaCount, 0);
});
