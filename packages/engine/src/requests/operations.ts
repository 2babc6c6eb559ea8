/**
 * The table of operations: one row for each operation code. The dispatcher, the throttle, the
 * counters and the four-letter words read from it what kind of request they have.
 *
 * A new code in `OpCode` does not compile without a row here. A new write needs a `TransactionCode`
 * as well, and then a case wherever transactions are prepared, checked and applied. See "Add a
 * write" in CONTRIBUTING.md.
 */
import { OpCode } from '@meerkat/protocol';
import type { TransactionCode } from '../transactions/transaction-codes.ts';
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

interface Operation {
  /** The name in `cons` (`Request.op2String`); `NA` for codes that no connection sends last. */
  readonly name: string;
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
  readonly run: ReadOperation;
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

type OperationOf<Code> = Code extends TransactionCode ? Write | Internal : Read | Special;

const operations: {
  readonly [Name in keyof typeof OpCode]: OperationOf<(typeof OpCode)[Name]>;
} = {
  create: { kind: 'write', name: 'CREA' },
  create2: { kind: 'write', name: 'CREA' },
  createContainer: { kind: 'write', name: 'CREA' },
  createTTL: { kind: 'write', name: 'CREA' },
  delete: { kind: 'write', name: 'DELE' },
  setData: { kind: 'write', name: 'SETD' },
  setACL: { kind: 'write', name: 'SETA' },
  multi: { kind: 'write', name: 'MULT' },
  reconfig: { kind: 'write', name: 'RECO' },
  closeSession: { kind: 'write', name: 'CLOS', isUnthrottled: true },

  createSession: { kind: 'internal', name: 'SESS' },
  deleteContainer: { kind: 'internal', name: 'DELE' },
  check: { kind: 'internal', name: 'CHEC' },
  error: { kind: 'internal', name: 'NA' },

  exists: { kind: 'read', name: 'EXIS', run: exists },
  getData: { kind: 'read', name: 'GETD', run: getData },
  getACL: { kind: 'read', name: 'GETA', run: getAcl },
  getChildren: { kind: 'read', name: 'GETC', run: getChildren, isLong: true },
  getChildren2: { kind: 'read', name: 'GETC', run: getChildren2, isLong: true },
  getAllChildrenNumber: { kind: 'read', name: 'GETACN', run: getAllChildrenNumber, isLong: true },
  getEphemerals: { kind: 'read', name: 'GETE', run: getEphemerals, isLong: true },
  multiRead: { kind: 'read', name: 'MLTR', run: multiRead, isLong: true },
  sync: { kind: 'read', name: 'SYNC', run: sync },
  whoAmI: { kind: 'read', name: 'HOMI', run: whoAmI },
  addWatch: { kind: 'read', name: 'ADDW', run: addWatch },
  checkWatches: { kind: 'read', name: 'CHKW', run: checkWatches },
  removeWatches: { kind: 'read', name: 'REMW', run: removeWatches },

  ping: { kind: 'special', name: 'PING', isUnthrottled: true },
  auth: { kind: 'special', name: 'NA', isUnthrottled: true },
  sasl: { kind: 'special', name: 'NA' },
  setWatches: { kind: 'special', name: 'SETW', isLong: true },
  setWatches2: { kind: 'special', name: 'STW2', isLong: true },
  notification: { kind: 'special', name: 'NA' },
};

const codeMin = OpCode.closeSession;
const codeEnd = Math.max(...Object.values(OpCode)) + 1;
const writeFlag = 1;
const longFlag = 2;
const unthrottledFlag = 4;
/** The table by code, for the path of every request. */
const flags = new Uint8Array(codeEnd - codeMin);
const reads = new Array<ReadOperation | undefined>(codeEnd).fill(undefined);
const names = new Map<number, string>();

for (const name of Object.keys(operations) as (keyof typeof OpCode)[]) {
  const code = OpCode[name];
  const operation = operations[name];
  flags[code - codeMin] =
    (operation.kind === 'write' ? writeFlag : 0) |
    (operation.isLong === true ? longFlag : 0) |
    (operation.isUnthrottled === true ? unthrottledFlag : 0);
  if (operation.kind === 'read') reads[code] = operation.run;
  names.set(code, operation.name);
}

/** Whether a client's request becomes a transaction. False for unknown codes. */
export function isWrite(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & writeFlag) !== 0;
}

/** Whether a request takes longer the longer it is, or the more there is to answer. */
export function isLong(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & longFlag) !== 0;
}

/** Whether a request runs although the server is busy. */
export function isUnthrottled(code: OpCode): boolean {
  return ((flags[code - codeMin] as number) & unthrottledFlag) !== 0;
}

/** The function that answers a read; undefined for all other codes. */
export function findReadOperation(code: number): ReadOperation | undefined {
  return code >= 0 && code < codeEnd ? reads[code] : undefined;
}

/** Returns the name of an operation in `cons` (`Request.op2String`); `NA` for none. */
export function operationName(code: number | null): string {
  return code === null ? 'NA' : (names.get(code) ?? 'NA');
}
