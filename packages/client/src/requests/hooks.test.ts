import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, EventType } from '@meerkat/protocol';
import { NoNodeError } from '../base/errors.ts';
import { openTelemetryHooks } from '../opentelemetry.ts';
import { connectedClient, fakeClient, outcome } from '../testing/fake-client.ts';
import { turn } from '../testing/fake-ports.ts';
import type { ClientHooks } from './hooks.ts';

/** Hooks that record their calls. */
function recording(): { hooks: ClientHooks; records: unknown[] } {
  const records: unknown[] = [];
  const hooks: ClientHooks = {
    onCall({ operation, path }) {
      records.push(`${operation} ${path}`);
      return ({ durationMs, error, wasSent }) =>
        records.push([
          operation,
          durationMs,
          error === null ? 'ok' : (error as Error).name,
          wasSent,
        ]);
    },
    onDial: ({ server, durationMs, error }) =>
      records.push(['dial', server, durationMs, error === null ? 'ok' : error.message]),
    onState: ({ status }) => records.push(status),
    onWatchEvent: ({ type, path, watchers }) => records.push([type, path, watchers]),
  };
  return { hooks, records };
}

test('hooks receive each dial, state, call and watch event once', async () => {
  const { hooks, records } = recording();
  const { zk, ports } = fakeClient({ hooks, reconnectJitterMs: 0 }, 'one:1/app');
  await ports.pass(5);
  await ports.pass(20);
  const { stream } = ports;
  await stream.acceptHandshake();
  assert.deepEqual(records.splice(0), [['dial', 'one:1', 25, 'ok'], 'connected']);
  const call = zk.getData('/a', { watch: () => {} });
  assert.deepEqual(records.splice(0), ['getData /a'], 'in the turn of the caller');
  await ports.pass(30);
  stream.reply(stream.next().xid, ErrorCode.noNode);
  await assert.rejects(call, NoNodeError);
  assert.deepEqual(records.splice(0), [['getData', 30, 'NoNodeError', true]]);
  stream.notify(EventType.nodeCreated, '/app/b');
  assert.deepEqual(records.splice(0), [['nodeCreated', '/b', 0]]);
  const ping = zk.ping();
  await turn();
  stream.reply(-2);
  await ping;
  assert.deepEqual(records.splice(0), ['ping ', ['ping', 0, 'ok', true]]);
  const lost = outcome(zk.exists('/c'));
  await turn();
  await stream.fail(new Error('reset'));
  assert.equal(await lost, 'ConnectionLossError');
  const end = ['exists', 0, 'ConnectionLossError', true];
  assert.deepEqual(records.splice(0), ['exists /c', 'disconnected', end]);
  await ports.pass(0);
  await ports.stream.fail(new Error('refused'));
  assert.deepEqual(records.splice(0), [['dial', 'one:1', 0, 'refused']]);
  const given = new AbortController();
  const unsent = outcome(zk.setData('/d', 'x', { signal: given.signal }));
  given.abort(new Error('enough'));
  assert.equal(await unsent, 'Error');
  assert.deepEqual(records.splice(0), ['setData /d', ['setData', 0, 'Error', false]]);
  await zk.close();
  assert.deepEqual(records.splice(0), ['closed']);
});

test('calls with invalid arguments are not reported to hooks', async () => {
  const { hooks, records } = recording();
  const { zk } = await connectedClient({ hooks });
  records.splice(0);
  assert.equal(await outcome(zk.getData('a/')), 'BadArgumentsError');
  assert.deepEqual(records, []);
});

test('errors of hooks are reported and do not affect calls', async () => {
  const errors: unknown[] = [];
  const fail = (): never => {
    throw new Error('hook');
  };
  const hooks = { onCall: () => fail, onDial: fail, onState: fail, onWatchEvent: fail };
  const onListenerError = (error: unknown): void => void errors.push(error);
  const { zk, stream } = await connectedClient({ hooks, onListenerError });
  assert.equal(errors.length, 2);
  const calls = [zk.exists('/a'), zk.exists('/b')];
  await turn();
  for (let i = 0; i < 2; i++) stream.reply(stream.next().xid, ErrorCode.noNode);
  assert.deepEqual(await Promise.all(calls), [null, null]);
  stream.notify(EventType.nodeCreated, '/a');
  assert.equal(errors.length, 5);
});

test('hooks that are not functions are rejected', () => {
  const hooks = { onCall: 'log' } as unknown as ClientHooks;
  assert.throws(() => fakeClient({ hooks }), {
    message: /^Cannot connect: hooks\.onCall is .*, expected a function/,
  });
});

test('openTelemetryHooks() creates a span per call and counts the other events', async () => {
  const records: unknown[] = [];
  const tell =
    (what: string) =>
    (...args: unknown[]): number =>
      records.push([what, ...args]);
  const span = {
    setAttribute: tell('attribute'),
    setStatus: tell('status'),
    recordException: (error: Error): void => void records.push(['exception', error.name]),
    end: (): void => void records.push(['end']),
  };
  const tracer = {
    startSpan(...args: unknown[]) {
      records.push(['span', ...args]);
      return span;
    },
  };
  const meter = {
    createHistogram: (name: string) => ({ record: tell(name) }),
    createCounter: (name: string) => ({ add: tell(name) }),
  };
  const { zk, stream } = await connectedClient({ hooks: openTelemetryHooks({ tracer, meter }) });
  const zookeeper = { 'db.system.name': 'zookeeper' };
  const dial = { ...zookeeper, 'server.address': 'one', 'server.port': 1 };
  assert.deepEqual(records.splice(0), [['zookeeper.client.dials', 1, dial]]);
  const calls = [outcome(zk.exists('/a')), outcome(zk.delete('/b'))];
  const exists = { ...zookeeper, 'db.operation.name': 'exists' };
  const remove = { ...zookeeper, 'db.operation.name': 'delete' };
  assert.deepEqual(records.splice(0), [
    ['span', 'exists', { kind: 2, attributes: { ...exists, 'zookeeper.path': '/a' } }],
    ['span', 'delete', { kind: 2, attributes: { ...remove, 'zookeeper.path': '/b' } }],
  ]);
  await turn();
  for (let i = 0; i < 2; i++) stream.reply(stream.next().xid, ErrorCode.noNode);
  await Promise.all(calls);
  const message = 'Cannot delete /b: NONODE, the znode does not exist';
  assert.deepEqual(records.splice(0), [
    ['db.client.operation.duration', 0, exists],
    ['end'],
    ['db.client.operation.duration', 0, { ...remove, 'error.type': 'NoNodeError' }],
    ['attribute', 'error.type', 'NoNodeError'],
    ['attribute', 'zookeeper.request.sent', true],
    ['status', { code: 2, message }],
    ['exception', 'NoNodeError'],
    ['end'],
  ]);
  stream.notify(EventType.nodeCreated, '/a');
  const event = { ...zookeeper, 'zookeeper.event.type': 'nodeCreated' };
  assert.deepEqual(records.splice(0), [['zookeeper.client.watch_events', 1, event]]);
});

test('openTelemetryHooks() advises buckets for seconds, and separates an IPv6 address from its port', () => {
  let boundaries: number[] | undefined;
  let dial: object | undefined;
  const { onDial } = openTelemetryHooks({
    meter: {
      createHistogram(_name, options) {
        boundaries = options?.advice?.explicitBucketBoundaries;
        return { record() {} };
      },
      createCounter: () => ({
        add(_count, attributes) {
          dial = attributes;
        },
      }),
    },
  });
  assert.deepEqual(boundaries, [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10]);
  onDial?.({ server: '[::1]:2181', durationMs: 1, error: null });
  assert.deepEqual(dial, {
    'db.system.name': 'zookeeper',
    'server.address': '::1',
    'server.port': 2181,
  });
});
