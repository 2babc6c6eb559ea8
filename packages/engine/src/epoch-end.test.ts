import assert from 'node:assert/strict';
import { test } from 'node:test';
import { epochOf, JuteReader, JuteWriter, makeZxid, OpCode, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleConfig } from './base/ensemble-config.ts';
import { defaultReplicaConfig } from './base/replica-config.ts';
import { createReplicaState } from './create-replica-state.ts';
import { FakeClock } from './election/testing/fake-clock.ts';
import { type ProposalListener, WritePipeline } from './requests/writes/write-pipeline.ts';
import { newWriteRequest } from './requests/writes/write-route.ts';
import { TransactionApplier } from './transactions/transaction-applier.ts';

/** Prepares `count` writes in one turn, behind `lastZxid`. */
function prepareWrites(lastZxid: Zxid, count: number, proposals: ProposalListener | null) {
  const ports = { clock: new FakeClock(), random: { below: () => 0 } };
  const events = { onSoftQuotaExceeded() {}, onWriteRefused() {} };
  const state = createReplicaState(ports, defaultReplicaConfig, events, new Map(), undefined);
  state.lastProcessedZxid = lastZxid;
  const logged: Zxid[] = [];
  const writer = new JuteWriter(1024);
  const log = {
    writer,
    pendingBytes: 0,
    beginRecord: () => writer.clear().length,
    endRecord: (_start: number, zxid: Zxid) => logged.push(zxid),
    cancelRecord() {},
  };
  const applier = new TransactionApplier(state, {
    deliver() {},
    disconnect() {},
    onAclChanged() {},
  });
  const replies = {
    onWriteApplied() {},
    onSessionEnding() {},
    onMoveConfirmed() {},
    revalidated() {},
  };
  const pipeline = new WritePipeline(state, log, applier, replies, proposals);
  const request = { ...newWriteRequest(), type: OpCode.delete };
  const record = new JuteWriter(16);
  record.writeString('/a');
  record.writeInt(-1);
  for (let i = 0; i < count; i++) pipeline.prepare(request, new JuteReader(record.toBytes()), 0);
  return { logged, pendingCount: pipeline.pending.count };
}

test('writes beyond the last zxid of an epoch stay pending, and are not logged or proposed', () => {
  const proposed: Zxid[] = [];
  const lastZxid = makeZxid(3, defaultEnsembleConfig.epochTransactionsMax - 1);
  const { logged, pendingCount } = prepareWrites(lastZxid, 70_000, {
    onPrepared: (_bytes, _start, _end, zxid) => proposed.push(zxid) > 0,
    beforeStep: () => {},
    requestRound: () => 0,
    confirmReads() {},
    logMove() {},
    confirmQuorum() {},
    outstandingBytes: 0,
    reconfigure: () => '',
  });
  assert.deepEqual([...new Set(proposed.map(epochOf))], [3]);
  assert.equal(proposed.at(-1), makeZxid(3, 0xfffffffe));
  assert.deepEqual(logged, proposed);
  assert.equal(pendingCount, 70_000);
});

test('the zxids of a standalone server continue in the next epoch', () => {
  const { logged } = prepareWrites(makeZxid(0, 0xfffffffe), 3, null);
  assert.deepEqual(logged, [makeZxid(0, 0xffffffff), makeZxid(1, 0), makeZxid(1, 1)]);
});
