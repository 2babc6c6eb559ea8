/**
 * The table of operations: one row for each operation code. The dispatcher, the throttle, the
 * counters and the four-letter words read from it what kind of request they have, and fair
 * service what it costs.
 *
 * A new code in `OpCode` does not compile without a row here. A new write needs a `TransactionCode`
 * as well, and then a case wherever transactions are prepared, checked and applied. See "Add a
 * write" in CONTRIBUTING.md.
 */

import { OpCode } from '@meerkat/protocol';
import type { ClientRequest } from '../connections/client-request.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { TransactionCode } from '../transactions/transaction-codes.ts';
import { keeperExists, keeperGetData } from './reads/keeper-discovery.ts';
import { multiRead } from './reads/multi-read.ts';
import {
  exists,
  getAcl,
  getAllChildrenNumber,
  getChildren,
  getChildren2,
  getData,
  getEphemerals,
  type ReadOperation,
  sync,
  whoAmI,
} from './reads/read-operations.ts';
import { addWatch, checkWatches, removeWatches } from './reads/watch-operations.ts';
import { multiLength, removalLength } from './writes/multi-length.ts';

interface Operation {
  /** The name in `cons` (`Request.op2String`); `NA` for codes that no connection sends last. */
  readonly name: string;
  /**
   * Cost of a request without its bytes; for a multi, of each operation. The unit is the work for a
   * short read, about half a microsecond.
   */
  readonly cost: number;
  /** Runs although the server is busy (`RequestThrottler`). */
  readonly isUnthrottled?: true;
  /**
   * Its cost grows with the size of the request or of the reply. It changes no znode, so it can
   * wait for another turn.
   */
  readonly isLong?: true;
}

/** Answered from the applied state by `run`. */
interface Read extends Operation {
  readonly kind: 'read';
  /** Absent for one of Keeper's reads, which is unknown without `keeperExtensions`. */
  readonly run?: ReadOperation;
  /** Replaces `run` with `keeperExtensions`. `KeeperReads` takes those that run in slices first. */
  readonly keeper?: ReadOperation;
  /** Its answer shows nothing of the tree, so it need not be current. */
  readonly isOfSession?: true;
}

/** Becomes a transaction; clients may ask for it. */
interface Write extends Operation {
  readonly kind: 'write';
}

/**
 * Becomes a transaction, on behalf of the server or within a multi; no client may ask for it alone.
 */
interface Internal extends Operation {
  readonly kind: 'internal';
}

/** Answered by the dispatcher itself, or not supported. */
interface Special extends Operation {
  readonly kind: 'special';
}

/** Keeper's writes become parts of a multi (`keeper-receipt.ts`). */
type KeeperWriteCode = (typeof OpCode)[
  | 'checkNotExists'
  | 'checkStat'
  | 'createIfNotExists'
  | 'tryRemove'
  | 'removeRecursive'];

type OperationOf<Code> = Code extends TransactionCode | KeeperWriteCode
  ? Write | Internal
  : Read | Special;

const operations: {
  readonly [Name in keyof typeof OpCode]: OperationOf<(typeof OpCode)[Name]>;
} = {
  create: { kind: 'write', name: 'CREA', cost: 4 },
  create2: { kind: 'write', name: 'CREA', cost: 4 },
  createContainer: { kind: 'write', name: 'CREA', cost: 4 },
  createTTL: { kind: 'write', name: 'CREA', cost: 4 },
  delete: { kind: 'write', name: 'DELE', cost: 4 },
  setData: { kind: 'write', name: 'SETD', cost: 4 },
  setACL: { kind: 'write', name: 'SETA', cost: 4 },
  multi: { kind: 'write', name: 'MULT', cost: 4 },
  reconfig: { kind: 'write', name: 'RECO', cost: 256 },
  closeSession: { kind: 'write', name: 'CLOS', cost: 4, isUnthrottled: true },
  checkNotExists: { kind: 'write', name: 'CHEC', cost: 4 },
  checkStat: { kind: 'write', name: 'CHEC', cost: 4 },
  createIfNotExists: { kind: 'write', name: 'CREA', cost: 4 },
  tryRemove: { kind: 'write', name: 'DELE', cost: 4 },
  removeRecursive: { kind: 'write', name: 'DELE', cost: 4 },

  createSession: { kind: 'internal', name: 'SESS', cost: 4 },
  deleteContainer: { kind: 'internal', name: 'DELE', cost: 4 },
  check: { kind: 'internal', name: 'CHEC', cost: 4 },
  error: { kind: 'internal', name: 'NA', cost: 4 },

  exists: { kind: 'read', name: 'EXIS', cost: 1, run: exists, keeper: keeperExists },
  getData: { kind: 'read', name: 'GETD', cost: 1, run: getData, keeper: keeperGetData },
  getACL: { kind: 'read', name: 'GETA', cost: 2, run: getAcl },
  getChildren: { kind: 'read', name: 'GETC', cost: 2, run: getChildren, isLong: true },
  getChildren2: { kind: 'read', name: 'GETC', cost: 2, run: getChildren2, isLong: true },
  getAllChildrenNumber: { kind: 'read', name: 'GETACN', cost: 1, run: getAllChildrenNumber },
  getEphemerals: { kind: 'read', name: 'GETE', cost: 1, run: getEphemerals, isLong: true },
  multiRead: { kind: 'read', name: 'MLTR', cost: 1, run: multiRead, isLong: true },
  filteredList: { kind: 'read', name: 'GETC', cost: 2, keeper: getChildren2, isLong: true },
  listWithStatsAndData: { kind: 'read', name: 'GETC', cost: 2, isLong: true },
  listRecursive: { kind: 'read', name: 'GETC', cost: 2, isLong: true },
  sync: { kind: 'read', name: 'SYNC', cost: 4, run: sync, isOfSession: true },
  whoAmI: { kind: 'read', name: 'HOMI', cost: 2, run: whoAmI, isOfSession: true },
  addWatch: { kind: 'read', name: 'ADDW', cost: 1, run: addWatch, isOfSession: true },
  checkWatches: { kind: 'read', name: 'CHKW', cost: 1, run: checkWatches, isOfSession: true },
  removeWatches: { kind: 'read', name: 'REMW', cost: 1, run: removeWatches, isOfSession: true },

  ping: { kind: 'special', name: 'PING', cost: 1, isUnthrottled: true },
  auth: { kind: 'special', name: 'NA', cost: 16, isUnthrottled: true },
  sasl: { kind: 'special', name: 'NA', cost: 64 },
  // Clients ignore an error in the reply, and would stay without their watches.
  setWatches: { kind: 'special', name: 'SETW', cost: 1, isLong: true, isUnthrottled: true },
  setWatches2: { kind: 'special', name: 'STW2', cost: 1, isLong: true, isUnthrottled: true },
  notification: { kind: 'special', name: 'NA', cost: 1 },
};

const codeMin = OpCode.closeSession;
const codeEnd = Math.max(...Object.values(OpCode)) + 1;
const writeFlag = 1;
const longFlag = 2;
const unthrottledFlag = 4;
const treeReadFlag = 8;
/** The table by code, for the path of every request. */
const flags = new Uint8Array(codeEnd - codeMin);
const costs = new Uint16Array(codeEnd - codeMin);
const reads = new Array<ReadOperation | undefined>(codeEnd).fill(undefined);
const keeperReads = [...reads];
const names = new Map<number, string>();

for (const name of Object.keys(operations) as (keyof typeof OpCode)[]) {
  const code = OpCode[name];
  const operation = operations[name];
  flags[code - codeMin] =
    (operation.kind === 'write' ? writeFlag : 0) |
    (operation.kind === 'read' && operation.isOfSession !== true ? treeReadFlag : 0) |
    (operation.isLong === true ? longFlag : 0) |
    (operation.isUnthrottled === true ? unthrottledFlag : 0);
  costs[code - codeMin] = operation.cost;
  if (operation.kind === 'read') {
    reads[code] = operation.run;
    keeperReads[code] = operation.keeper ?? operation.run;
  }
  names.set(code, operation.name);
}

/** Whether a client's request becomes a transaction. False for unknown codes. */
export function isWrite(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & writeFlag) !== 0;
}

/** Whether a request is a read whose answer shows the tree. */
export function readsTree(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & treeReadFlag) !== 0;
}

/** Whether a request takes longer the longer it is, or the more there is to answer. */
export function isLong(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & longFlag) !== 0;
}

/** Whether a request runs although the server is busy. */
export function isUnthrottled(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & unthrottledFlag) !== 0;
}

/**
 * Returns the cost of a request without its answer: that of its row, and one unit per 256 bytes.
 *
 * @param tree for the size of recursive removals; null if they are not offered
 */
export function requestCost(
  { type, reader }: ClientRequest,
  tree: ReplicaState['tree'] | null = null,
): number {
  let count = 1;
  if (type === OpCode.multi || type === OpCode.multiRead) count += multiLength(reader, tree);
  else if (type === OpCode.removeRecursive) count = removalLength(reader, tree);
  const bytesCost = isWrite(type) ? writtenCost(reader.remaining) : reader.remaining >> 8;
  return count * (costs[type - codeMin] ?? 1) + bytesCost;
}

/** Returns the cost of the bytes of a write. They count twice: they are logged and replicated. */
export function writtenCost(bytes: number): number {
  return bytes >> 7;
}

/**
 * Returns the cost of the answer to a read: one unit per 256 bytes. The bytes of a list count
 * twice, because they are collected from many znodes.
 */
export function answerCost(code: OpCode, bytes: number): number {
  return bytes >> (isLong(code) ? 7 : 8);
}

/** Cost of adding, removing or refusing a watch. */
export const watchCost = 4;

/** Returns the cost of setting the watches in `bytes` of a setWatches. */
export function watchListCost(bytes: number): number {
  return bytes >> 5;
}

/** The function that answers a read; undefined for all other codes. */
export function findReadOperation(code: number, hasKeeper = false): ReadOperation | undefined {
  return code >= 0 && code < codeEnd ? (hasKeeper ? keeperReads : reads)[code] : undefined;
}

/** Returns the name of an operation in `cons` (`Request.op2String`); `NA` for none. */
export function operationName(code: number | null): string {
  return code === null ? 'NA' : (names.get(code) ?? 'NA');
}
