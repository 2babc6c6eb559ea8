import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileHeaderBytes, recordHeadBytes } from '@meerkat/engine';
import type { Recorder } from './recorder.ts';

/** A transaction in a log. */
interface LoggedTransaction {
  readonly zxid: number;
  /** The zxid of the previous transaction; null when it is unknown. */
  readonly before: number | null;
  /** The record in base64. */
  readonly bytes: string;
}

/**
 * Reads the members' logs while they are written. Records each transaction once, and again when a
 * member has a different one.
 */
export class LogHarvest {
  readonly #recorder: Recorder;
  readonly #known = new Map<number, LoggedTransaction>();
  /** The result of the last read by path, with the size and time of the file. */
  readonly #read = new Map<
    string,
    { readonly stamp: string; readonly records: readonly LogRecord[] }
  >();

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
  }

  /** Number of recorded transactions. */
  get count(): number {
    return this.#known.size;
  }

  /** Reads the files in `version-2` of a member. Returns nothing when they change meanwhile. */
  take(member: number, directory: string): void {
    const files = stamps(directory);
    const records: { name: string; records: readonly LogRecord[] }[] = [];
    const snapshots: number[] = [];
    for (const [name, stamp] of files) {
      if (name.startsWith('snapshot.')) snapshots.push(zxidIn(name));
      else records.push({ name, records: this.#recordsOf(join(directory, name), stamp) });
    }
    if (!isStill(files, stamps(directory))) return;
    let last = 0;
    for (const { name, records: ofFile } of records) {
      // Between two logs, transactions may have been received as a snapshot.
      const first = zxidIn(name);
      const isKnown =
        last > 0 ? !snapshots.some((zxid) => zxid > last && zxid < first) : first === firstEver;
      let before = isKnown ? last : null;
      for (const { zxid, bytes } of ofFile) {
        this.#note(member, { zxid, before, bytes });
        before = zxid;
        last = zxid;
      }
    }
  }

  #note(member: number, found: LoggedTransaction): void {
    const known = this.#known.get(found.zxid);
    if (known !== undefined && known.bytes === found.bytes) {
      if (found.before === null || known.before === found.before) return;
    }
    this.#known.set(found.zxid, found);
    const { zxid: transaction, before, bytes } = found;
    this.#recorder.note({ member, transaction, before, bytes });
  }

  #recordsOf(path: string, stamp: string): readonly LogRecord[] {
    const before = this.#read.get(path);
    if (before?.stamp === stamp) return before.records;
    const records = readLog(path);
    this.#read.set(path, { stamp, records });
    return records;
  }
}

interface LogRecord {
  readonly zxid: number;
  readonly bytes: string;
}

/** Reads the records of a log up to the first incomplete one, which may be in progress. */
function readLog(path: string): LogRecord[] {
  let content: Buffer;
  try {
    content = readFileSync(path);
  } catch {
    return [];
  }
  const records: LogRecord[] = [];
  for (let at = fileHeaderBytes; at + recordHeadBytes + bodyBytesMin <= content.length;) {
    const length = content.readInt32BE(at + 8);
    const start = at + recordHeadBytes;
    const end = start + length;
    if (length < bodyBytesMin || end + 1 > content.length || content[end] !== recordEnd) break;
    const body = content.subarray(start, end);
    if (content.readUInt32BE(at + 4) !== adler32(body)) break;
    const zxid = body.readInt32BE(zxidInBody) * 2 ** 32 + body.readUInt32BE(zxidInBody + 4);
    records.push({ zxid, bytes: body.toString('base64') });
    at = end + 1;
  }
  return records;
}

function adler32(bytes: Uint8Array): number {
  let [a, b] = [1, 0];
  for (const byte of bytes) {
    a = (a + byte) % 65_521;
    b = (b + a) % 65_521;
  }
  return b * 65_536 + a;
}

/** Logs and snapshots, oldest first, with size and time to detect changes. */
function stamps(directory: string): Map<string, string> {
  const found = new Map<string, string>();
  let names: string[];
  try {
    names = readdirSync(directory);
  } catch {
    return found;
  }
  const wanted = names.filter((name) => /^(log|snapshot)\.[0-9a-f]+$/.test(name));
  for (const name of wanted.sort((a, b) => zxidIn(a) - zxidIn(b))) {
    const stat = statSync(join(directory, name), { throwIfNoEntry: false });
    if (stat !== undefined) found.set(name, `${stat.ino} ${stat.size} ${stat.mtimeMs}`);
  }
  return found;
}

/** Whether only the newest log has changed. */
function isStill(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): boolean {
  const newest = [...before.keys()].filter((name) => name.startsWith('log.')).at(-1);
  if (before.size !== after.size) return false;
  return [...before].every(([name, stamp]) =>
    name === newest ? after.has(name) : after.get(name) === stamp,
  );
}

function zxidIn(name: string): number {
  return Number.parseInt(name.slice(name.indexOf('.') + 1), 16);
}

/** The offset of the zxid in a record, the last byte of a record, and its minimum length. */
const zxidInBody = 12;
const recordEnd = 0x42;
const bodyBytesMin = 32;
/** The zxid in the name of a new ensemble's first log. */
const firstEver = 2 ** 32 + 1;
