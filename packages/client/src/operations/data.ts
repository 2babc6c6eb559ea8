import { type JuteReader, type JuteWriter, linearizableSync, OpCode } from '@meerkat/protocol';
import { UnimplementedError } from '../base/errors.ts';
import { readStat, type Stat } from '../base/stat.ts';
import { decodeNothing, type Operation, type WatchFlag } from './operation.ts';
import { type Data, toBytes, toText, validateData, validateVersion } from './values.ts';

/** A znode's data and Stat. */
export interface NodeData {
  /**
   * The data; null when null was stored. A view of the received bytes: copy it (`slice`) to keep a
   * small value without the memory of the whole reply.
   */
  readonly data: Uint8Array | null;
  /**
   * The data as UTF-8, decoded on access: '' for null, and U+FFFD for malformed bytes. The codec
   * `utf8()` rejects both instead. `JSON.stringify` leaves it out.
   */
  readonly text: string;
  readonly stat: Stat;
}

/** Implements `NodeData` with a getter, so that readers of bytes do not pay for the text. */
export class LazyNodeData implements NodeData {
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  declare readonly text: string;

  constructor(data: Uint8Array | null, stat: Stat) {
    this.data = data;
    this.stat = stat;
    // A spread or a clone would lose a getter of the class.
    Object.defineProperty(this, 'text', textProperty);
  }

  toJSON(): object {
    return { ...(this as NodeData), text: undefined };
  }
}

const textProperty: PropertyDescriptor = {
  enumerable: true,
  get(this: NodeData): string {
    return toText(this.data);
  },
};

/** The body of a setData request. */
export interface SetDataBody {
  readonly data: Data;
  readonly version: number;
}

export const getData: Operation<WatchFlag, NodeData> = {
  opcode: OpCode.getData,
  action: 'get the data of',
  isRead: true,
  encode: encodePathAndWatch,
  decode: decodeNodeData,
  watchKind: 'data',
};

export const setData: Operation<SetDataBody, Stat> = {
  opcode: OpCode.setData,
  action: 'set the data of',
  validate(body, path) {
    validateData(body.data, 'set the data of', path);
    validateVersion(body.version, 'set the data of', path);
  },
  encode(writer, serverPath, body) {
    writer.writeString(serverPath);
    writer.writeBuffer(toBytes(body.data));
    writer.writeInt(body.version);
  },
  decode: readStat,
};

export const exists: Operation<WatchFlag, Stat | null> = {
  opcode: OpCode.exists,
  action: 'look for',
  isRead: true,
  encode: encodePathAndWatch,
  decode: readStat,
  watchKind: 'data',
  allowsMissing: true,
};

/** `body` is the expected version. */
export const deleteNode: Operation<number, void> = {
  opcode: OpCode.delete,
  action: 'delete',
  validate: (version, path) => validateVersion(version, 'delete', path),
  encode: encodePathAndInt,
  decode: decodeNothing,
};

export const sync: Operation<null, void> = {
  opcode: OpCode.sync,
  action: 'sync',
  isRead: true,
  encode: encodePath,
  decode: decodeNothing,
};

/** The request before a linearizable read. The server keeps the order of the two. */
export const confirmRead: Operation<null, void> = {
  opcode: OpCode.sync,
  action: 'read',
  isRead: true,
  encode: (writer) => writer.writeString(linearizableSync.request),
  decode(reader, { path }) {
    if (reader.readNullableString() === linearizableSync.answer) return;
    const meaning = 'the server has no linearizable reads. Upgrade it, or read after sync()';
    throw new UnimplementedError({ action: 'read', path, meaning });
  },
};

/** Writes a record that consists of a path and a watch flag. */
export function encodePathAndWatch(writer: JuteWriter, serverPath: string, watch: boolean): void {
  writer.writeString(serverPath);
  writer.writeBoolean(watch);
}

/** Writes a record that consists of a path and a number. */
export function encodePathAndInt(writer: JuteWriter, serverPath: string, value: number): void {
  writer.writeString(serverPath);
  writer.writeInt(value);
}

/** Writes a record that consists of a path. */
export function encodePath(writer: JuteWriter, serverPath: string): void {
  writer.writeString(serverPath);
}

/** Reads a GetDataResponse. */
export function decodeNodeData(reader: JuteReader): NodeData {
  return new LazyNodeData(reader.readBuffer(), readStat(reader));
}
