import {
  AddWatchMode,
  CreateFlag,
  JuteWriter,
  OpCode,
  Perms,
  SpecialXid,
  writeAddWatchRequest,
  writeCheckVersionRequest,
  writeCreateRequest,
  writeDeleteRequest,
  writeExistsRequest,
  writeGetChildren2Request,
  writeGetDataRequest,
  writeMultiHeader,
  writeRequestHeader,
  writeSetDataRequest,
  writeSyncRequest,
} from '@meerkat/protocol';

/** Digits at the end of the znode names in templates. */
export const nameDigits = 10;

const zeros = '0'.repeat(nameDigits);
const worldAll = [{ perms: Perms.all, id: { scheme: 'world', id: 'anyone' } }];

/** A request, or a part of a multi. A check expects version 0; addWatch is recursive. */
export interface Operation {
  readonly type: OpCode;
  /**
   * The path after a prefix. `%` stands for the number of the request, and `#` for the key: that
   * number modulo the number of keys.
   */
  readonly path: string;
  /** Size of the data of a create or setData. */
  readonly bytes: number;
  /** The `CreateFlag` of a create. */
  readonly flags: number;
  /** Whether a read sets a watch. */
  readonly watch: boolean;
}

/**
 * An encoded request frame. Each request is a copy in which only the xid and the numbers in the
 * znode names are replaced, so that encoding is cheap.
 */
export class RequestTemplate {
  /** The frame, including its length. */
  readonly bytes: Uint8Array;
  /** Offsets of the numbers in the frame. */
  readonly #digitsAt: readonly number[];
  /** For each number in the frame, the modulus in `copyNumbered`; 0 or absent for none. */
  readonly #moduli: readonly number[];

  constructor(bytes: Uint8Array, digitsAt: readonly number[], moduli: readonly number[] = []) {
    this.#moduli = digitsAt.map((_, name) => moduli[name] ?? 0);
    this.bytes = bytes;
    this.#digitsAt = digitsAt;
  }

  /** Number of znode names in a request. */
  get names(): number {
    return this.#digitsAt.length;
  }

  /** Copies the frame with an xid to `target[at…]`. Returns its end. */
  copyTo(target: Uint8Array, at: number, xid: number): number {
    const source = this.bytes;
    const length = source.length;
    if (length <= 64) for (let i = 0; i < length; i++) target[at + i] = source[i] as number;
    else target.set(source, at);
    target[at + 4] = xid >>> 24;
    target[at + 5] = xid >>> 16;
    target[at + 6] = xid >>> 8;
    target[at + 7] = xid;
    return at + length;
  }

  /** Like `copyTo`, and sets the number in all znode names. */
  copyNumbered(target: Uint8Array, at: number, xid: number, value: number): number {
    const end = this.copyTo(target, at, xid);
    for (let name = 0; name < this.#moduli.length; name++) {
      const modulus = this.#moduli[name] as number;
      this.setName(target, at, name, modulus === 0 ? value : value % modulus);
    }
    return end;
  }

  /** Sets the number in one znode name of the request at `target[at…]`. */
  setName(target: Uint8Array, at: number, name: number, value: number): void {
    let rest = value;
    const first = at + (this.#digitsAt[name] as number);
    for (let digit = first + nameDigits - 1; digit >= first; digit--) {
      const tenth = Math.floor(rest / 10);
      target[digit] = 48 + rest - tenth * 10;
      rest = tenth;
    }
  }
}

/** The data of a znode. */
export function payloadOf(bytes: number): Uint8Array {
  return new Uint8Array(bytes).fill(0x78);
}

/** getData of a numbered znode. */
export function getTemplate(prefix: string, watch = false): RequestTemplate {
  return build(OpCode.getData, (writer, numbered) => {
    writeGetDataRequest(writer, { path: numbered(prefix), watch });
  });
}

/** exists of a numbered znode. */
export function existsTemplate(prefix: string): RequestTemplate {
  return build(OpCode.exists, (writer, numbered) => {
    writeExistsRequest(writer, { path: numbered(prefix), watch: false });
  });
}

/** setData of a numbered znode, any version. */
export function setTemplate(prefix: string, data: Uint8Array): RequestTemplate {
  return build(OpCode.setData, (writer, numbered) => {
    writeSetDataRequest(writer, { path: numbered(prefix), data, version: -1 });
  });
}

/** create of a numbered persistent znode with the open ACL. */
export function createTemplate(prefix: string, data: Uint8Array): RequestTemplate {
  return build(OpCode.create, (writer, numbered) => {
    writeCreateRequest(writer, createRequest(numbered(prefix), data));
  });
}

/** delete of a numbered znode, any version. */
export function deleteTemplate(prefix: string): RequestTemplate {
  return build(OpCode.delete, (writer, numbered) => {
    writeDeleteRequest(writer, { path: numbered(prefix), version: -1 });
  });
}

/** getChildren2 of one path. */
export function childrenTemplate(path: string): RequestTemplate {
  return build(OpCode.getChildren2, (writer) => {
    writeGetChildren2Request(writer, { path, watch: false });
  });
}

/** create of one path. */
export function createPathTemplate(path: string): RequestTemplate {
  return build(OpCode.create, (writer) => {
    writeCreateRequest(writer, createRequest(path, null));
  });
}

/** delete of one path. */
export function deletePathTemplate(path: string): RequestTemplate {
  return build(OpCode.delete, (writer) => writeDeleteRequest(writer, { path, version: -1 }));
}

/** closeSession. */
export function closeSessionTemplate(): RequestTemplate {
  return build(OpCode.closeSession, () => {});
}

/** ping, with its xid. */
export function pingTemplate(): RequestTemplate {
  const template = build(OpCode.ping, () => {});
  template.copyTo(template.bytes, 0, SpecialXid.ping);
  return template;
}

/** multi with `operations` setData requests of numbered znodes. */
export function multiTemplate(
  prefix: string,
  data: Uint8Array,
  operations: number,
): RequestTemplate {
  return build(OpCode.multi, (writer, numbered) => {
    for (let i = 0; i < operations; i++) {
      writeMultiHeader(writer, { type: OpCode.setData, done: false, err: -1 });
      writeSetDataRequest(writer, { path: numbered(prefix), data, version: -1 });
    }
  });
}

/** An operation, or a multi of several, on paths that begin with `prefix`. */
export function operationTemplate(
  request: Operation | readonly Operation[],
  prefix: string,
  keys: number,
): RequestTemplate {
  const isMulti = !('type' in request);
  return build(isMulti ? OpCode.multi : request.type, (writer, numbered) => {
    for (const operation of isMulti ? request : [request]) {
      if (isMulti) writeMultiHeader(writer, { type: operation.type, done: false, err: -1 });
      let path = prefix;
      for (const character of operation.path) {
        if (character === '#') path = numbered(path, keys);
        else if (character === '%') path = numbered(path);
        else path += character;
      }
      writeOperation(writer, { ...operation, path });
    }
  });
}

function writeOperation(writer: JuteWriter, { type, path, bytes, flags, watch }: Operation): void {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
      return writeCreateRequest(writer, { path, data: payloadOf(bytes), acl: worldAll, flags });
    case OpCode.setData:
      return writeSetDataRequest(writer, { path, data: payloadOf(bytes), version: -1 });
    case OpCode.delete:
      return writeDeleteRequest(writer, { path, version: -1 });
    case OpCode.check:
      return writeCheckVersionRequest(writer, { path, version: 0 });
    case OpCode.sync:
      return writeSyncRequest(writer, { path });
    case OpCode.addWatch:
      return writeAddWatchRequest(writer, { path, mode: AddWatchMode.persistentRecursive });
    default:
      // exists and getChildren have the same record.
      return writeGetDataRequest(writer, { path, watch });
  }
}

/**
 * Encodes a frame. `numbered` appends a number to the start of a path, and notes its offset. That
 * holds for the record that is written next: in all these records the path is the first field.
 */
function build(
  type: number,
  writeRecords: (writer: JuteWriter, numbered: (path: string, modulus?: number) => string) => void,
): RequestTemplate {
  const writer = new JuteWriter();
  const digitsAt: number[] = [];
  const moduli: number[] = [];
  const start = writer.beginFrame();
  writeRequestHeader(writer, { xid: 0, type });
  writeRecords(writer, (path, modulus = 0) => {
    digitsAt.push(writer.length + 4 + Buffer.byteLength(path));
    moduli.push(modulus);
    return path + zeros;
  });
  if (type === OpCode.multi) writeMultiHeader(writer, { type: -1, done: true, err: -1 });
  writer.endFrame(start);
  return new RequestTemplate(writer.toBytes(), digitsAt, moduli);
}

function createRequest(path: string, data: Uint8Array | null) {
  return { path, data, acl: worldAll, flags: CreateFlag.persistent };
}
