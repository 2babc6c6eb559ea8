import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConnectionState } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { FakeClock } from '../../testing/fake-ports.ts';
import { LeaseState, type LostWhen } from './lease-state.ts';

const connected = { sessionId: 1n, sessionTimeoutMs: 9000, server: 'one:1', resumed: true };
const serving: ConnectionState = { ...connected, status: 'connected' };
const readOnly: ConnectionState = { ...connected, status: 'connectedReadOnly' };
const lost: ConnectionState = { status: 'disconnected', cause: new Error('reset') };

/** The lease of a client whose connection states are set by the test. */
function leaseOf(lostWhen: LostWhen, first: ConnectionState = serving) {
  const clock = new FakeClock();
  let setState: (state: ConnectionState) => void = () => {};
  const onState = (listener: typeof setState): (() => void) => {
    setState = listener;
    return () => {
      setState = () => {};
    };
  };
  const zk = { state: first, sessionTimeoutMs: 9000, sinceContactMs: 0, ports: { clock }, onState };
  const lease = new LeaseState(zk as unknown as ZooKeeper, '/m', lostWhen);
  return { zk, lease, clock, setState: (state: ConnectionState) => setState(state) };
}

test('a lease counts a read-only server as disconnected', () => {
  const { lease, setState } = leaseOf('disconnected');
  setState(readOnly);
  assert.equal(lease.isHeld, false);
  const patient = leaseOf('expired');
  patient.setState(lost);
  patient.setState(readOnly);
  patient.clock.fireNext(patient.clock.nowMs() + 3000);
  assert.equal(patient.lease.isHeld, false);
  assert.match((patient.lease.lost.reason as Error).message, /disconnected for 3000 ms/);
});

test('a lease survives a reconnection in time', () => {
  const { lease, setState, clock } = leaseOf('expired');
  setState(lost);
  setState(serving);
  clock.fireNext(clock.nowMs() + 9000);
  assert.equal(lease.isHeld, true);
  setState({ status: 'expired', by: 'server' });
  assert.equal(lease.isHeld, false);
});

test('a lease without a connection is lost at once, and a released one never', async () => {
  assert.equal(leaseOf('disconnected', lost).lease.isHeld, false);
  const { lease, setState, clock } = leaseOf('expired');
  setState(lost);
  lease.release();
  await lease.ended;
  assert.equal(clock.pending, 0);
  setState({ status: 'closed' });
  lease.lose('anything');
  assert.equal(lease.lost.aborted, false);
});

test('a stored signal aborts when a connected server stops answering', () => {
  const { zk, lease, clock } = leaseOf('disconnected');
  const signal = lease.lost;
  zk.sinceContactMs = 6000;
  clock.fireNext(clock.nowMs() + 6000);
  assert.deepEqual([signal.aborted, clock.pending], [true, 0]);
});
