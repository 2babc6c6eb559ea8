import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, OpCode } from '@meerkat/protocol';
import { SessionTable } from '../sessions/session-table.ts';
import { defaultOptions } from '../tree/testing/tree-testing.ts';
import { Tree, ZnodeChange } from '../tree/tree.ts';
import { AclTable } from '../tree/znodes/acl-table.ts';
import { RecentChanges } from '../watches/recent-changes.ts';
import type { ReplicaState } from './replica-state.ts';
import { TransactionApplier } from './transaction-applier.ts';

test('a session ends although a replay has put one of its ephemerals below another', () => {
  const tree = new Tree(defaultOptions);
  for (const path of ['/a', '/a/b']) tree.createNode(ZnodeChange.of(path, null, { ownerLo: 7 }));
  const recentChanges = new RecentChanges(new AclTable(), 0);
  const state = {
    tree,
    recentChanges,
    sessions: new SessionTable(2000),
    watches: { watchCount: 0 },
    config: {},
  };
  const applier = new TransactionApplier(state as unknown as ReplicaState, {
    deliver: () => {},
    disconnect: () => {},
    onAclChanged: () => {},
  });
  const header = new JuteWriter();
  // Session, cxid, zxid, time and type.
  for (const value of [0, 7, 1, 0, 3, 0, 0, OpCode.closeSession]) header.writeInt(value);
  applier.apply(header.bytes, 0, header.length, null);
  assert.equal(tree.ephemerals.count, 0);
});
