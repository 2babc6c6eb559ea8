import {
  type ChangeTag,
  ErrorCode,
  type Expectation,
  JuteError,
  type JuteReader,
  type JuteWriter,
  OpCode,
  raiseType,
  reportedCode,
  writeChangeTag,
  writeExpectations,
  writeRaiseHeader,
} from '@meerkat/protocol';
import type { Acl } from '../base/acl.ts';
import { badArgument, oneOf } from '../base/arguments.ts';
import { type BadArgumentsError, errorOf, type ZooKeeperError } from '../base/errors.ts';
import { lacking, ofCreates, ofUnwatchedReads, validateOptions } from '../base/option-spellings.ts';
import {
  explainNoNode,
  toClientPath,
  toServerPath,
  validatePath,
  validateSequentialPath,
} from '../base/paths.ts';
import { readStat, type Stat } from '../base/stat.ts';
import { decodeStrings } from './children.ts';
import {
  type CreateMode,
  createBody,
  createOperation,
  encodeCreate,
  isSequential,
  validateCreate,
} from './create.ts';
import { decodeNodeData, type NodeData } from './data.ts';
import type { Operation } from './operation.ts';
import {
  anyVersion,
  type Data,
  toBytes,
  validateData,
  validateRaise,
  validateVersion,
} from './values.ts';

/** One write of a transaction. By default the version is not checked. */
export type MultiOperation = WithExpectation &
  WithTag &
  (
    | {
        readonly op: 'create';
        readonly path: string;
        readonly data?: Data;
        readonly mode?: CreateMode;
        readonly acl?: Acl;
        readonly ttlMs?: number;
        /**
         * Requests the Stat of the new znode. Servers before 3.10 send it only for containers and
         * znodes with a TTL.
         */
        readonly withStat?: boolean;
        /**
         * Raises the parent's counter, so that later sequential znodes get at least this number.
         * Needs Meerkat as leader (else `MarshallingError`), and a superuser unless the same
         * transaction has created the parent (else `NoAuthError`).
         */
        readonly raiseTo?: number;
      }
    | { readonly op: 'delete'; readonly path: string; readonly version?: number }
    | {
        readonly op: 'setData';
        readonly path: string;
        readonly data: Data;
        readonly version?: number;
        /** Makes the new version at least this number. It has the conditions of a create's. */
        readonly raiseTo?: number;
      }
    | { readonly op: 'check'; readonly path: string; readonly version?: number }
  );

/** The further condition of a write in the plans of Meerkat's own tools. */
export interface WithExpectation {
  /** Only a leader that runs Meerkat checks it. ZooKeeper writes without it. */
  readonly expect?: Expectation | undefined;
}

/** Makes the transaction of a write a part of one change by Meerkat's own tools. */
interface WithTag {
  /** Counts in the first operation. Only a leader that runs Meerkat logs it. */
  readonly tag?: ChangeTag | undefined;
}

/** The result of one write of a transaction. */
export type MultiResult =
  | { readonly op: 'create'; readonly path: string; readonly stat: Stat | null }
  | { readonly op: 'delete' }
  | { readonly op: 'setData'; readonly stat: Stat }
  | { readonly op: 'check' };

/** One read of a `multiRead`. */
export type MultiReadOperation =
  | { readonly op: 'getData'; readonly path: string }
  | { readonly op: 'getChildren'; readonly path: string };

/** The result of one read of a `multiRead`, which succeeds or fails independently of the others. */
export type MultiReadResult =
  | ({ readonly op: 'getData' } & NodeData)
  | { readonly op: 'getChildren'; readonly children: string[] }
  | { readonly op: 'error'; readonly error: ZooKeeperError };

/** The body of a multi request: the operations, and the settings of the client for them. */
export interface MultiBody<Op> {
  readonly operations: readonly Op[];
  readonly chroot: string;
  readonly defaultAcl: Acl;
}

export const multi: Operation<MultiBody<MultiOperation>, MultiResult[]> = {
  opcode: OpCode.multi,
  action: 'run a transaction',
  validate: (body) => body.operations.forEach((each) => validateWrite(each, body.defaultAcl)),
  encode(writer, _serverPath, { operations, chroot, defaultAcl }) {
    for (const operation of operations) encodeWrite(writer, operation, chroot, defaultAcl);
    writeHeader(writer, -1, true);
    writeExpectations(
      writer,
      operations.map(({ expect }) => expect),
    );
    if (operations[0]?.tag) writeChangeTag(writer, operations[0].tag);
  },
  decode(reader, { body }) {
    return decodeWrites(reader, body.operations, body.chroot);
  },
};

export const multiRead: Operation<MultiBody<MultiReadOperation>, MultiReadResult[]> = {
  opcode: OpCode.multiRead,
  action: 'read several znodes',
  isRead: true,
  validate: (body) => body.operations.forEach(validateRead),
  encode(writer, _serverPath, { operations, chroot }) {
    for (const operation of operations) {
      writeHeader(writer, readOpcodes[operation.op], false);
      writer.writeString(toServerPath(chroot, operation.path));
      writer.writeBoolean(false);
    }
    writeHeader(writer, -1, true);
  },
  decode(reader, { body }) {
    return decodeReads(reader, body.operations);
  },
};

const readOpcodes = { getData: OpCode.getData, getChildren: OpCode.getChildren } as const;

const multiReadKeys = ['op', 'path'];
const writeKeys = ['op', 'path', 'data', 'version', 'expect', 'tag', 'raiseTo'];
const createKeys = [
  'op',
  'path',
  'data',
  'mode',
  'acl',
  'ttlMs',
  'withStat',
  'expect',
  'tag',
  'raiseTo',
];
const ofCreatesInMulti = lacking({ protection: 'a call of create' }, ofCreates);

function validateWrite(operation: MultiOperation, defaultAcl: Acl): void {
  if (operation.op === 'create') validateOptions(operation, createKeys, ofCreatesInMulti);
  else validateOptions(operation, writeKeys);
  const { path } = operation;
  switch (operation.op) {
    case 'create': {
      const body = createBody(operation.data, operation, defaultAcl);
      if (isSequential(body.mode)) validateSequentialPath(path, 'create');
      else validatePath(path, 'create');
      validateCreate(body, path);
      validateRaise(operation.raiseTo, 'create', path);
      return;
    }
    case 'setData':
      validatePath(path, 'set the data of');
      validateData(operation.data, 'set the data of', path);
      validateVersion(operation.version ?? anyVersion, 'set the data of', path);
      validateRaise(operation.raiseTo, 'set the data of', path);
      return;
    case 'delete':
    case 'check':
      validatePath(path, operation.op);
      validateVersion(operation.version ?? anyVersion, operation.op, path);
      return;
    default:
      throw unknownOperation(
        'run a transaction',
        operation,
        'one of create, delete, setData, check',
      );
  }
}

function validateRead(operation: MultiReadOperation): void {
  validateOptions(operation, multiReadKeys, ofUnwatchedReads);
  if (!Object.hasOwn(readOpcodes, operation.op))
    throw unknownOperation('read several znodes', operation, oneOf(readOpcodes));
  validatePath(operation.path, 'read');
}

function unknownOperation(
  action: string,
  operation: { op: unknown },
  expected: string,
): BadArgumentsError {
  return badArgument(action, 'op', operation.op, expected);
}

function encodeWrite(
  writer: JuteWriter,
  operation: MultiOperation,
  chroot: string,
  defaultAcl: Acl,
): void {
  const serverPath = toServerPath(chroot, operation.path);
  switch (operation.op) {
    case 'create': {
      const body = createBody(operation.data, operation, defaultAcl);
      const { opcode } = createOperation(body.mode, operation.withStat ?? false);
      writeHeader(writer, opcode, false, operation.raiseTo);
      encodeCreate(writer, serverPath, body);
      return;
    }
    case 'delete':
      writeHeader(writer, OpCode.delete, false);
      writer.writeString(serverPath);
      writer.writeInt(operation.version ?? anyVersion);
      return;
    case 'setData':
      writeHeader(writer, OpCode.setData, false, operation.raiseTo);
      writer.writeString(serverPath);
      writer.writeBuffer(toBytes(operation.data));
      writer.writeInt(operation.version ?? anyVersion);
      return;
    case 'check':
      writeHeader(writer, OpCode.check, false);
      writer.writeString(serverPath);
      writer.writeInt(operation.version ?? anyVersion);
      return;
  }
}

/**
 * Reads the results of a transaction.
 *
 * @throws ZooKeeperError of the failed operation
 */
function decodeWrites(
  reader: JuteReader,
  operations: readonly MultiOperation[],
  chroot: string,
): MultiResult[] {
  const results: MultiResult[] = [];
  const codes: number[] = [];
  for (const operation of operations) {
    const type = readHeader(reader);
    if (type === OpCode.error) codes.push(reportedCode(reader.readInt()));
    else results.push(decodeWrite(reader, type, operation, chroot));
  }
  readEnd(reader);
  if (codes.length === 0) return results;
  if (codes.length !== operations.length)
    throw new JuteError(
      `Cannot read a multi: ${codes.length} of ${operations.length} results are errors`,
    );
  throw multiError(operations, codes, chroot);
}

function decodeWrite(
  reader: JuteReader,
  type: number,
  operation: MultiOperation,
  chroot: string,
): MultiResult {
  switch (type) {
    case OpCode.create:
    case OpCode.create2: {
      const path = toClientPath(chroot, reader.readString());
      return { op: 'create', path, stat: type === OpCode.create2 ? readStat(reader) : null };
    }
    case OpCode.setData:
      return { op: 'setData', stat: readStat(reader) };
    case OpCode.delete:
      return { op: 'delete' };
    case OpCode.check:
      return { op: 'check' };
    default:
      throw new JuteError(`Cannot read the result of a ${operation.op}: its type is ${type}`);
  }
}

/**
 * The failed operation is the first one with a code other than OK and RUNTIMEINCONSISTENCY
 * (`ZooKeeper.multiInternal`). If all of several operations have that code, Meerkat has refused the
 * multi as a whole.
 */
function multiError(
  operations: readonly MultiOperation[],
  codes: readonly number[],
  chroot: string,
): ZooKeeperError {
  const failed = codes.findIndex(
    (code) => code !== ErrorCode.ok && code !== ErrorCode.runtimeInconsistency,
  );
  const index = failed === -1 ? codes.findIndex((code) => code !== ErrorCode.ok) : failed;
  const operation = operations[index];
  const code = codes[index] ?? ErrorCode.systemError;
  const isWhole = codes.length > 1 && codes.every((each) => each === code);
  if (isWhole) return errorOf(code, { action: multi.action });
  const isMissing = code === ErrorCode.noNode && operation !== undefined;
  return errorOf(code, {
    action: `run operation ${index} of a transaction, ${operation?.op ?? 'unknown'}`,
    ...(operation === undefined ? {} : { path: operation.path }),
    ...(isMissing
      ? { meaning: explainNoNode(operation.path, chroot, operation.op === 'create') }
      : {}),
    multi: { index, codes },
  });
}

function decodeReads(
  reader: JuteReader,
  operations: readonly MultiReadOperation[],
): MultiReadResult[] {
  const results = operations.map((operation): MultiReadResult => {
    const type = readHeader(reader);
    if (type === OpCode.error) {
      const action = operation.op === 'getData' ? 'get the data of' : 'get the children of';
      return { op: 'error', error: errorOf(reader.readInt(), { action, path: operation.path }) };
    }
    if (type === OpCode.getData)
      return Object.assign(decodeNodeData(reader), { op: 'getData' } as const);
    if (type === OpCode.getChildren) return { op: 'getChildren', children: decodeStrings(reader) };
    throw new JuteError(`Cannot read the result of a ${operation.op}: its type is ${type}`);
  });
  readEnd(reader);
  return results;
}

function writeHeader(writer: JuteWriter, type: number, done: boolean, raiseTo?: number): void {
  writer.writeInt(raiseTo === undefined ? type : raiseType);
  writer.writeBoolean(done);
  writer.writeInt(-1);
  if (raiseTo !== undefined) writeRaiseHeader(writer, { minimum: raiseTo, type });
}

function readHeader(reader: JuteReader): number {
  const type = reader.readInt();
  const done = reader.readBoolean();
  reader.readInt();
  if (done) throw new JuteError('Cannot read a multi: the reply has too few results');
  return type;
}

function readEnd(reader: JuteReader): void {
  reader.readInt();
  const done = reader.readBoolean();
  reader.readInt();
  if (!done) throw new JuteError('Cannot read a multi: the reply has too many results');
}
