/**
 * The file `historyId`, in `version-2` of both data directories: which history the files beside it
 * belong to. ZooKeeper ignores it.
 *
 * Each version of the format adds a line of JSON and one with the CRC-32 of that line. 0.3.0 reads
 * the first two, and drops the others when it writes the file, which is when they become outdated.
 *
 * Version 3 adds the lists, and *updates*: whole records at the end of the file, each after an
 * empty line. An update takes one sync instead of two. The last one with a valid CRC-32 counts.
 * Version 4 adds `hasChain`.
 */
import { decodeUtf8, sideFormat, utf8 } from '@meerkat/protocol';
import { crc32 } from '../../base/checksums.ts';
import { lineageMarksMax, storedListsMax } from '../../base/limits.ts';
import type { Disk, Random, SmallFile } from '../../base/ports.ts';
import { isVoterList, type VoterList } from '../../quorum/voter-list.ts';
import type { DataDirectories } from './data-directories.ts';
import { requireKnownFormat } from './side-files.ts';

/** An epoch that did not begin from a known quorum of the one before, and a tag of its own. */
export type LineageMark = readonly [epoch: number, tag: string];

/** The part of an identity that version 2 has added. */
export interface Lineage {
  /** The forks of this history, oldest first. Nothing is known about epochs before the first. */
  readonly marks: readonly LineageMark[];
  /** The last epoch that is known to have had a quorum. Later marks may still be given up. */
  readonly quorumEpoch: number;
  /** By voter: the last epoch with a quorum in which it was synchronised. */
  readonly memory: Readonly<Record<number, number>>;
}

/** The part of the file that a leader passes on to its learners. */
export interface HistoryIdentity extends Lineage {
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
  /**
   * The lists of the leaders since the last one that is known to have served, beginning with its
   * own. None if the last leader has not stored any, like ZooKeeper.
   */
  readonly lists: readonly VoterList[];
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
  /**
   * The zxid at which an operator or a recovery has accepted a tree against its log; -1 for none.
   */
  readonly acceptedZxid: number;
  /** The server whose acknowledgements these files keep, or `noOwner`; null when it is unknown. */
  readonly owner: number | null;
  /** The last zxid when a member's files were started as a standalone server; -1 for none. */
  readonly aloneZxid: number;
  /** Whether the files have had a durable `chain`, so that its absence is a loss. */
  readonly hasChain: boolean;
}

/** The owner of files that were changed outside of their ensemble. */
export const noOwner = -1;

const noLineage: Lineage = { marks: [], quorumEpoch: 0, memory: {} };

export const noIdentity: HistoryIdentity = {
  id: null,
  isFinal: false,
  formerId: null,
  joined: [],
  keepers: [],
  lists: [],
  ...noLineage,
};

export const noRecord: HistoryRecord = {
  ...noIdentity,
  epoch: 0,
  address: '',
  durableZxids: [],
  fuzzyZxid: -1,
  acceptedZxid: -1,
  owner: null,
  aloneZxid: -1,
  hasChain: false,
};

export const historyIdFile = 'historyId';

/**
 * The size of the file with its updates, beyond which it is written anew. An update has about 600
 * bytes, so one election in fifty pays the second sync, and a start still reads the file at once.
 */
export const historyFileBytesMax: number = 32 * 1024;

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
  const lines = decodeUtf8(bytes, 0, bytes.length).split(/\r?\n/);
  const parts = lines.map((line, at) =>
    lines[at + 1] === checksumOf(line) ? parseFields(line) : null,
  );
  const [first = null, , second = null, , third = null, , fourth] = parts;
  if (first === null) return null;
  requireKnownFormat(file, first.version ?? null);
  // The first part alone would pass for a file of 0.3.0, which has no forks.
  const rest = lines.slice(second === null ? 2 : 4);
  if ((second === null || third === null) && rest.join('').trim() !== '') return null;
  const fields = {
    ...first,
    ...(second?.version === lineageVersion && second),
    ...parts.findLast((part) => part?.version === listsVersion),
  };
  const { epoch, address, durableZxids, fuzzyZxid, acceptedZxid } = fields;
  const identity = identityIn(fields);
  if (identity === null || !isInteger(epoch) || !isIntegerList(durableZxids)) return null;
  if (typeof address !== 'string' || !isInteger(fuzzyZxid) || !isInteger(acceptedZxid)) return null;
  const owner = isInteger(fields.owner) ? fields.owner : null;
  const aloneZxid = isInteger(fields.aloneZxid) ? fields.aloneZxid : -1;
  const zxids = { durableZxids, fuzzyZxid, acceptedZxid, aloneZxid };
  return { ...identity, epoch, address, ...zxids, owner, hasChain: fourth?.hasChain === true };
}

/**
 * Whether the two data directories belong to different histories. A provisional id may differ after
 * a crash, and so may the one that a restore replaces.
 */
export function areMixed(ofSnapshots: HistoryRecord | null, ofLogs: HistoryRecord | null): boolean {
  if (ofSnapshots === null || ofLogs === null || ofSnapshots.id === ofLogs.id) return false;
  return ofSnapshots.isFinal && ofLogs.isFinal;
}

/** Whether a member has served from the files last. */
export function isOfMember({ joined, owner, epoch }: HistoryRecord): boolean {
  return joined.length > 0 || (owner === null ? epoch > 0 : owner !== noOwner);
}

/** Replaces both files, durably. */
export function writeHistoryRecord(
  disk: Disk,
  directories: Pick<DataDirectories, 'logs' | 'snapshots'>,
  record: HistoryRecord,
): void {
  for (const { path, bytes } of historyFiles(directories, historyText(record)))
    disk.replaceSmallFile(path, bytes);
}

/**
 * Returns both files. The one beside the snapshots decides, so it is the last: while it has an id,
 * the directory of the logs has had that id too.
 */
export function historyFiles(
  { logs, snapshots }: Pick<DataDirectories, 'logs' | 'snapshots'>,
  text: string,
): SmallFile[] {
  return [...new Set([logs, snapshots])].map((each) => ({
    path: `${each}/${historyIdFile}`,
    bytes: utf8(text),
    // Only an update may be torn. A torn part behind those of an older version counts as damage.
    mayGrow: text.includes('\n\n'),
  }));
}

/** Returns the content of a file without updates. */
export function historyText(record: HistoryRecord): string {
  const { marks, quorumEpoch, memory, owner, aloneZxid, lists, hasChain, ...first } = record;
  return (
    partOf({ version: sideFormat, ...first }) +
    partOf({ version: lineageVersion, marks, quorumEpoch, memory, owner, aloneZxid }) +
    partOf({ version: listsVersion, lists }) +
    (hasChain ? partOf({ version: chainVersion, hasChain }) : '')
  );
}

/**
 * Returns the content that replaces `text`, the file of the record `before`. It ends with an update
 * if only epochs have passed. Earlier releases read no updates, and take a later `currentEpoch` for
 * that of another program.
 */
export function updatedHistoryText(
  text: string,
  before: HistoryRecord,
  record: HistoryRecord,
): string {
  const lasting = (each: HistoryRecord): string =>
    historyText({ ...each, epoch: 0, quorumEpoch: 0, memory: {}, durableZxids: [] });
  const updated = `${text}\n${partOf({ version: listsVersion, ...record })}`;
  const hasThirdPart = text.includes(`{"version":${listsVersion},`);
  const isUpdate = hasThirdPart && lasting(before) === lasting(record);
  return isUpdate && updated.length <= historyFileBytesMax ? updated : historyText(record);
}

/** Returns a new id. */
export function drawHistoryId(random: Random): string {
  const word = (): string => (2 ** 32 + random.below(2 ** 32)).toString(16).slice(1);
  return word() + word() + word() + word();
}

/**
 * Returns the marks of a history that forks in `epoch`. Keeps the newest ones.
 *
 * @param tag hexadecimal digits
 */
export function markFork({ marks }: Lineage, epoch: number, tag: string): LineageMark[] {
  const mark: LineageMark = [epoch, tag.padStart(tagLength, '0').slice(-tagLength)];
  return [...marks.filter(([each]) => each < epoch), mark].slice(-lineageMarksMax);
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
  const { id, isFinal, formerId, joined, keepers, lists, marks, quorumEpoch, memory } = of;
  return { id, isFinal, formerId, joined, keepers, lists, marks, quorumEpoch, memory };
}

/** Returns the identity among the fields of an object; null when they are not valid. */
export function identityIn(fields: Readonly<Record<string, unknown>>): HistoryIdentity | null {
  const { id, isFinal, formerId, joined, keepers } = fields;
  if (!isId(id) || !isId(formerId) || !isIntegerList(joined) || !isIntegerList(keepers))
    return null;
  if (typeof isFinal !== 'boolean' || (isFinal && id === null)) return null;
  const lists = areLists(fields.lists) ? fields.lists : noIdentity.lists;
  return { id, isFinal, formerId, joined, keepers, lists, ...lineageIn(fields) };
}

function lineageIn({ marks, quorumEpoch, memory }: Readonly<Record<string, unknown>>): Lineage {
  if (!Array.isArray(marks) || marks.length > lineageMarksMax) return noLineage;
  if (!marks.every(isMark) || !isInteger(quorumEpoch)) return noLineage;
  return isMemory(memory) ? { marks, quorumEpoch, memory } : noLineage;
}

const lineageVersion = 2;
const listsVersion = 3;
const chainVersion = 4;
/** Hexadecimal digits. */
const tagLength = 16;

function partOf(fields: object): string {
  const line = JSON.stringify(fields);
  return `${line}\n${checksumOf(line)}\n`;
}

function checksumOf(line: string): string {
  return (crc32(utf8(line)) >>> 0).toString(16);
}

function isId(value: unknown): value is string | null {
  return value === null || (typeof value === 'string' && /^[0-9a-f]{32}$/.test(value));
}

function isMark(value: unknown): value is LineageMark {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [epoch, tag] = value as unknown[];
  return isInteger(epoch) && typeof tag === 'string' && /^[0-9a-f]{16}$/.test(tag);
}

function areLists(value: unknown): value is VoterList[] {
  return Array.isArray(value) && value.length <= storedListsMax && value.every(isVoterList);
}

function isMemory(value: unknown): value is Lineage['memory'] {
  return typeof value === 'object' && value !== null && Object.values(value).every(isInteger);
}

function isIntegerList(value: unknown): value is number[] {
  return Array.isArray(value) && value.every(isInteger);
}

function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}
