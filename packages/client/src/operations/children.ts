import {
  childPageMarker,
  childPath,
  type JuteReader,
  OpCode,
  type PageRange,
  wholeList,
} from '@meerkat/protocol';
import { badArgument } from '../base/arguments.ts';
import { toClientPath } from '../base/paths.ts';
import { readStat, type Stat } from '../base/stat.ts';
import { encodePath, encodePathAndWatch } from './data.ts';
import type { Operation, WatchFlag } from './operation.ts';

/** A znode's children and its Stat. */
export interface ChildrenAndStat {
  /** Names, not paths, in no particular order. */
  readonly children: string[];
  readonly stat: Stat;
}

/** A part of a znode's children. */
export interface ChildrenPage extends ChildrenAndStat {
  /** The argument for the next page; null after the last one. */
  readonly next: ChildCursor | null;
}

/** The place in a list at which a page has ended. */
export interface ChildCursor extends PageRange {
  /** Of its last child. */
  readonly name: string;
}

export const getChildren: Operation<WatchFlag, string[]> = {
  opcode: OpCode.getChildren,
  action: 'get the children of',
  isRead: true,
  encode: encodePathAndWatch,
  decode: decodeStrings,
  watchKind: 'child',
};

export const getChildrenWithStat: Operation<WatchFlag, ChildrenAndStat> = {
  opcode: OpCode.getChildren2,
  action: 'get the children of',
  isRead: true,
  encode: encodePathAndWatch,
  decode(reader) {
    const children = decodeStrings(reader);
    return { children, stat: readStat(reader) };
  },
  watchKind: 'child',
};

/** See `protocol/child-pages.ts`. */
export const getChildrenPage: Operation<ChildCursor | null, ChildrenPage> = {
  opcode: OpCode.getChildren2,
  action: 'get the children of',
  isRead: true,
  validate(after, path) {
    if (after === null) return;
    const { name, afterCzxid, endCzxid } = after;
    if (typeof name === 'string' && [afterCzxid, endCzxid].every(Number.isSafeInteger)) return;
    const expected = 'the field next of the page before';
    throw badArgument(`get the children of ${path}`, 'after', after, expected, path);
  },
  encode(writer, serverPath, after) {
    encodePathAndWatch(writer, serverPath, false);
    writer.writeInt(childPageMarker);
    writer.writeLongFromDouble((after ?? wholeList).afterCzxid);
    writer.writeLongFromDouble((after ?? wholeList).endCzxid);
    writer.writeString(after === null ? '' : childPath(serverPath, after.name));
  },
  decode(reader) {
    const children = decodeStrings(reader);
    const stat = readStat(reader);
    const name = reader.remaining > 0 ? children.at(-1) : undefined;
    if (name === undefined) return { children, stat, next: null };
    const [afterCzxid, endCzxid] = [reader.readLongAsDouble(), reader.readLongAsDouble()];
    return { children, stat, next: { name, afterCzxid, endCzxid } };
  },
};

export const getAllChildrenNumber: Operation<null, number> = {
  opcode: OpCode.getAllChildrenNumber,
  action: 'count the descendants of',
  isRead: true,
  encode: encodePath,
  decode: (reader) => reader.readInt(),
};

export const getEphemerals: Operation<null, string[]> = {
  opcode: OpCode.getEphemerals,
  action: 'list the ephemeral znodes under',
  isRead: true,
  encode: encodePath,
  decode: (reader, context) =>
    decodeStrings(reader).map((path) => toClientPath(context.chroot, path)),
};

/** Reads a vector of strings; null is read as an empty one. */
export function decodeStrings(reader: JuteReader): string[] {
  const count = reader.readVectorCount(4);
  const strings: string[] = [];
  for (let i = 0; i < count; i++) strings.push(reader.readString());
  return strings;
}
