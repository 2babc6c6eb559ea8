import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import type { ZooKeeper } from './client/zookeeper.ts';
import { Mutex } from './recipes/locks/mutex.ts';
import { LeaseLostError } from './recipes/primitives/errors.ts';
import { SimpleQueue } from './recipes/queues/simple-queue.ts';
import { type RunOptions, runWithSession, type SessionWork } from './run-with-session.ts';
import { outcome } from './testing/fake-client.ts';
import { FakePorts } from './testing/fake-ports.ts';
import { MemoryServer } from './testing/memory-server.ts';

/** Starts a run with a server in memory. */
function run<T>(work: SessionWork<T>, options: RunOptions = {}) {
  const server = new MemoryServer();
  const reasons: unknown[] = [];
  const clients: ZooKeeper[] = [];
  const noted: SessionWork<T> = (zk, signal) => {
    clients.push(zk);
    return work(zk, signal);
  };
  const running = outcome(
    runWithSession('one:1', noted, {
      ports: server.ports(),
      sessionTimeoutMs: 9000,
      onRestart: (reason) => reasons.push((reason as Error).name),
      ...options,
    }),
  );
  return { server, running, reasons, clients };
}

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve());
  });

test('returns the result of the work and closes the session', async () => {
  const { server, running, clients } = run(async (zk) => {
    await zk.create('/present', '', { mode: 'ephemeral' });
    return 42;
  });
  await server.pass(0);
  assert.equal(await running, 42);
  assert.equal(clients[0]?.state.status, 'closed');
  assert.deepEqual(server.children('/'), []);
});

test('an error of the work ends the run, even after the end of the session', async () => {
  const early = run(async () => {
    throw new RangeError('a fault of the program');
  });
  await early.server.pass(0);
  assert.equal(await early.running, 'RangeError');
  const late = run(async (_, signal) => {
    await aborted(signal);
    throw new RangeError('a fault of the program');
  });
  await late.server.pass(0);
  await late.server.expire(late.clients[0] as ZooKeeper);
  await late.server.pass(2000);
  assert.equal(await late.running, 'RangeError');
  assert.deepEqual(late.reasons, []);
});

test('the work is restarted with a new session after an outage of any length', async () => {
  const { server, running, clients, reasons } = run(async (zk, signal) => {
    const lock = await new Mutex(zk, '/lock').acquire({ signal });
    await aborted(lock.lost);
    throw lock.lost.reason;
  });
  await server.pass(0);
  assert.equal(clients.length, 1);
  server.isDown = true;
  await server.disconnect(clients[0] as ZooKeeper);
  await server.pass(3_600_000);
  assert.equal(clients.length, 1);
  assert.deepEqual([...new Set(reasons)], ['LeaseLostError', 'ConnectionLossError']);
  server.isDown = false;
  await server.pass(40_000);
  assert.equal(clients.length, 2);
  assert.notEqual(clients[0]?.sessionId, clients[1]?.sessionId);
  assert.equal(clients[1]?.state.status, 'connected');
  void running;
});

test('a loop that returns because its session has ended is restarted', async () => {
  const taken: string[] = [];
  const { server, clients, reasons } = run(async (zk, signal) => {
    const queue = new SimpleQueue(zk, '/queue');
    while (!signal.aborted) {
      const item = await queue.take({ signal }).catch(() => null);
      if (item !== null) taken.push(textOf(item));
    }
  });
  await server.pass(0);
  await server.expire(clients[0] as ZooKeeper);
  await server.pass(5000);
  assert.deepEqual(reasons, ['SessionExpiredError']);
  const putting = new SimpleQueue(await server.client(), '/queue').put('x');
  await server.pass(0);
  await putting;
  assert.deepEqual(taken, ['x']);
});

test('errors caused by an outage do not end the run, even if they are wrapped', async () => {
  const { server, clients, reasons } = run(
    async (zk) => {
      for (;;) {
        try {
          await zk.getChildren('/', { timeoutMs: 500 });
        } catch (cause) {
          throw new Error('no list', { cause });
        }
        await new Promise((resolve) => zk.ports.clock.startTimer(100, () => resolve(null)));
      }
    },
    { restartDelayMaxMs: 1000 },
  );
  await server.pass(1000);
  server.isDown = true;
  await server.disconnect(clients[0] as ZooKeeper);
  await server.pass(60_000);
  server.isDown = false;
  await server.pass(5000);
  assert.deepEqual([...new Set(reasons)], ['Error', 'ConnectionLossError']);
  assert.equal(clients.length, 2);
});

test('neither two runs nor their sessions overlap', async () => {
  let working = 0;
  const { server, clients } = run(async (zk, signal) => {
    assert.equal(++working, 1);
    await zk.create('/single', '', { mode: 'ephemeral' });
    await aborted(signal);
    await new Promise((resolve) => zk.ports.clock.startTimer(20_000, () => resolve(null)));
    working--;
  });
  await server.pass(0);
  await server.expire(clients[0] as ZooKeeper);
  await server.pass(19_000);
  assert.equal(clients.length, 1);
  await server.pass(10_000);
  assert.equal(clients.length, 2);
});

test('delays between restarts double up to a limit, and start again after a long run', async () => {
  const server = new MemoryServer();
  // Each delay takes its maximum.
  const ports = { ...server.ports(), random: { below: (bound: number) => bound - 1 } };
  const startsMs: number[] = [];
  let runMs = 0;
  const work = async (zk: ZooKeeper): Promise<void> => {
    startsMs.push(zk.ports.clock.nowMs());
    await new Promise((resolve) => zk.ports.clock.startTimer(runMs, () => resolve(null)));
    throw new LeaseLostError('lost again');
  };
  const stop = new AbortController();
  const options = { ports, signal: stop.signal, restartDelayMaxMs: 5000, sessionTimeoutMs: 9000 };
  const running = outcome(runWithSession('one:1', work, options));
  await server.pass(17_000);
  const pauses = startsMs.slice(1).map((startMs, index) => startMs - (startsMs[index] ?? 0));
  assert.deepEqual(pauses, [1000, 2000, 4000, 5000, 5000]);
  runMs = 6000;
  await server.pass(5000 + 6000 + 1000);
  runMs = 0;
  assert.equal((startsMs.at(-1) ?? 0) - (startsMs.at(-2) ?? 0), 7000);
  stop.abort();
  await server.pass(10_000);
  assert.equal(await running, undefined);
});

test("the caller's signal stops the run at any time", async () => {
  const stop = new AbortController();
  const working = run((_, signal) => aborted(signal), { signal: stop.signal });
  const failing = run(
    async (_, signal) => {
      await aborted(signal);
      throw signal.reason;
    },
    { signal: stop.signal },
  );
  const connecting = run(async () => 1, { signal: stop.signal });
  connecting.server.isDown = true;
  for (const { server } of [working, failing, connecting]) await server.pass(100);
  stop.abort();
  for (const { server } of [working, failing, connecting]) await server.pass(0);
  const all = [working, failing, connecting].map(({ running }) => running);
  assert.deepEqual(await Promise.all(all), [undefined, undefined, undefined]);
  assert.equal(await run(async () => 1, { signal: stop.signal }).running, undefined);
});

test("work that only observes its lock also stops with the caller's signal", async () => {
  const stop = new AbortController();
  const { server, running, clients } = run(
    async (zk) => {
      const lock = await new Mutex(zk, '/lock').acquire();
      await aborted(lock.lost);
    },
    { signal: stop.signal, stopWithinMs: 3000 },
  );
  await server.pass(0);
  stop.abort();
  await server.pass(2999);
  assert.equal(clients[0]?.state.status, 'connected');
  await server.pass(1);
  assert.equal(await running, undefined);
  assert.deepEqual(server.children('/lock'), []);
});

test('invalid options end the run at once', async () => {
  for (const options of [{ restartDelayMaxMs: -1 }, { sessionTimeoutMs: 0 }]) {
    assert.equal(await run(async () => 1, options).running, 'BadArgumentsError');
  }
});

test('ephemeral znodes that have survived an outage are deleted before the next run', async () => {
  const { server, clients, reasons } = run(async (zk, signal) => {
    await zk.create('/present', '', { mode: 'ephemeral' });
    await aborted(signal);
  });
  await server.pass(0);
  server.isDown = true;
  await server.disconnect(clients[0] as ZooKeeper);
  // The client considers the session expired, but the server was down and keeps it.
  await server.pass(60_000);
  assert.deepEqual([...new Set(reasons)], ['SessionExpiredError', 'ConnectionLossError']);
  assert.deepEqual(server.children('/'), ['present']);
  server.isDown = false;
  await server.pass(5000);
  assert.equal(clients.length, 2);
  assert.equal(server.znode('/present').owner, clients[1]?.sessionId);
});

test('rejected credentials end the run even if the work returns without an error', async () => {
  const ports = new FakePorts();
  const auth = [{ scheme: 'digest', auth: 'user:password' }];
  const running = outcome(runWithSession('one:1', (_, signal) => aborted(signal), { ports, auth }));
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  ports.stream.reply(-4, ErrorCode.authFailed);
  assert.equal(await running, 'AuthFailedError');
});

test('a signal that aborts in onRestart stops the run without a delay', async () => {
  const stop = new AbortController();
  const { server, running } = run(() => Promise.reject(new LeaseLostError('lost')), {
    signal: stop.signal,
    onRestart: () => stop.abort(),
  });
  await server.pass(0);
  assert.equal(await running, undefined);
});

test('work that uses its client after closing it fails instead of restarting', async () => {
  const { server, running } = run(async (zk) => {
    await zk.close();
    await zk.exists('/');
  });
  await server.pass(0);
  assert.equal(await running, 'SessionExpiredError');
});

test('a disposal that fails with the session neither ends the run nor hides an error of the work', async () => {
  const failing = (fault: () => Error) => async (zk: ZooKeeper, signal: AbortSignal) => {
    await aborted(signal);
    // `await using` throws this error when both the block and the disposal have failed.
    const error = await zk.delete('/held').catch((reason: unknown) => reason);
    throw Object.assign(new Error(), { name: 'SuppressedError', error, suppressed: fault() });
  };
  const lost = run(failing(() => new LeaseLostError('lost')));
  await lost.server.pass(0);
  await lost.server.expire(lost.clients[0] as ZooKeeper);
  await lost.server.pass(5000);
  assert.equal(lost.clients.length, 2);
  const faulty = run(failing(() => new RangeError('a fault of the program')));
  await faulty.server.pass(0);
  await faulty.server.expire(faulty.clients[0] as ZooKeeper);
  await faulty.server.pass(5000);
  assert.equal(await faulty.running, 'SuppressedError');
});

test('a silent server delays a stop by at most a second after stopWithinMs', async () => {
  const stop = new AbortController();
  const options = { signal: stop.signal, stopWithinMs: 500 };
  const { server, running, clients } = run((_, signal) => aborted(signal), options);
  await server.pass(0);
  server.isSilent = true;
  stop.abort();
  await server.pass(1500);
  assert.equal(clients[0]?.state.status, 'closed');
  assert.equal(await running, undefined);
});

test('each session timeout without a server is reported with its cause, until one accepts', async () => {
  const reasons: Error[] = [];
  const { server, running } = run(async () => 42, {
    onRestart: (reason) => reasons.push(reason as Error),
  });
  server.isDown = true;
  await server.pass(20_000);
  assert.deepEqual(
    reasons.map(({ cause }) => /reset by the test/.test(String(cause))),
    [true, true],
  );
  server.isDown = false;
  await server.pass(2000);
  assert.deepEqual([await running, reasons.length], [42, 2]);
});

test('without onRestart, only a run that reaches no server warns', async () => {
  for (const isDown of [true, false]) {
    const server = new MemoryServer();
    server.isDown = isDown;
    const warnings: string[] = [];
    const ports = { ...server.ports(), warn: (message: string) => warnings.push(message) };
    void runWithSession('one:1', (_, signal) => aborted(signal), { ports, sessionTimeoutMs: 9000 });
    await server.pass(10_000);
    assert.match(warnings.join(), isDown ? /^Cannot connect: .*reset by the test/ : /^$/);
  }
});

test('onRestart can end a run that reaches no server', async () => {
  const onRestart = (reason: unknown): never => {
    throw reason;
  };
  const { server, running } = run(async () => 42, { onRestart });
  server.isDown = true;
  await server.pass(10_000);
  assert.equal(await running, 'ConnectionLossError');
});
