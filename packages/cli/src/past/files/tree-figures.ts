import { decodeTransaction } from '@meerkat/archive';
import {
  type Disk,
  LogFileReader,
  listLogs,
  type NodeId,
  noNode,
  type RecoveryReport,
  rootNode,
  type Tree,
} from '@meerkat/engine';
import { type Acl, epochOf, parentOf } from '@meerkat/protocol';
import { cliLimits } from '../../base/limits.ts';

/** The extremes of a tree. */
export interface TreeFigures {
  readonly zxid: number;
  readonly rootAcl: readonly Acl[];
  /** Bytes of data. */
  readonly largestValue: Extreme;
  /** Bytes of the names in a reply to getChildren. */
  readonly largestList: Extreme;
  readonly highestCounter: Extreme;
  readonly recent: RecentActivity;
}

/** The znode with the highest value of a figure. */
export interface Extreme {
  readonly path: string;
  readonly value: number;
}

/** The content of the newest logs. */
export interface RecentActivity {
  /** The time of their first transaction, ms since 1970; Infinity if there is none. */
  sinceMs: number;
  transactions: number;
  epochs: number;
  /** New children of the znode with the highest counter. */
  creates: number;
}

/** Measures a recovered tree. */
export function measureTree(tree: Tree, recovery: RecoveryReport, disk: Disk): TreeFigures {
  const { znodes } = tree;
  const highestCounter = extremeOf(tree, (node) => znodes.createCounter(node) >>> 0);
  return {
    zxid: recovery.lastZxid,
    rootAcl: tree.acls.get(znodes.aclId(rootNode)),
    largestValue: extremeOf(tree, (node) => znodes.dataLength(node)),
    largestList: extremeOf(tree, (node) => listBytes(tree, node)),
    highestCounter,
    recent: recentActivity(disk, recovery, highestCounter.path),
  };
}

function extremeOf({ znodes }: Tree, measure: (node: NodeId) => number): Extreme {
  let best = { node: rootNode, value: 0 };
  for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
    const value = measure(node);
    if (value > best.value) best = { node, value };
  }
  return { path: znodes.pathOf(best.node), value: best.value };
}

function listBytes({ znodes }: Tree, parent: NodeId): number {
  const prefixBytes = znodes.pathLength(parent) + 1;
  let bytes = 0;
  for (let child = znodes.firstChild(parent); child !== noNode; child = znodes.nextSibling(child)) {
    bytes += 4 + znodes.pathLength(child) - prefixBytes;
  }
  return bytes;
}

function recentActivity(
  disk: Disk,
  { directories, lastZxid }: RecoveryReport,
  parent: string,
): RecentActivity {
  const recent = { sinceMs: Number.POSITIVE_INFINITY, transactions: 0, epochs: 0, creates: 0 };
  for (const log of listLogs(disk, directories.logs).slice(-cliLimits.recentLogsMax)) {
    recent.epochs = Math.max(recent.epochs, epochOf(lastZxid) - epochOf(log.zxid));
    const reader = new LogFileReader(disk, log.path);
    try {
      while (reader.next()) {
        const { timeMs, changes } = decodeTransaction(reader.bytes, reader.start, reader.end);
        recent.sinceMs = Math.min(recent.sinceMs, timeMs);
        recent.transactions++;
        for (const { type, path } of changes) {
          if (type === 'create' && parentOf(path) === parent) recent.creates++;
        }
      }
    } finally {
      reader.close();
    }
  }
  return recent;
}
