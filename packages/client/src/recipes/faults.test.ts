import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import type { ZooKeeper } from '../client/zookeeper.ts';
import { turn } from '../testing/fake-ports.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { ConfigCenter } from './config/config-center.ts';
import { IdSequence } from './ids/id-sequence.ts';
import { SnowflakeIds } from './ids/snowflake-ids.ts';
import { TransactionCoordinator } from './transactions/transaction-coordinator.ts';
import { TransactionParticipant } from './transactions/transaction-participant.ts';

/*
 * Recipes of several processes under lost connections, lost answers and ended sessions, by seed.
 * `RECIPE_SEEDS` sets the number of seeds (15), and `RECIPE_FIRST_SEED` the first (1).
 */

const count = Number(process.env.RECIPE_SEEDS ?? 15);
const first = Number(process.env.RECIPE_FIRST_SEED ?? 1);
const seeds = Array.from({ length: count }, (_, index) => first + index);

const opcodes = [OpCode.multi, OpCode.create, OpCode.create2, OpCode.setData, OpCode.getData];

/** Causes one fault of a client. */
async function harm(server: MemoryServer, zk: ZooKeeper, random: SeededRandom): Promise<void> {
  const opcode = opcodes[random.below(opcodes.length)] as number;
  switch (random.below(4)) {
    case 0:
      await server.disconnect(zk);
      break;
    case 1:
      server.loseNext(opcode, 'request');
      break;
    case 2:
      server.loseNext(opcode, 'reply');
      break;
    default:
      await server.expire(zk);
  }
  await server.pass(random.below(3000));
}

/** Waits for some turns of the event loop, to interrupt an operation in the middle. */
async function turns(count: number): Promise<void> {
  for (let index = 0; index < count; index++) await turn();
}

/** The outcome of a promise; advances the time until it has one. */
async function timeFor<T>(server: MemoryServer, promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const settled = promise.finally(() => {
    isSettled = true;
  });
  settled.catch(() => {});
  for (let waitedMs = 0; !isSettled; waitedMs += 1000) {
    assert.ok(waitedMs < 120_000, 'nothing comes of it');
    await server.pass(1000);
  }
  return await settled;
}

/** The decisions that a participant received, by transaction. Outlives its processes. */
type Ledger = Map<string, string[]>;

/** A participant that is started again whenever its session ends. */
class Enduring {
  readonly ledger: Ledger = new Map();
  readonly #server: MemoryServer;
  readonly #name: string;
  zk: ZooKeeper | null = null;
  #participant: TransactionParticipant | null = null;

  constructor(server: MemoryServer, name: string) {
    this.#server = server;
    this.#name = name;
  }

  async keepAlive(random: SeededRandom): Promise<void> {
    if (this.#participant !== null && !this.#participant.failed.aborted) return;
    await timeFor(this.#server, this.#participant?.close() ?? Promise.resolve());
    this.zk = await timeFor(this.#server, this.#server.client());
    const tell = (id: string, what: string): void => {
      this.ledger.set(id, [...(this.ledger.get(id) ?? []), what]);
    };
    const starting = TransactionParticipant.start(this.zk, '/t', this.#name, {
      prepare: ({ id }) => {
        tell(id, 'prepare');
        return random.below(5) !== 0;
      },
      commit: ({ id }) => tell(id, 'commit'),
      abort: ({ id }) => tell(id, 'abort'),
    });
    this.#participant = await timeFor(this.#server, starting);
  }

  async close(): Promise<void> {
    await timeFor(this.#server, this.#participant?.close() ?? Promise.resolve());
    await timeFor(this.#server, this.zk?.close() ?? Promise.resolve());
  }
}

for (const seed of seeds) {
  test(`all participants get the same decision despite faults, seed ${seed}`, async () => {
    const server = new MemoryServer();
    const random = new SeededRandom(seed);
    const participants = ['a', 'b', 'c'].map((name) => new Enduring(server, name));
    const results: Promise<unknown>[] = [];
    for (let round = 0; round < 6; round++) {
      for (const one of participants) await one.keepAlive(random);
      const coordinator = await timeFor(server, server.client());
      const request = { participants: ['a', 'b', 'c'], voteWithinMs: 1 + random.below(4000) };
      results.push(
        new TransactionCoordinator(coordinator, '/t').run(request).catch(() => 'unknown'),
      );
      const victims = [coordinator, ...participants.flatMap(({ zk }) => zk ?? [])];
      await turns(random.below(40));
      await harm(server, victims[random.below(victims.length)] as ZooKeeper, random);
    }
    for (let rest = 0; rest < 6; rest++) {
      await server.pass(10_000);
      for (const one of participants) await one.keepAlive(random);
    }
    await server.pass(10_000);
    const outcomes = await timeFor(server, Promise.all(results));
    const ids = new Set(participants.flatMap(({ ledger }) => [...ledger.keys()]));
    const decisions = [...ids].map((id) => {
      const ends = participants.map(({ ledger }) => ledger.get(id)?.at(-1));
      assert.equal(new Set(ends).size, 1, `${id}: ${ends.join()}`);
      for (const { ledger } of participants) {
        const all = ledger.get(id) ?? [];
        assert.equal(all.includes('commit') && all.includes('abort'), false, all.join());
      }
      return ends[0] === 'commit' ? 'committed' : 'aborted';
    });
    const committed = outcomes.filter((outcome) => outcome === 'committed').length;
    assert.ok(decisions.filter((one) => one === 'committed').length >= committed);
    await Promise.all(participants.map((one) => one.close()));
  });

  test(`ids and configuration versions are unique despite faults, seed ${seed}`, async () => {
    const server = new MemoryServer();
    const random = new SeededRandom(seed + 1000);
    const given: bigint[] = [];
    const keep = (promise: Promise<bigint>): Promise<unknown> =>
      promise.then(
        (id) => given.push(id),
        () => {},
      );
    const schema = {
      '~standard': {
        version: 1,
        vendor: 'test',
        validate: (value: unknown) => ({ value: value as number }),
      },
    } as const;
    let stored = 0;
    let unknown = 0;
    const asked: Promise<unknown>[] = [];
    for (let round = 0; round < 6; round++) {
      const connecting = Promise.all([server.client(), server.client()]);
      const clients = await timeFor(server, connecting);
      const [one, two] = clients;
      const starting = ConfigCenter.start(one, '/config', {
        keys: { limit: { schema, default: 0 } },
      });
      const makers = clients.map((zk) =>
        SnowflakeIds.start(zk, '/ids/made', {
          nowMs: () => Date.UTC(2026) + server.clock.nowMs() - random.below(2000),
          aheadMs: 500,
        }),
      );
      const sequence = new IdSequence(two, '/ids/counted', { blockSize: 1 + random.below(3) });
      const config = await timeFor(server, starting);
      for (let count = 0; count < 4; count++) {
        asked.push(
          ...makers.map((maker) => keep(maker.then((ids) => ids.next()))),
          keep(sequence.next()),
          config.set({ limit: round * 10 + count }).then(
            () => stored++,
            () => unknown++,
          ),
        );
      }
      await turns(random.below(20));
      await harm(server, clients[random.below(2)] as ZooKeeper, random);
      await server.pass(1000);
      const closing = [config.close(), ...clients.map((zk) => zk.close())];
      await timeFor(server, Promise.all(closing));
    }
    await timeFor(server, Promise.all(asked));
    const counted = given.filter((id) => id < 1_000_000n);
    assert.equal(new Set(given).size, given.length);
    assert.ok(given.length > 20 && counted.length > 5, `${given.length} ids`);
    const { version } = server.znode('/config/limit');
    assert.ok(version + 1 >= stored && version + 1 <= stored + unknown, `${version} ${stored}`);
  });
}
