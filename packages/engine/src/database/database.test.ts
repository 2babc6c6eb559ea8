import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import type { Clock } from '../base/ports.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { TransactionApplier } from '../transactions/transaction-applier.ts';
import { AclTable } from '../tree/znodes/acl-table.ts';
import { RecentChanges } from '../watches/recent-changes.ts';
import { Database } from './database.ts';

test('a tree that a leader sent while it changed is saved without a digest until it is complete', () => {
  const tree = { beginLoad: () => ({ finish: () => {} }), digest: { hi: 1, lo: 2 } };
  const recentChanges = new RecentChanges(new AclTable(), 0);
  const state = { tree, recentChanges, config: { digestEnabled: true }, lastProcessedZxid: 0 };
  const applier = new TransactionApplier(state as unknown as ReplicaState, {
    deliver: () => {},
    disconnect: () => {},
    onAclChanged: () => {},
  });
  const database = new Database(state as unknown as ReplicaState, applier, {
    monotonicMs: () => 0,
  } as unknown as Clock);
  database.beginAcls();
  database.finishLoad(asZxid(3), null);
  const none = { zxid: 0, version: 2, digestHi: 0, digestLo: 0 };
  assert.deepEqual(database.digest(), none);
  // The leader may have applied further transactions while it sent the tree.
  state.lastProcessedZxid = 4;
  assert.deepEqual(database.digest(), none);
  applier.compareDigestsFrom(5);
  assert.deepEqual(database.digest(), { zxid: 4, version: 2, digestHi: 1, digestLo: 2 });
});
