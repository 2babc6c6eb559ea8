import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, Perms } from '@meerkat/protocol';
import { openAcl } from '../../base/acl.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { outcome } from '../../testing/fake-client.ts';
import { serverAndClient } from '../../testing/memory-server.ts';
import { TransactionCoordinator } from './transaction-coordinator.ts';
import { type TransactionHandlers, TransactionParticipant } from './transaction-participant.ts';

/** The decisions and votes of a participant. Outlives its process. */
interface Ledger extends TransactionHandlers {
  readonly calls: string[];
  answer: (id: string) => boolean | Promise<boolean>;
  failures: number;
}

function ledger(): Ledger {
  const calls: string[] = [];
  const carryOut = (what: string): void => {
    if (created.failures-- > 0) throw new Error('disk full');
    calls.push(what);
  };
  const created: Ledger = {
    calls,
    answer: () => true,
    failures: 0,
    prepare: ({ id }) => {
      calls.push('prepare');
      return created.answer(id);
    },
    commit: () => carryOut('commit'),
    abort: () => carryOut('abort'),
  };
  return created;
}

function take(zk: ZooKeeper, name: string, handlers: Ledger): Promise<TransactionParticipant> {
  return TransactionParticipant.start(zk, '/t', name, handlers);
}

const request = { participants: ['a', 'b'], payload: { amount: 7 }, voteWithinMs: 1000 };

async function cast() {
  const [server, coordinatorClient] = await serverAndClient();
  const clients = [await server.client(), await server.client()] as const;
  const ledgers = [ledger(), ledger()] as const;
  const coordinator = new TransactionCoordinator(coordinatorClient, '/t');
  return { server, coordinatorClient, coordinator, clients, ledgers };
}

test('a unanimous transaction is committed by all participants, and its znodes are deleted', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const seen: unknown[] = [];
  ledgers[0].answer = () => true;
  const commit = ledgers[0].commit;
  const first = await TransactionParticipant.start(clients[0], '/t', 'a', {
    ...ledgers[0],
    commit: (transaction) => {
      seen.push(transaction.payload, transaction.participants, transaction.token > 0n);
      return commit(transaction);
    },
  });
  const second = await take(clients[1], 'b', ledgers[1]);
  assert.equal(await coordinator.run(request), 'committed');
  await server.pass(0);
  assert.deepEqual(
    ledgers.map(({ calls }) => calls.join()),
    ['prepare,commit', 'prepare,commit'],
  );
  assert.deepEqual(seen, [{ amount: 7 }, ['a', 'b'], true]);
  assert.deepEqual(server.children('/t'), []);
  await first.close();
  await second.close();
});

for (const [what, answer] of [
  ['says no', () => false],
  [
    'fails',
    () => {
      throw new Error('no money');
    },
  ],
] as const) {
  test(`all participants abort if one ${what}`, async () => {
    const { server, coordinator, clients, ledgers } = await cast();
    ledgers[1].answer = answer;
    const taking = await Promise.all(
      ledgers.map((one, index) => take(clients[index] as ZooKeeper, 'ab'.charAt(index), one)),
    );
    assert.equal(await coordinator.run(request), 'aborted');
    await server.pass(0);
    assert.equal(ledgers[0].calls.at(-1), 'abort');
    assert.deepEqual(ledgers[1].calls, ['prepare', 'abort']);
    assert.deepEqual(server.children('/t'), []);
    await Promise.all(taking.map((one) => one.close()));
  });
}

test('a transaction is aborted if a participant is absent, which learns of it when it starts', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  const running = coordinator.run(request);
  await server.pass(999);
  assert.deepEqual(ledgers[0].calls, ['prepare']);
  await server.pass(1);
  assert.equal(await running, 'aborted');
  await server.pass(0);
  assert.deepEqual(ledgers[0].calls, ['prepare', 'abort']);
  assert.equal(server.children('/t').length, 1);
  const second = await take(clients[1], 'b', ledgers[1]);
  await server.pass(0);
  assert.deepEqual(ledgers[1].calls, ['abort']);
  assert.deepEqual(server.children('/t'), []);
  await first.close();
  await second.close();
});

test('participants decide if the coordinator fails', async () => {
  const { server, coordinatorClient, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  const lost = outcome(coordinator.run(request));
  await server.pass(0);
  await server.expire(coordinatorClient);
  await server.pass(500);
  assert.deepEqual(ledgers[0].calls, ['prepare']);
  const second = await take(clients[1], 'b', ledgers[1]);
  await server.pass(0);
  assert.deepEqual(
    ledgers.map(({ calls }) => calls.at(-1)),
    ['commit', 'commit'],
  );
  assert.deepEqual(server.children('/t'), []);
  await server.pass(3000);
  assert.equal(await lost, 'SessionExpiredError');
  await first.close();
  await second.close();
});

test('a restarted participant carries out the decision that it voted for', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  const running = coordinator.run(request);
  await server.pass(0);
  await server.expire(clients[0]);
  await server.pass(500);
  const second = await take(clients[1], 'b', ledgers[1]);
  assert.equal(await running, 'committed');
  await server.pass(3000);
  assert.equal(first.failed.aborted, true);
  await first.close();
  assert.deepEqual(ledgers[0].calls, ['prepare']);
  const [id = ''] = server.children('/t');
  assert.equal(await coordinator.outcomeOf(id), 'committed');
  const again = await take(await server.client(), 'a', ledgers[0]);
  await server.pass(0);
  assert.deepEqual(ledgers[0].calls, ['prepare', 'commit']);
  assert.deepEqual(server.children('/t'), []);
  assert.equal(await coordinator.outcomeOf(id), 'aborted');
  await again.close();
  await second.close();
});

test('a participant retries a commit that fails', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const errors: unknown[] = [];
  ledgers[0].failures = 2;
  const options = { onError: (error: unknown) => errors.push(error), retryAfterMs: 100 };
  const first = await TransactionParticipant.start(clients[0], '/t', 'a', ledgers[0], options);
  const second = await take(clients[1], 'b', ledgers[1]);
  assert.equal(await coordinator.run(request), 'committed');
  await server.pass(99);
  assert.deepEqual(ledgers[0].calls, ['prepare']);
  await server.pass(200);
  assert.deepEqual(ledgers[0].calls, ['prepare', 'commit']);
  assert.equal(errors.length, 2);
  assert.deepEqual(server.children('/t'), []);
  await first.close();
  await second.close();
});

test('an aborted call aborts its transaction unless it is decided', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  const given = outcome(coordinator.run(request, { timeoutMs: 100 }));
  await server.pass(100);
  assert.equal(await given, 'WaitTimeoutError');
  await server.pass(0);
  assert.deepEqual(ledgers[0].calls, ['prepare', 'abort']);
  const second = await take(clients[1], 'b', ledgers[1]);
  await server.pass(0);
  assert.deepEqual(ledgers[1].calls, ['abort']);
  for (const participants of [[], ['a', 'a'], ['a/b'], ['']]) {
    assert.throws(() => coordinator.run({ participants }), /participants is/);
  }
  await first.close();
  await second.close();
});

test('a participant handles at most atOnceMax transactions at a time', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const options = { atOnceMax: 1 };
  const first = await TransactionParticipant.start(clients[0], '/t', 'a', ledgers[0], options);
  const slow = coordinator.run(request);
  await server.pass(0);
  const alone = coordinator.run({ participants: ['a'] });
  await server.pass(999);
  assert.deepEqual(ledgers[0].calls, ['prepare']);
  await server.pass(1);
  assert.deepEqual([await slow, await alone], ['aborted', 'committed']);
  await server.pass(0);
  assert.deepEqual(ledgers[0].calls, ['prepare', 'abort', 'prepare', 'commit']);
  await first.close();
});

test('a forbidden transaction leaves its slot to others, and goes on when it is allowed', async () => {
  const { server, coordinator, coordinatorClient, clients, ledgers } = await cast();
  const forbidden = coordinator.run({ participants: ['a'], voteWithinMs: 60_000 });
  await server.pass(0);
  const path = `/t/${server.children('/t')[0]}`;
  const readOnly = openAcl.map((entry) => ({ ...entry, perms: Perms.read | Perms.admin }));
  await coordinatorClient.setAcl(path, readOnly);
  const options = { atOnceMax: 1 };
  const first = await TransactionParticipant.start(clients[0], '/t', 'a', ledgers[0], options);
  await server.pass(0);
  const other = coordinator.run({ participants: ['a'], voteWithinMs: 1000 });
  assert.equal(await server.run(other, 1000), 'committed');
  assert.equal(first.problem?.name, 'NoAuthError');
  await coordinatorClient.setAcl(path, openAcl);
  assert.equal(await server.run(forbidden, 5000), 'committed');
  assert.deepEqual([first.problem, server.children('/t')], [null, []]);
  await first.close();
});

test('participants ignore znodes that are not transactions', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  await clients[1].create('/t', '').catch(() => {});
  for (const [name, data] of Object.entries({ x: 'no JSON', y: '{}', z: 'null' })) {
    await clients[1].create(`/t/${name}`, data);
  }
  await server.pass(0);
  assert.equal(await coordinator.run({ participants: ['a'] }), 'committed');
  await server.pass(0);
  assert.deepEqual(server.children('/t'), ['x', 'y', 'z']);
  assert.equal(first.failed.aborted, false);
  await first.close();
});

for (const loss of ['request', 'reply'] as const) {
  for (let nth = 0; nth < 8; nth++) {
    test(`all participants get the same decision if the ${loss} of transaction ${nth} is lost`, async () => {
      const { server, coordinator, clients, ledgers } = await cast();
      // A first transaction creates the parents.
      const taking = await Promise.all(
        ledgers.map((one, index) => take(clients[index] as ZooKeeper, 'ab'.charAt(index), one)),
      );
      await coordinator.run(request);
      await server.pass(0);
      for (const { calls } of ledgers) calls.length = 0;
      const before = server.handled.get(OpCode.multi) ?? 0;
      // The nth operation from now.
      server.onRequest = (opcode) => {
        const count = (server.handled.get(OpCode.multi) ?? 0) - before;
        if (opcode === OpCode.multi && count === nth) server.loseNext(OpCode.multi, loss);
      };
      if (nth === 0) server.loseNext(OpCode.multi, loss);
      const running = coordinator.run({ ...request, voteWithinMs: 60_000 });
      await server.pass(10_000);
      assert.equal(await running, 'committed');
      for (const { calls } of ledgers) assert.deepEqual([...new Set(calls)], ['prepare', 'commit']);
      await Promise.all(taking.map((one) => one.close()));
    });
  }
}

test('the znodes of a transaction are deleted if its coordinator fails before the outcome', async () => {
  const { server, coordinatorClient, coordinator, clients, ledgers } = await cast();
  const first = await take(clients[0], 'a', ledgers[0]);
  const second = await take(clients[1], 'b', ledgers[1]);
  let agree = (): void => {};
  ledgers[0].answer = () => {
    return new Promise((resolve) => {
      agree = () => resolve(true);
    });
  };
  const lost = outcome(coordinator.run(request));
  await server.pass(0);
  server.isDown = true;
  await server.disconnect(coordinatorClient);
  agree();
  await server.pass(100);
  assert.deepEqual(
    ledgers.map(({ calls }) => calls.at(-1)),
    ['commit', 'commit'],
  );
  assert.equal(server.children('/t').length, 1);
  await server.expire(coordinatorClient);
  await server.pass(100);
  assert.deepEqual(server.children('/t'), []);
  server.isDown = false;
  await server.pass(3000);
  assert.equal(await lost, 'SessionExpiredError');
  await first.close();
  await second.close();
});

test('a transaction that is aborted while it begins leaves no znodes', async () => {
  const { server, coordinatorClient, coordinator, clients, ledgers } = await cast();
  await coordinatorClient.create('/t');
  const first = await take(clients[0], 'a', ledgers[0]);
  const second = await take(clients[1], 'b', ledgers[1]);
  server.loseNext(OpCode.multi, 'reply');
  const given = outcome(coordinator.run({ ...request, voteWithinMs: 100 }, { timeoutMs: 10 }));
  await server.pass(3000);
  assert.equal(await given, 'WaitTimeoutError');
  assert.deepEqual(server.children('/t'), []);
  await first.close();
  await second.close();
});

test('the znodes of a transaction are deleted if that answer is lost', async () => {
  const { server, coordinator, clients, ledgers } = await cast();
  const running = coordinator.run({ participants: ['b'], voteWithinMs: 10 });
  await server.pass(100);
  assert.equal(await running, 'aborted');
  server.loseNext(OpCode.multi, 'request');
  const participant = await take(clients[1], 'b', ledgers[1]);
  await server.pass(3000);
  assert.deepEqual(server.children('/t'), []);
  await participant.close();
});
