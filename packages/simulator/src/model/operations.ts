import {
  type Acl,
  asZxid,
  CreateFlag,
  type JuteReader,
  type JuteWriter,
  OpCode,
  openAclUnsafe,
  raiseType,
  readAcl,
  readMultiHeader,
  readStat,
  type Stat,
  utf8,
  watchReplayMarker,
  writeAcl,
  writeMultiHeader,
  writeRaiseHeader,
  writeSetWatches2,
} from '@meerkat/protocol';
import { type Reply, textOf } from '@meerkat/world';

/**
 * Requests as `ScriptedClient.send` and `call` take them, and as parts of a multi: the operation's
 * code and a function that writes its record.
 */
export type Operation = readonly [type: number, write: (writer: JuteWriter) => void];

/** The optional fields of a create. */
export interface CreateOptions {
  readonly data?: string | Uint8Array | null;
  readonly acl?: readonly Acl[] | null;
  readonly flags?: number;
  /** create by default: create2, createContainer, createTTL. */
  readonly type?: number;
  readonly ttlMs?: number;
}

export function create(path: string, options: CreateOptions = {}): Operation {
  const { data = 'x', acl = openAclUnsafe, ttlMs } = options;
  const type = options.type ?? OpCode.create;
  return [
    type,
    (writer) => {
      writer.writeString(path);
      writer.writeBuffer(typeof data === 'string' ? utf8(data) : data);
      writeAcls(writer, acl);
      writer.writeInt(options.flags ?? CreateFlag.persistent);
      if (type === OpCode.createTTL) writer.writeLongFromDouble(ttlMs ?? 0);
    },
  ];
}

export function create2(path: string, options: CreateOptions = {}): Operation {
  return create(path, { ...options, type: OpCode.create2 });
}

export function ephemeral(path: string, options: CreateOptions = {}): Operation {
  return create(path, { flags: CreateFlag.ephemeral, ...options });
}

export function sequential(path: string, options: CreateOptions = {}): Operation {
  return create(path, { flags: CreateFlag.persistentSequential, ...options });
}

export function remove(path: string, version = -1): Operation {
  return withVersion(OpCode.delete, path, version);
}

export function check(path: string, version = -1): Operation {
  return withVersion(OpCode.check, path, version);
}

export function setData(path: string, data: string | Uint8Array | null, version = -1): Operation {
  return [
    OpCode.setData,
    (writer) => {
      writer.writeString(path);
      writer.writeBuffer(typeof data === 'string' ? utf8(data) : data);
      writer.writeInt(version);
    },
  ];
}

export function setAcl(path: string, acl: readonly Acl[] | null, version = -1): Operation {
  return [
    OpCode.setACL,
    (writer) => {
      writer.writeString(path);
      writeAcls(writer, acl);
      writer.writeInt(version);
    },
  ];
}

export function exists(path: string, watch = false): Operation {
  return watched(OpCode.exists, path, watch);
}

export function getData(path: string, watch = false): Operation {
  return watched(OpCode.getData, path, watch);
}

export function getChildren(path: string, watch = false): Operation {
  return watched(OpCode.getChildren, path, watch);
}

export function getChildren2(path: string, watch = false): Operation {
  return watched(OpCode.getChildren2, path, watch);
}

/** getACL, sync, getEphemerals, getAllChildrenNumber, deleteContainer: a path and nothing else. */
export function onPath(type: number, path: string): Operation {
  return [type, (writer) => writer.writeString(path)];
}

/** addWatch, removeWatches, checkWatches: a path and a number. */
export function onPathWith(type: number, path: string, value: number): Operation {
  return withVersion(type, path, value);
}

export function auth(scheme: string, credentials: string): Operation {
  return [
    OpCode.auth,
    (writer) => {
      writer.writeInt(0);
      writer.writeString(scheme);
      writer.writeBuffer(utf8(credentials));
    },
  ];
}

/** A multi, or with `OpCode.multiRead` a multiRead. */
export function multi(parts: readonly Operation[], type: number = OpCode.multi): Operation {
  return [
    type,
    (writer) => {
      for (const [partType, write] of parts) {
        writeMultiHeader(writer, { type: partType, done: false, err: -1 });
        write(writer);
      }
      writeMultiHeader(writer, { type: -1, done: true, err: -1 });
    },
  ];
}

/** A part of a multi, with a minimum for its version or its parent's counter. */
export function raise([type, write]: Operation, minimum: number): Operation {
  return [
    raiseType,
    (writer) => {
      writeRaiseHeader(writer, { minimum, type });
      write(writer);
    },
  ];
}

/** The lists of a setWatches. */
export interface WatchLists {
  readonly data?: readonly string[];
  readonly exist?: readonly string[];
  readonly child?: readonly string[];
  readonly persistent?: readonly string[];
  readonly recursive?: readonly string[];
}

/** setWatches2; setWatches when no persistent list is given. */
export function setWatches(
  relativeZxid: number,
  lists: WatchLists,
  asksForReplay = true,
): Operation {
  const isOld = lists.persistent === undefined && lists.recursive === undefined;
  return [
    isOld ? OpCode.setWatches : OpCode.setWatches2,
    (writer) => {
      const start = writer.length;
      writeSetWatches2(writer, {
        relativeZxid: asZxid(relativeZxid),
        dataWatches: lists.data ?? [],
        existWatches: lists.exist ?? [],
        childWatches: lists.child ?? [],
        persistentWatches: lists.persistent ?? [],
        persistentRecursiveWatches: lists.recursive ?? [],
      });
      // The older record is the newer one without its last two lists, which are empty.
      if (isOld) writer.length = Math.max(start, writer.length - 8);
      else if (asksForReplay) writer.writeInt(watchReplayMarker);
    },
  ];
}

/** One result of a multi. */
export interface MultiResult {
  readonly type: number;
  readonly err: number;
  readonly path?: string;
  readonly stat?: Stat;
  readonly data?: string | null;
  readonly children?: readonly string[];
  readonly paths?: readonly string[];
  /** Of the children, in their order. */
  readonly stats?: readonly Stat[];
  readonly values?: readonly (string | null)[];
}

/** The results of a multi or a multiRead. */
export function readMultiResults({ body }: Pick<Reply, 'body'>): MultiResult[] {
  const results: MultiResult[] = [];
  for (;;) {
    const { type, done, err } = readMultiHeader(body);
    if (done) break;
    const hasBody = err === 0 || type === OpCode.error;
    results.push({ type, err, ...(hasBody && readResultBody(body, type)) });
  }
  return results;
}

/** The error of each operation of a multi, whose reply must have a body. */
export function multiErrors(reply: Pick<Reply, 'body'>): number[] {
  return readMultiResults(reply).map(({ err }) => err);
}

/** The body of the reply to an operation that a multi or multiRead may contain. */
export function readResultBody(body: JuteReader, type: number): Partial<MultiResult> {
  switch (type) {
    case OpCode.create:
    case OpCode.createIfNotExists:
      return { path: body.readString() };
    case OpCode.create2:
      return { path: body.readString(), stat: readStat(body) };
    case OpCode.setData:
    case OpCode.exists:
      return { stat: readStat(body) };
    case OpCode.getData:
      return { data: readText(body), stat: readStat(body) };
    case OpCode.getChildren:
      return { children: readStrings(body) };
    case OpCode.getChildren2:
      return { children: readStrings(body), stat: readStat(body) };
    case OpCode.listWithStatsAndData:
      return readDetailedList(body);
    case OpCode.listRecursive:
      return { paths: readVector(body, () => body.readString()) };
    case OpCode.error:
      return { err: body.readInt() };
    default:
      return {};
  }
}

/** Sorts all three vectors by the names. */
function readDetailedList(body: JuteReader): Partial<MultiResult> {
  const names = readVector(body, () => body.readString());
  const children = [...names].sort();
  const sorted = <Item>(items: Item[]): Item[] =>
    items.length === names.length
      ? children.map((name) => items[names.indexOf(name)] as Item)
      : items;
  const stat = readStat(body);
  const stats = sorted(readVector(body, readStat));
  return { children, stat, stats, values: sorted(readVector(body, readText)) };
}

function readVector<Item>(body: JuteReader, read: (body: JuteReader) => Item): Item[] {
  return Array.from({ length: body.readVectorCount(4) }, () => read(body));
}

/** A vector of strings, sorted. */
export function readStrings(body: JuteReader): string[] {
  const count = body.readVectorCount(4);
  return Array.from({ length: count }, () => body.readString()).sort();
}

/** A vector of ACL entries. */
export function readAcls(body: JuteReader): Acl[] {
  const count = body.readVectorCount(12);
  return Array.from({ length: count }, () => readAcl(body));
}

/** A reconfiguration; `fromConfig` is the expected version. */
export function reconfig(request: {
  readonly joining: string | null;
  readonly leaving: string | null;
  readonly newMembers: string | null;
  readonly fromConfig: number;
}): Operation {
  return [
    OpCode.reconfig,
    (writer) => {
      writer.writeString(request.joining);
      writer.writeString(request.leaving);
      writer.writeString(request.newMembers);
      writer.writeLongFromDouble(request.fromConfig);
    },
  ];
}

/** A buffer as text. */
export function readText(body: JuteReader): string | null {
  const bytes = body.readBuffer();
  return bytes === null ? null : textOf(bytes);
}

/** An ACL of one entry. */
export function acl(scheme: string, id: string, perms = 31): readonly Acl[] {
  return [{ perms, id: { scheme, id } }];
}

function writeAcls(writer: JuteWriter, acls: readonly Acl[] | null): void {
  writer.writeInt(acls === null ? -1 : acls.length);
  for (const entry of acls ?? []) writeAcl(writer, entry);
}

function watched(type: number, path: string, watch: boolean): Operation {
  return [
    type,
    (writer) => {
      writer.writeString(path);
      writer.writeBoolean(watch);
    },
  ];
}

function withVersion(type: number, path: string, version: number): Operation {
  return [
    type,
    (writer) => {
      writer.writeString(path);
      writer.writeInt(version);
    },
  ];
}

/** A SASL request. */
export function sasl(token: string | null): Operation {
  return [OpCode.sasl, (writer) => writer.writeBuffer(token === null ? null : utf8(token))];
}
