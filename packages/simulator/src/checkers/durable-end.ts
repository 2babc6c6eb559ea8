/** Finds the end of a member's durable history, without the engine's readers. */
import { fileHeaderBytes, recordHeadBytes } from '@meerkat/engine';
import type { SimulatedDisk } from '@meerkat/world';
import { type NumberedFile, numberedFilesOf } from '../members/disk-listing.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** Where the durable part of a member's history ends. */
export interface DurableEnd {
  readonly disk: SimulatedDisk;
  readonly zxid: number;
  /** The log that was read last, and how far. */
  readonly log: string;
  readonly offset: number;
  readonly logZxid: number;
}

/** Reads the newest snapshot's name and the newest log, from `before` on if that is the same. */
export function durableEnd(member: EnsembleMember, before: DurableEnd | undefined): DurableEnd {
  const { disk } = member;
  const { snapshots, logs } = numberedFilesOf(member);
  const contentOf = (file: NumberedFile): Uint8Array => disk.durableContent(file.path) ?? nothing;
  const zxid = Math.max(0, snapshots.findLast((file) => contentOf(file).length > 0)?.zxid ?? 0);
  const log = logs.findLast((file) => recordEndAt(contentOf(file), fileHeaderBytes) !== -1);
  const newest = log?.name ?? '';
  const content = log === undefined ? nothing : contentOf(log);
  const isSame = before?.disk === disk && before.log === newest && before.offset <= content.length;
  const offset = isSame ? before.offset : fileHeaderBytes;
  const logZxid = isSame ? before.logZxid : 0;
  const known = { disk, zxid: Math.max(zxid, logZxid), log: newest, offset, logZxid };
  return readOn(known, content);
}

/** Reads the records appended to the same log since the last call. */
export function readOn(before: DurableEnd, content: Uint8Array): DurableEnd {
  let { offset, logZxid } = before;
  for (let next = recordEndAt(content, offset); next !== -1; next = recordEndAt(content, offset)) {
    const at = offset + recordHeadBytes + zxidInBody;
    logZxid = intAt(content, at) * 2 ** 32 + (intAt(content, at + 4) >>> 0);
    offset = next;
  }
  return {
    disk: before.disk,
    log: before.log,
    zxid: Math.max(before.zxid, logZxid),
    offset,
    logZxid,
  };
}

/** The zxid of the last record in the content of a log; 0 if it has none. */
export function lastZxidIn(disk: SimulatedDisk, content: Uint8Array): number {
  return readOn({ disk, zxid: 0, log: '', offset: fileHeaderBytes, logZxid: 0 }, content).zxid;
}

/** The offset behind the record at `offset`; -1 if there is no complete one. */
function recordEndAt(content: Uint8Array, offset: number): number {
  if (offset + recordHeadBytes + zxidInBody + 8 > content.length) return -1;
  const length = intAt(content, offset + 8);
  const next = offset + recordHeadBytes + length + 1;
  return length > 0 && content[next - 1] === recordEnd ? next : -1;
}

function intAt(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = at; i < at + 4; i++) value = (value << 8) | (bytes[i] as number);
  return value;
}

/** The offset of the zxid in a record's body, and the byte that ends the body. */
const zxidInBody = 12;
const recordEnd = 0x42;
const nothing = new Uint8Array(0);
