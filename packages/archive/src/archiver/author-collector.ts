import { authorSpanOf } from '@meerkat/engine';
import { parseAuthorNotes } from '../authors/author-notes.ts';
import { backupLimits } from '../base/limits.ts';
import { concatenate } from '../store/chunks.ts';
import type { Line } from '../store/line.ts';
import { authorPieceKey, listAuthorPieces, storedMark } from '../store/stored-authors.ts';
import type { ArchivedMember } from './member.ts';

/** Copies the notes that a member has made as a leader into a line. */
export class AuthorCollector {
  readonly #member: ArchivedMember;
  readonly #line: Line;
  /** The stored size of each of the member's files, by its name. */
  #storedBytes = new Map<string, number>();

  constructor(member: ArchivedMember, line: Line) {
    this.#member = member;
    this.#line = line;
  }

  /** Stores the complete lines that are new, up to the last stored transaction. */
  async collect(storedZxid: number): Promise<void> {
    const { disk, folders, id } = this.#member;
    const storedBytes = new Map<string, number>();
    let firstZxid: number | undefined;
    for (const name of disk.list(folders.history)) {
      const digits = /^authors\.([0-9a-f]{1,14})$/.exec(name)?.[1];
      if (digits === undefined) continue;
      const spanZxid = Number.parseInt(digits, 16);
      let offset = this.#storedBytes.get(name);
      if (offset === undefined) {
        firstZxid ??= (await this.#line.fullBackups())[0]?.zxid ?? 0;
        // Notes from before the line, or from a pruned part of it, are not stored.
        offset = spanZxid < authorSpanOf(firstZxid) ? Infinity : 0;
        for await (const { endOffset } of listAuthorPieces(this.#line, { id, spanZxid })) {
          offset = Math.max(offset, endOffset);
        }
      }
      const path = `${folders.history}/${name}`;
      storedBytes.set(name, await this.#copy(path, spanZxid, offset, storedZxid));
    }
    this.#storedBytes = storedBytes;
  }

  async #copy(
    path: string,
    spanZxid: number,
    fromOffset: number,
    storedZxid: number,
  ): Promise<number> {
    const { disk, id } = this.#member;
    let offset = fromOffset;
    for (const sizeBytes = disk.sizeBytes(path); offset < sizeBytes;) {
      const length = Math.min(sizeBytes - offset, backupLimits.segmentBytesMax);
      const bytes = disk.readRange(path, offset, length);
      const lines = linesThrough(bytes, storedZxid);
      if (lines.length === 0) break;
      offset += lines.length;
      const key = authorPieceKey(this.#line, { id, spanZxid }, offset);
      await this.#line.objects.put(key, concatenate([lines, storedMark(storedZxid)]));
    }
    return offset;
  }
}

const newline = 0x0a;

/** Leaves out an incomplete line, and the notes about later transactions at the end. */
function linesThrough(bytes: Uint8Array, throughZxid: number): Uint8Array {
  let end = bytes.lastIndexOf(newline) + 1;
  while (end > 0) {
    const start = bytes.subarray(0, end - 1).lastIndexOf(newline) + 1;
    const [note] = parseAuthorNotes(bytes.subarray(start, end));
    if (note === undefined || note.zxid <= throughZxid) break;
    end = start;
  }
  return bytes.subarray(0, end);
}
