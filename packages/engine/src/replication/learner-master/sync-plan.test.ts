import assert from 'node:assert/strict';
import test from 'node:test';
import { asZxid, makeZxid } from '@meerkat/protocol';
import { RecentTransactions } from '../state/recent-transactions.ts';
import { canCutLastEpoch, planSync } from './sync-plan.ts';

const z = makeZxid;
const body = new Uint8Array(40);

/** Transactions in memory. The last `proposed` of them are not committed. */
function recentOf(zxids: readonly number[], proposed = 0, countMax = 500): RecentTransactions {
  const recent = new RecentTransactions(countMax, 1e9);
  for (const zxid of zxids) recent.add(body, 0, body.length, asZxid(zxid));
  for (let i = 0; i < zxids.length - proposed; i++) recent.commitNext();
  return recent;
}

/** A short form of the plan: first packet, zxid, and the transactions from memory that follow. */
function plan(
  peer: number,
  recent: RecentTransactions,
  options: { lastProcessed?: number; isOnDisk?: boolean; canCut?: boolean } = {},
): string {
  const last = recent.hasCommitted ? recent.zxidOf(recent.committedEnd - 1) : 0;
  const lastProcessed = asZxid(options.lastProcessed ?? last);
  const { kind, zxid, from, disk } = planSync(
    asZxid(peer),
    lastProcessed,
    recent,
    () => options.isOnDisk ?? false,
    options.canCut ?? true,
  );
  const next = from === recent.end ? 'nothing' : recent.zxidOf(from).toString(16);
  return `${kind} ${zxid.toString(16)}, ${disk ? 'the logs, ' : ''}then ${next}`;
}

const epochTwo = recentOf([z(2, 1), z(2, 2), z(2, 3), z(2, 4)]);

test("a learner at the leader's last transaction gets an empty DIFF", () => {
  assert.equal(plan(z(2, 4), epochTwo), 'DIFF 200000004, then nothing');
  // The start of the leader's own epoch, which is its zxid before the first transaction.
  assert.equal(plan(z(3, 0), epochTwo, { lastProcessed: z(3, 0) }), 'DIFF 300000000, then nothing');
  assert.equal(plan(0, recentOf([]), { lastProcessed: 0 }), 'DIFF 0, then nothing');
});

test('proposals follow every kind of synchronisation', () => {
  const recent = recentOf([z(2, 1), z(2, 2), z(2, 3)], 1);
  assert.equal(plan(z(2, 2), recent), 'DIFF 200000002, then 200000003');
  assert.equal(plan(z(2, 1), recent), 'DIFF 200000002, then 200000002');
  assert.equal(plan(z(1, 7), recent), 'SNAP 200000002, then 200000003');
  // The transaction is not committed, so the learner may have it from another leader: it is cut and
  // sent again.
  assert.equal(plan(z(2, 3), recent), 'TRUNC 200000002, then 200000003');
});

test('a learner ahead of the last commit gets a TRUNC', () => {
  assert.equal(plan(z(2, 9), epochTwo), 'TRUNC 200000004, then nothing');
  assert.equal(plan(z(3, 9), epochTwo), 'TRUNC 200000004, then nothing');
});

test('a learner at the start of a later epoch gets no TRUNC, because no log contains it', () => {
  assert.equal(plan(z(3, 0), epochTwo), 'SNAP 200000004, then nothing');
});

test('a learner within the transactions in memory gets the later ones', () => {
  assert.equal(plan(z(2, 1), epochTwo), 'DIFF 200000004, then 200000002');
  assert.equal(plan(z(2, 3), epochTwo), 'DIFF 200000004, then 200000004');
});

test('a learner at the start of an epoch has everything before it', () => {
  const recent = recentOf([z(1, 8), z(1, 9), z(3, 1), z(3, 2)]);
  assert.equal(plan(z(3, 0), recent), 'DIFF 300000002, then 300000001');
  assert.equal(plan(z(2, 0), recent), 'DIFF 300000002, then 300000001');
});

test('a learner cuts the proposals that a later epoch has left out, or gets a snapshot if it cannot', () => {
  const recent = recentOf([z(1, 1), z(1, 2), z(1, 3), z(3, 1)]);
  for (const peer of [z(1, 4), z(2, 7)]) {
    assert.equal(plan(peer, recent), 'TRUNC 100000003, then 300000001');
    assert.equal(plan(peer, recent, { canCut: false }), 'SNAP 300000001, then nothing');
  }
});

test('the logs follow a cut that is before the transactions in memory', () => {
  const zxids = [z(1, 2), z(1, 3), z(2, 1), z(2, 2), z(2, 3)];
  const [recent, onDisk] = [recentOf(zxids, 0, 2), { isOnDisk: true }];
  assert.equal(plan(z(1, 4), recent, onDisk), 'TRUNC 100000003, the logs, then 200000002');
  assert.equal(plan(z(1, 4), recent), 'SNAP 200000003, then nothing');
  for (const peer of [z(1, 2), z(1, 3), z(2, 0), z(2, 1)]) {
    assert.equal(plan(peer, recent, onDisk), 'DIFF 200000003, the logs, then 200000002');
  }
});

test('an earlier epoch is not cut by ZooKeeper, after a later one was entered, or across a fork', () => {
  const own = { marks: [] };
  assert.equal(canCutLastEpoch(z(1, 4), { ...own, epoch: 1 }, own), true);
  assert.equal(canCutLastEpoch(z(1, 4), null, own), false);
  assert.equal(canCutLastEpoch(z(1, 4), { ...own, epoch: 2 }, own), false);
  assert.equal(canCutLastEpoch(z(1, 4), { ...own, epoch: 1 }, { marks: [[42, 'f0']] }), false);
});

test('a learner at the start of the first epoch in memory gets all transactions in memory', () => {
  assert.equal(plan(z(2, 0), epochTwo), 'SNAP 200000004, then nothing');
  assert.equal(
    plan(z(2, 0), epochTwo, { isOnDisk: true }),
    'DIFF 200000004, the logs, then 200000001',
  );
});

test('a learner behind the transactions in memory gets the logs if they are complete, else a snapshot', () => {
  assert.equal(plan(z(1, 9), epochTwo), 'SNAP 200000004, then nothing');
  assert.equal(
    plan(z(1, 9), epochTwo, { isOnDisk: true }),
    'DIFF 200000004, the logs, then 200000001',
  );
  assert.equal(plan(0, epochTwo, { isOnDisk: true }), 'DIFF 200000004, the logs, then 200000001');
});

test('the logs are read only when the transactions in memory are not enough', () => {
  const refuse = (): boolean => assert.fail('the logs were looked at');
  for (const peer of [z(2, 1), z(2, 4), z(2, 9), z(3, 0), -1]) {
    planSync(asZxid(peer), z(2, 4), epochTwo, refuse, true);
  }
});

test('a learner without a database gets a snapshot, even from an empty leader', () => {
  assert.equal(plan(-1, epochTwo, { isOnDisk: true }), 'SNAP 200000004, then nothing');
  assert.equal(plan(-1, recentOf([]), { lastProcessed: 0 }), 'SNAP 0, then nothing');
  assert.equal(plan(-7, recentOf([])), 'SNAP 0, then nothing');
});

test('a leader without transactions in memory sends a snapshot to every learner at another zxid', () => {
  const options = { lastProcessed: z(2, 4) };
  assert.equal(plan(z(2, 3), recentOf([]), options), 'SNAP 200000004, then nothing');
  // Java sends TRUNC here. A snapshot is correct too, and does not depend on the learner's log.
  assert.equal(plan(z(2, 9), recentOf([]), options), 'SNAP 200000004, then nothing');
});
