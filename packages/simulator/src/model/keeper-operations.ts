/** The requests of ClickHouse Keeper's extensions, like those of `operations.ts`. */
import { OpCode, type Stat, writeStat } from '@meerkat/protocol';
import { type CreateOptions, create, type Operation, onPathWith } from './operations.ts';

export const flagsPath = '/keeper/feature_flags';

/** The options of a list. With `withStats` or `withData` it is a listWithStatsAndData. */
export interface ListOptions {
  readonly watch?: boolean;
  /** 0 for all children, 1 for the persistent, 2 for the ephemeral ones. */
  readonly filter?: number;
  readonly withStats?: boolean;
  readonly withData?: boolean;
}

export function list(path: string, options: ListOptions = {}): Operation {
  const { watch = false, filter = 0, withStats = false, withData = false } = options;
  const hasDetails = withStats || withData;
  return [
    hasDetails ? OpCode.listWithStatsAndData : OpCode.filteredList,
    (writer) => {
      writer.writeString(path);
      writer.writeBoolean(watch);
      writer.writeByte(filter);
      if (!hasDetails) return;
      writer.writeBoolean(withStats);
      writer.writeBoolean(withData);
    },
  ];
}

/** The limit is unsigned, so -1 is the highest. */
export function listRecursive(path: string, limit = -1): Operation {
  return onPathWith(OpCode.listRecursive, path, limit);
}

export function removeRecursive(path: string, limit = -1): Operation {
  return onPathWith(OpCode.removeRecursive, path, limit);
}

export function tryRemove(path: string, version = -1): Operation {
  return onPathWith(OpCode.tryRemove, path, version);
}

export function checkNotExists(path: string, version = -1): Operation {
  return onPathWith(OpCode.checkNotExists, path, version);
}

/** The fields of a Stat that a checkStat compares. */
export type ExpectedStat = { readonly [Field in keyof Stat]?: number };

export function checkStat(path: string, stat: ExpectedStat, version = -1): Operation {
  return [
    OpCode.checkStat,
    (writer) => {
      writer.writeString(path);
      writer.writeInt(version);
      writeStat(writer, { ...anyStat, ...stat } as Stat);
    },
  ];
}

export function createIfNotExists(path: string, options: CreateOptions = {}): Operation {
  return create(path, { ...options, type: OpCode.createIfNotExists });
}

const anyStat: Required<ExpectedStat> = {
  czxid: -1,
  mzxid: -1,
  ctime: -1,
  mtime: -1,
  version: -1,
  cversion: -1,
  aversion: -1,
  ephemeralOwnerHi: -1,
  ephemeralOwnerLo: -1,
  dataLength: -1,
  numChildren: -1,
  pzxid: -1,
};
