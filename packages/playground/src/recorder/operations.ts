import { moveXid } from '@meerkat/engine';
import { formatLong, type JuteReader, OpCode, readTxnHeader } from '@meerkat/protocol';

/** An operation of a request or a transaction. */
export interface Operation {
  readonly operation: string;
  readonly path?: string;
}

/**
 * Reads the start of the record of a request or a transaction. Variants like `create2` get the name
 * of the basic operation.
 * @throws JuteError
 */
export function readOperation(code: number, record: JuteReader): Operation {
  const operation = operationNames.get(code)?.replace(/(2|Container|TTL)$/, '') ?? String(code);
  const hasPath = startsWithPath.has(operation) && record.remaining > 0;
  return hasPath ? { operation, path: record.readNullableString() ?? '' } : { operation };
}

/**
 * Reads the start of a transaction.
 * @throws JuteError
 */
export function readTransaction(reader: JuteReader): Operation & { readonly sessionId: string } {
  const { type, cxid, clientIdHi, clientIdLo } = readTxnHeader(reader);
  // A leader logs the move of a session as a failed write.
  const isMove = type === OpCode.error && cxid === moveXid;
  const operation = isMove ? { operation: 'moveSession' } : readOperation(type, reader);
  return { ...operation, sessionId: formatLong(clientIdHi, clientIdLo) };
}

/** Whether a request with this operation becomes a transaction. */
export function isWrite(operation: string): boolean {
  return writes.has(operation);
}

/** The names in a table of codes, by code. */
export function namesByCode(codes: Readonly<Record<string, number>>): ReadonlyMap<number, string> {
  return new Map(Object.entries(codes).map(([name, code]) => [code, name]));
}

const operationNames = namesByCode(OpCode);
const znodeWrites = ['create', 'delete', 'setData', 'setACL'];
const writes = new Set([...znodeWrites, 'multi', 'reconfig', 'closeSession']);
const startsWithPath = new Set([
  ...znodeWrites,
  'exists',
  'getData',
  'getACL',
  'getChildren',
  'getAllChildrenNumber',
  'getEphemerals',
  'sync',
  'addWatch',
  'checkWatches',
  'removeWatches',
]);
