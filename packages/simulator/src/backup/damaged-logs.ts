import { decodeDigest, decodeTransaction, segmentReader } from '@meerkat/archive';
import { listLogs, recordHeadBytes } from '@meerkat/engine';
import { epochOf, OpCode, type Zxid } from '@meerkat/protocol';
import { isSameBytes, type SeededRandom } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Damages the ends of the logs that an archiver has not stored yet. Only the archiver sees it: a
 * running member does not read its logs again.
 */
export class DamagedLogs {
  readonly #member: EnsembleMember;
  readonly #agreed: EnsembleWorld['agreed'];
  readonly #files = new Map<string, { sound: Uint8Array; damaged: Uint8Array }>();

  constructor(member: EnsembleMember, agreed: EnsembleWorld['agreed']) {
    this.#member = member;
    this.#agreed = agreed;
  }

  /** Returns a file as the archiver reads it. Damage ends when the member writes the file. */
  contentOf(path: string): Uint8Array {
    const content = this.#member.disk.contentOf(path);
    const file = this.#files.get(path);
    return file !== undefined && isSameBytes(file.sound, content) ? file.damaged : content;
  }

  /** Damages a record after a zxid, if possible at the end of an epoch. Returns a description. */
  damage(afterZxid: number, random: SeededRandom): string | null {
    const { disk, logDirectory } = this.#member;
    const logs = listLogs(disk, logDirectory);
    const first = logs.findLastIndex(({ zxid }) => zxid <= afterZxid + 1);
    const records = logs.slice(Math.max(0, first)).flatMap(({ path }) => this.#recordsOf(path));
    const at = records.findIndex(({ zxid }, index) => {
      return zxid > afterZxid && epochOf(records[index + 1]?.zxid ?? zxid) > epochOf(zxid);
    });
    const lastIndex = at < 0 ? records.length - 1 : at;
    const index = lastIndex - random.below(3);
    const [record, last] = [records[index], records[lastIndex]];
    if (record === undefined || record.path !== last?.path || record.zxid <= afterZxid) return null;
    const { path, start, end } = record;
    const sound = disk.contentOf(path);
    const damaged = sound.slice();
    let kind = 'a changed byte in';
    if (random.percent(60) && this.#showsLoss(records[index - 1], records[lastIndex + 1])) {
      kind = 'no trace of the records from';
      damaged.copyWithin(start, last.end).fill(0, damaged.length - (last.end - start));
    } else if (record !== last && random.percent(50)) {
      kind = 'zeros in place of';
      damaged.fill(0, start, end);
    } else damaged[end - 2] = ~(damaged[end - 2] as number);
    this.#files.set(path, { sound, damaged });
    return `${path} has ${kind} 0x${record.zxid.toString(16)}`;
  }

  /** Ends all damage. */
  repair(): void {
    this.#files.clear();
  }

  /** No rule can notice a loss without digests, or of transactions that leave the tree as it is. */
  #showsLoss(before: PlacedRecord | undefined, after: PlacedRecord | undefined): boolean {
    if (before === undefined || after === undefined) return false;
    if (![before, after].every(({ zxid }) => this.#agreed.committed(zxid))) return false;
    const { changes, type } = decodeTransaction(after.body, 0, after.body.length);
    const digests = new Set([before, after].map(({ body }) => decodeDigest(body)));
    const isNeutral = changes.length === 0 && type !== OpCode.closeSession;
    return isNeutral && digests.size === 2 && !digests.has(null);
  }

  #recordsOf(path: string): PlacedRecord[] {
    const records: PlacedRecord[] = [];
    for (const reader = segmentReader(this.#member.disk.contentOf(path)); reader.next();) {
      const { zxid, offset: start } = reader;
      const body = reader.bytes.slice(reader.start, reader.end);
      records.push({ path, zxid, start, end: start + recordHeadBytes + body.length + 1, body });
    }
    return records;
  }
}

interface PlacedRecord {
  readonly path: string;
  readonly zxid: Zxid;
  readonly start: number;
  readonly end: number;
  readonly body: Uint8Array;
}
