/**
 * The file `historyId`, in `version-2` of both data directories: which history the files beside it
 * belong to. It has one line of JSON and one with the CRC-32 of that line. ZooKeeper ignores it.
 */
import { decodeUtf8, sideFormat, utf8 } from '@meerkat/protocol';
import { crc32 } from '../../base/checksums.ts';
import type { Disk, Random } from '../../base/ports.ts';
import type { DataDirectories } from './data-directories.ts';
import { requireKnownFormat } from './side-files.ts';

/** The part of the file that a leader passes on to its learners. */
export interface HistoryIdentity {
  /** 128 random bits in hexadecimal; null until a leader or a standalone server has chosen them. */
  readonly id: string | null;
  /** Whether a quorum has stored `id`. Until then it yields to the id of any leader. */
  readonly isFinal: boolean;
  /** The id of the history that a restore has replaced by this one. */
  readonly formerId: string | null;
  /** The voters that have been synchronised, so that a write may depend on their disks. */
  readonly joined: readonly number[];
  /** Those of `joined` that have stored `id`. ZooKeeper and earlier releases do not. */
  readonly keepers: readonly number[];
}

/** The content of the file. */
export interface HistoryRecord extends HistoryIdentity {
  /** The epoch of the last change. If `currentEpoch` is later, another program has run since. */
  readonly epoch: number;
  /** The quorum address of the member that has served from the files. */
  readonly address: string;
  /** Zxids that the files have had, at most one for each epoch. A recovery has to pass them. */
  readonly durableZxids: readonly number[];
  /** A snapshot from a leader, which may be ahead of the log; -1 when the log has caught up. */
  readonly fuzzyZxid: number;
  /** The zxid at which an operator has accepted the tree; -1 for none. */
  readonly acceptedZxid: number;
}

export const noIdentity: HistoryIdentity = {
  id: null,
  isFinal: false,
  formerId: null,
  joined: [],
  keepers: [],
};

export const noRecord: HistoryRecord = {
  ...noIdentity,
  epoch: 0,
  address: '',
  durableZxids: [],
  fuzzyZxid: -1,
  acceptedZxid: -1,
};

export const historyIdFile = 'historyId';

/** Returns the final id of the files in a directory, and the id that a restore has replaced. */
export function readHistoryId(
  disk: Pick<Disk, 'readSmallFile'>,
  directory: string,
): Pick<HistoryIdentity, 'id' | 'formerId'> {
  const { id, isFinal, formerId } = readHistoryRecord(disk, directory) ?? noRecord;
  return { id: isFinal ? id : null, formerId };
}

/**
 * Reads the file of one directory.
 *
 * @returns null when it is missing or damaged
 * @throws StorageError `formatUnknown`
 */
export function readHistoryRecord(
  disk: Pick<Disk, 'readSmallFile'>,
  directory: string,
): HistoryRecord | null {
  const file = `${directory}/${historyIdFile}`;
  const bytes = disk.readSmallFile(file);
  if (bytes === null) return null;
  const [line = '', checksum] = decodeUtf8(bytes, 0, bytes.length).split(/\r?\n/);
  const fields = checksum === checksumOf(line) ? parseFields(line) : null;
  if (fields === null) return null;
  const { version, epoch, address, durableZxids, fuzzyZxid, acceptedZxid } = fields;
  requireKnownFormat(file, version ?? null);
  const identity = identityIn(fields);
  if (identity === null || !isInteger(epoch) || !isIntegerList(durableZxids)) return null;
  if (typeof address !== 'string' || !isInteger(fuzzyZxid) || !isInteger(acceptedZxid)) return null;
  return { ...identity, epoch, address, durableZxids, fuzzyZxid, acceptedZxid };
}

/**
 * Replaces both files, durably. The one beside the snapshots decides, so it is written last: while
 * it exists, the directory of the logs has had one too.
 */
export function writeHistoryRecord(
  disk: Disk,
  { logs, snapshots }: Pick<DataDirectories, 'logs' | 'snapshots'>,
  record: HistoryRecord,
): void {
  const line = JSON.stringify({ version: sideFormat, ...record });
  const bytes = utf8(`${line}\n${checksumOf(line)}\n`);
  for (const directory of new Set([logs, snapshots])) {
    disk.replaceSmallFile(`${directory}/${historyIdFile}`, bytes);
  }
}

/** Returns a new id. */
export function drawHistoryId(random: Random): string {
  const word = (): string => (2 ** 32 + random.below(2 ** 32)).toString(16).slice(1);
  return word() + word() + word() + word();
}

/** Parses a JSON object; null when the text is none. */
export function parseFields(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' ? (value as Record<string, unknown> | null) : null;
  } catch {
    return null;
  }
}

/** Returns an identity without the other fields of its object. */
export function identityOf(of: HistoryIdentity): HistoryIdentity {
  const { id, isFinal, formerId, joined, keepers } = of;
  return { id, isFinal, formerId, joined, keepers };
}

/** Returns the identity among the fields of an object; null when they are not valid. */
export function identityIn(fields: object): HistoryIdentity | null {
  const { id, isFinal, formerId, joined, keepers } = fields as Record<string, unknown>;
  if (!isId(id) || !isId(formerId) || !isIntegerList(joined) || !isIntegerList(keepers))
    return null;
  if (typeof isFinal !== 'boolean' || (isFinal && id === null)) return null;
  return { id, isFinal, formerId, joined, keepers };
}

function checksumOf(line: string): string {
  return (crc32(utf8(line)) >>> 0).toString(16);
}

function isId(value: unknown): value is string | null {
  return value === null || (typeof value === 'string' && /^[0-9a-f]{32}$/.test(value));
}

function isIntegerList(value: unknown): value is number[] {
  return Array.isArray(value) && value.every(isInteger);
}

function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}
