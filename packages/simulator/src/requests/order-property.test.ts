import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { ScriptedClient, SeededRandom } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  create,
  getData,
  multi,
  type Operation,
  readMultiResults,
  readText,
  setData,
} from '../model/operations.ts';
import { forEachSeed } from '../testing/seed-range.ts';

const malformed: Operation = [OpCode.setData, (writer) => writer.writeInt(12_345)];

/** The expected reply to a request. */
interface Expected {
  readonly xid: number;
  readonly err: number;
  /** The data that a read must return: this client's last write before it. */
  readonly data?: string;
  readonly isMulti?: boolean;
}

/** A client that writes and reads a znode of its own, in any order, without ever waiting. */
class BusyClient {
  readonly client: ScriptedClient;
  readonly #path: string;
  readonly #random: SeededRandom;
  readonly #expected: Expected[] = [];
  #data = 'new';
  #count = 0;
  answered = 0;

  constructor(server: InProcessServer, random: SeededRandom, path: string) {
    this.client = new ScriptedClient(server);
    this.#random = random;
    this.#path = path;
    this.client.sendHandshake({ timeOut: 60_000 });
    this.#expect(create(path, { data: 'new' }), { err: 0 });
  }

  get waiting(): number {
    return this.#expected.length;
  }

  send(): void {
    const random = this.#random;
    const next = `${this.#count++} ${'d'.repeat(random.below(400))}`;
    switch (random.below(8)) {
      case 0:
      case 1:
        this.#expect(setData(this.#path, next), { err: 0 });
        this.#data = next;
        return;
      case 2:
        this.#expect(multi([setData(this.#path, 'between'), setData(this.#path, next)]), {
          err: 0,
        });
        this.#data = next;
        return;
      case 3:
        this.#expect(setData(this.#path, 'refused', 1_000_000), { err: -103 });
        return;
      case 4:
        this.#expect(malformed, { err: -5 });
        return;
      case 5:
        this.#expect(multi([getData(this.#path), getData(this.#path)], OpCode.multiRead), {
          err: 0,
          data: this.#data,
          isMulti: true,
        });
        return;
      default:
        this.#expect(getData(this.#path), { err: 0, data: this.#data });
    }
  }

  finish(): void {
    this.#expect([OpCode.closeSession, (): void => {}], { err: 0 });
  }

  check(): void {
    for (const each of this.client.take()) {
      if (each.kind !== 'reply') continue;
      const expected = this.#expected.shift();
      assert.ok(expected !== undefined, 'a reply to no request');
      this.answered++;
      assert.equal(each.reply.xid, expected.xid, 'replies in order');
      assert.equal(each.reply.err, expected.err);
      if (expected.data === undefined) continue;
      if (expected.isMulti) {
        const results = readMultiResults(each.reply);
        assert.deepEqual(
          results.map(({ data }) => data),
          [expected.data, expected.data],
        );
      } else {
        assert.equal(readText(each.reply.body), expected.data);
      }
    }
  }

  #expect(operation: Operation, expected: Omit<Expected, 'xid'>): void {
    this.#expected.push({ ...expected, xid: this.client.send(...operation) });
  }
}

function run(seed: number): number {
  const random = new SeededRandom(seed);
  const server = new InProcessServer({
    seed,
    disk: { latencyMs: random.below(3) },
    network: { latencyMs: random.below(2), systemBytesMax: [0, 100, 10_000][random.below(3)] ?? 0 },
    limits: {
      unreadBytesMax: [50, 500, 5000][random.below(3)] ?? 50,
      unsentBytesMax: 1 << 20,
      deferredBytesMax: [200, 2000, 1 << 20][random.below(3)] ?? 200,
      outstandingRequestsMax: [2, 10, 1000][random.below(3)] ?? 2,
      logGroupBytesMax: [300, 1 << 20][random.below(2)] ?? 300,
    },
  }).start();
  const clients = ['/a', '/b', '/c'].map((path) => new BusyClient(server, random, path));
  for (let steps = 0; steps < 150; steps++) {
    const client = clients[random.below(clients.length)] as BusyClient;
    const choice = random.below(10);
    if (choice < 6) for (let count = random.below(12); count > 0; count--) client.send();
    else if (choice === 6) client.client.connection.setReading(random.below(2) === 0);
    else server.advance(random.below(15));
    for (const each of clients) each.check();
  }
  for (const each of clients) {
    each.client.connection.setReading(true);
    each.finish();
  }
  server.advance(60_000);
  for (const each of clients) {
    each.check();
    assert.equal(each.waiting, 0, 'all is answered');
    assert.ok(each.client.isClosed);
  }
  assert.equal(server.replica.intake.inProcess, 0);
  assert.ok(!server.replica.intake.hasPausedClients);
  assert.equal(server.replica.applier.digestMismatches, 0);
  return clients.reduce((sum, each) => sum + each.answered, 0);
}

test('each client is answered in the order of its requests, even when they have to wait', () => {
  forEachSeed('ORDER_SEEDS', 150, (seed) => assert.ok(run(seed) > 0));
});
