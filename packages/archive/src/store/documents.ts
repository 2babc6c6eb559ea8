/** The JSON objects of a store. Stored format: fields may be added, but not changed. */
import type { Zxid } from '@meerkat/protocol';

/** The content of `repository.json`. */
export interface RepositorySettings {
  readonly id: string;
  readonly format: number;
  readonly packing: 'gzip' | 'none';
  readonly encryption: 'aes-256-gcm' | 'none';
  /** See `Cipher.keyCheck`. */
  readonly keyCheck: string | null;
  /** The only server that may archive, in a store that overwrites objects. */
  readonly onlyFrom: string | null;
}

/** The content of `backup.json`: why a line has begun. */
export interface LineOrigin {
  readonly reason: 'init' | 'restore' | 'fork';
  /** The name of the restore, as in `r0402`. */
  readonly name: string | null;
  readonly ensembleName: string | null;
  /** The `server.N` lines; none for a standalone server. */
  readonly members: readonly string[];
  readonly createdMs: number;
  /** Of a line that an archiver has begun: the zxid that its member had then. */
  readonly forkZxid?: number;
  /** Of a restore with `--new-members`: the former members were still serving. */
  readonly replacesRunning?: boolean;
}

/** The content of `history.json`. */
export interface LineHistory {
  /** The history id of the members whose transactions the line has. */
  readonly historyId: string;
}

/** The start of a range. */
export interface RangeStart {
  /** The zxid of its first full backup. */
  readonly baseZxid: Zxid;
}

/** The facts about a snapshot that its author knows. */
export interface SnapshotFacts {
  /** All transactions up to this one are in the snapshot. */
  readonly zxid: Zxid;
  /** No later transaction is in it. Those between the two zxids may be in it in part. */
  readonly coveredZxid: Zxid;
  /** The digest of the tree at `coveredZxid`, in hexadecimal. */
  readonly digest: string | null;
  /** Whether the snapshot is the result of a restore or a drill. */
  readonly drilled: boolean;
  readonly createdMs: number;
}

/** The manifest of a stored snapshot. */
export interface FullBackup extends SnapshotFacts {
  /** The key of the snapshot. */
  readonly key: string;
  /** The size and the hash of the object, as it is stored. */
  readonly sizeBytes: number;
  readonly sha256: string;
}

/** The result of a drill. */
export interface DrillResult {
  /** The number of the line that it has restored. */
  readonly line: number;
  readonly endedMs: number;
  /** Null if it has passed. */
  readonly problem: string | null;
}

/** An entry of `drills/`. */
export interface DrillEntry {
  readonly format: 1;
  /** The member that drills and prunes now. */
  readonly member: string | null;
  /** The time at which that member has last said so. */
  readonly turnMs: number;
  readonly last: DrillResult | null;
}

/** The content of `pruning.json`. */
export interface PruneRecord {
  readonly format: 1;
  /** Whether a server without `backup.keep` prunes the store. */
  readonly byDefault: boolean;
}

/** An entry of `writers/`: a data directory from which an archiver has written. */
export interface Writer {
  readonly format: 1;
  readonly host: string;
  readonly path: string;
  /** The time between its checks of `calls/`. A single backup makes none. */
  readonly callCheckMs?: number;
}

/** A test for each field of a document. */
export type Shape<T> = { readonly [Field in keyof T]-?: FieldTest };

type FieldTest = (value: unknown) => boolean;

const text: FieldTest = (value) => typeof value === 'string';
const natural: FieldTest = (value) => Number.isSafeInteger(value) && Number(value) >= 0;

/** The tests of common fields. */
export const field = {
  text: (value: unknown): boolean => text(value),
  natural: (value: unknown): boolean => natural(value),
  flag: (value: unknown): boolean => typeof value === 'boolean',
  texts: (value: unknown): boolean => Array.isArray(value) && value.every(text),
  oneOf(...choices: readonly unknown[]): FieldTest {
    return (value) => choices.includes(value);
  },
  optional(test: FieldTest): FieldTest {
    return (value) => value === undefined || test(value);
  },
  orNull(test: FieldTest): FieldTest {
    return (value) => value === null || test(value);
  },
};

/** Whether a parsed value has all fields of a shape. */
export function hasShape<T>(value: unknown, shape: Shape<T>): value is T {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries<FieldTest>(shape).every(([name, test]) => test(Reflect.get(value, name)));
}

/** The fields of `RepositorySettings`. */
export const settingsShape: Shape<RepositorySettings> = {
  id: text,
  format: natural,
  packing: field.oneOf('gzip', 'none'),
  encryption: field.oneOf('aes-256-gcm', 'none'),
  keyCheck: field.orNull(text),
  onlyFrom: field.orNull(text),
};

/** The fields of `LineOrigin`. */
export const originShape: Shape<LineOrigin> = {
  reason: field.oneOf('init', 'restore', 'fork'),
  name: field.orNull(text),
  ensembleName: field.orNull(text),
  members: field.texts,
  createdMs: natural,
  forkZxid: field.optional(natural),
  replacesRunning: field.optional(field.flag),
};

/** The fields of `LineHistory`. */
export const historyShape: Shape<LineHistory> = { historyId: text };

/** The fields of `RangeStart`. */
export const rangeShape: Shape<RangeStart> = { baseZxid: natural };

/** The fields of `FullBackup`. */
export const fullBackupShape: Shape<FullBackup> = {
  zxid: natural,
  coveredZxid: natural,
  digest: field.orNull(text),
  drilled: field.flag,
  createdMs: natural,
  key: text,
  sizeBytes: natural,
  sha256: text,
};

/** The fields of `DrillResult`. */
export const drillResultShape: Shape<DrillResult> = {
  line: natural,
  endedMs: natural,
  problem: field.orNull(text),
};

/** The fields of `PruneRecord`. */
export const pruneRecordShape: Shape<PruneRecord> = {
  format: field.oneOf(1),
  byDefault: field.flag,
};

/** The fields of `Writer`. */
export const writerShape: Shape<Writer> = {
  format: field.oneOf(1),
  host: text,
  path: text,
  callCheckMs: field.optional(field.natural),
};

/** The fields of `DrillEntry`. */
export const drillEntryShape: Shape<DrillEntry> = {
  format: field.oneOf(1),
  member: field.orNull(text),
  turnMs: natural,
  last: field.orNull((value) => hasShape(value, drillResultShape)),
};
