import { CreateFlag, type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import { type Acl, validateAcl } from '../base/acl.ts';
import { badArgument, oneOf } from '../base/arguments.ts';
import { toClientPath } from '../base/paths.ts';
import { readStat, type Stat } from '../base/stat.ts';
import type { Operation, ReplyContext } from './operation.ts';
import { type Data, toBytes, validateData } from './values.ts';

/**
 * Kinds of znodes (`CreateMode.java`). An ephemeral znode is deleted with its session. A sequential
 * znode gets a number of ten digits appended to its name. A container is deleted some time after
 * its last child. A znode with a TTL is deleted `ttlMs` after its last change, unless it has
 * children (servers need `extendedTypesEnabled`).
 */
export type CreateMode = keyof typeof CreateFlag;

/** The body of a create request. */
export interface CreateBody {
  readonly data: Data;
  readonly mode: CreateMode;
  readonly acl: Acl;
  readonly ttlMs: number | null;
}

/** A created znode. */
export interface Created {
  /** The path, including the number of a sequential znode. */
  readonly path: string;
  readonly stat: Stat;
}

/** Builds the body of a create request with the defaults of `create`. */
export function createBody(
  data: Data | undefined,
  options: { mode?: CreateMode; acl?: Acl; ttlMs?: number } | undefined,
  defaultAcl: Acl,
): CreateBody {
  return {
    data: data === undefined ? noBytes : data,
    mode: options?.mode ?? 'persistent',
    acl: options?.acl ?? defaultAcl,
    ttlMs: options?.ttlMs ?? null,
  };
}

/** True when the server appends a number to the path. */
export function isSequential(mode: CreateMode): boolean {
  return sequentialModes.has(mode);
}

/**
 * Returns the operation that creates a znode of this mode, whose reply includes the Stat if
 * `withStat` is true.
 */
export function createOperation(
  mode: CreateMode,
  withStat: boolean,
): Operation<CreateBody, Created | string> {
  if (mode === 'container') return withStat ? containerWithStat : container;
  if (isTtl(mode)) return withStat ? ttlWithStat : ttl;
  return withStat ? create2 : create;
}

/** @throws BadArgumentsError | InvalidAclError when a part of the body is invalid */
export function validateCreate(body: CreateBody, path: string): void {
  if (!Object.hasOwn(CreateFlag, body.mode)) {
    throw badArgument(`create ${path}`, 'mode', body.mode, oneOf(CreateFlag), path);
  }
  validateData(body.data, 'create', path);
  validateAcl(body.acl, 'create', path);
  const { ttlMs } = body;
  if (isTtl(body.mode)) {
    if (ttlMs === null || !Number.isInteger(ttlMs) || ttlMs < 1 || ttlMs > ttlMsMax) {
      const expected = `a whole number from 1 to ${ttlMsMax} for mode ${body.mode}`;
      throw badArgument(`create ${path}`, 'ttlMs', ttlMs, expected, path);
    }
  } else if (ttlMs !== null) {
    const expected = `no value for mode ${body.mode}`;
    throw badArgument(`create ${path}`, 'ttlMs', ttlMs, expected, path);
  }
}

/** Writes a CreateRequest, or a CreateTTLRequest when the mode has a TTL. */
export function encodeCreate(writer: JuteWriter, serverPath: string, body: CreateBody): void {
  writer.writeString(serverPath);
  writer.writeBuffer(toBytes(body.data));
  encodeAcl(writer, body.acl);
  writer.writeInt(CreateFlag[body.mode]);
  if (isTtl(body.mode)) writer.writeLongFromDouble(body.ttlMs ?? 0);
}

/** Writes an ACL as a vector. */
export function encodeAcl(writer: JuteWriter, acl: Acl): void {
  writer.writeInt(acl.length);
  for (const entry of acl) {
    writer.writeInt(entry.perms);
    writer.writeString(entry.scheme);
    writer.writeString(entry.id);
  }
}

/** The largest TTL that `EphemeralType.java` can store: 40 bits of ms. */
const ttlMsMax = 1_099_511_627_775;

const noBytes = new Uint8Array(0);

const sequentialModes: ReadonlySet<CreateMode> = new Set<CreateMode>([
  'persistentSequential',
  'ephemeralSequential',
  'persistentSequentialWithTtl',
]);

const create = operation(OpCode.create, decodePath);
const create2 = operation(OpCode.create2, decodeCreated);
const container = operation(OpCode.createContainer, decodePath);
const containerWithStat = operation(OpCode.createContainer, decodeCreated);
const ttl = operation(OpCode.createTTL, decodePath);
const ttlWithStat = operation(OpCode.createTTL, decodeCreated);

function operation<Result>(
  opcode: number,
  decode: (reader: JuteReader, context: ReplyContext<CreateBody>) => Result,
): Operation<CreateBody, Result> {
  return {
    opcode,
    action: 'create',
    createsPath: true,
    validate: validateCreate,
    encode: encodeCreate,
    decode,
  };
}

function decodePath(reader: JuteReader, context: ReplyContext<CreateBody>): string {
  return toClientPath(context.chroot, reader.readString());
}

function decodeCreated(reader: JuteReader, context: ReplyContext<CreateBody>): Created {
  const path = decodePath(reader, context);
  return { path, stat: readStat(reader) };
}

function isTtl(mode: CreateMode): boolean {
  return mode === 'persistentWithTtl' || mode === 'persistentSequentialWithTtl';
}
