import { type SnapshotTarget, transactionBytesMin, typeIn } from '@meerkat/engine';
import { JuteReader, OpCode, type Zxid } from '@meerkat/protocol';
import type { Election } from '../base/gaps.ts';
import { encodeRoot, isEncodedInSubtree } from '../base/paths.ts';
import { decodeTransaction, type Transaction } from '../base/transaction.ts';
import { type BaseSnapshot, loadSnapshotFor } from './load-snapshot.ts';
import { replayRecords } from './read-records.ts';
import type { Source } from './source.ts';

export { SubtreeTooLargeError } from './subtree-state.ts';

/** Keeps facts about the znodes below a path. */
export interface ReplayTarget {
  readonly root: string;
  snapshotTarget(): SnapshotTarget;
  apply(transaction: Transaction): void;
}

/** Brings a target to the state at a zxid. Returns the snapshot and the elections, unchecked. */
export async function replaySubtree(
  source: Source,
  target: ReplayTarget,
  zxid: Zxid,
): Promise<{ snapshot: BaseSnapshot; elections: readonly Election[] }> {
  const snapshot = await loadSnapshotFor(source, zxid, target.snapshotTarget());
  const range = { afterZxid: snapshot.zxid, throughZxid: zxid };
  const encodedRoot = encodeRoot(target.root);
  const reader = new JuteReader();
  const { elections } = await replayRecords(source, range, ({ bytes, start, end }) => {
    if (startsWithPath.has(typeIn(bytes, start))) {
      const length = reader.reset(bytes, start + transactionBytesMin, end).readInt();
      if (!isEncodedInSubtree(bytes, reader.position, length, encodedRoot)) return;
    }
    target.apply(decodeTransaction(bytes, start, end));
  });
  return { snapshot, elections };
}

/** Frequent transactions with one path. Outside of the subtree, they need not be decoded. */
const startsWithPath = new Set<number>([
  OpCode.create,
  OpCode.create2,
  OpCode.setData,
  OpCode.delete,
]);
