import { decodeUtf8, formatZxid, utf8 } from '@meerkat/protocol';
import type { AuthorFiles } from '../authors/authors.ts';
import { zxidName, zxidOfKey } from './layout.ts';
import type { Line } from './line.ts';
import { returnDamage } from './store-errors.ts';

/** Returns the notes that the archivers of all members have collected. Lists them only once. */
export function storedAuthors(line: Line): AuthorFiles {
  let listing: Promise<AuthorPiece[]> | undefined;
  async function list(): Promise<AuthorPiece[]> {
    const pieces: AuthorPiece[] = [];
    for await (const piece of listAuthorPieces(line)) pieces.push(piece);
    return pieces;
  }
  return {
    async readAuthors(spanZxid) {
      listing ??= list();
      const keys = (await listing)
        .filter((piece) => piece.spanZxid === spanZxid)
        .map(({ key }) => key);
      const contents: Uint8Array[] = [];
      for await (const [, bytes] of line.objects.getAll(keys))
        contents.push(splitMark(bytes).notes);
      return contents;
    },
  };
}

/** Some lines of a member's file of authors. */
export interface AuthorPiece {
  readonly key: string;
  readonly spanZxid: number;
  /** The offset in the file at which the piece ends. */
  readonly endOffset: number;
}

/** A file of authors: the id of its server, and the start of its span of zxids. */
export interface AuthorFile {
  readonly id: string;
  readonly spanZxid: number;
}

/** Yields the pieces of one file, or of all files, in order. */
export async function* listAuthorPieces(
  line: Line,
  file?: AuthorFile,
): AsyncGenerator<AuthorPiece> {
  for await (const key of line.objects.store.list(prefixOf(line, file))) {
    const spanZxid = zxidOfKey(key);
    const digits = /\.(\d+)\.gz$/.exec(key)?.[1];
    if (spanZxid !== null && digits !== undefined)
      yield { key, spanZxid, endOffset: Number(digits) };
  }
}

/** Returns the key of a piece. Pieces are always packed, since lines have no checksums. */
export function authorPieceKey(line: Line, file: AuthorFile, endOffset: number): string {
  return `${prefixOf(line, file)}${String(endOffset).padStart(10, '0')}.gz`;
}

/** Returns the last line of a piece, which states how far the line's logs went at the time. */
export function storedMark(storedZxid: number): Uint8Array {
  return utf8(`{"stored":"${formatZxid(storedZxid)}"}\n`);
}

/**
 * Returns the highest `storedMark`; 0 without one. The notes themselves prove nothing: earlier
 * releases store them before their transactions are committed.
 */
export async function markedZxid(line: Line): Promise<number> {
  const lastKeys = new Map<string, string>();
  for await (const { key } of listAuthorPieces(line)) lastKeys.set(key.replace(/[^/]*$/, ''), key);
  let zxid = 0;
  for (const key of lastKeys.values()) {
    const bytes = await line.objects.get(key).catch(returnDamage);
    if (bytes instanceof Error) continue;
    zxid = Math.max(zxid, splitMark(bytes).zxid);
  }
  return zxid;
}

function splitMark(piece: Uint8Array): { notes: Uint8Array; zxid: number } {
  const start = piece.subarray(0, -1).lastIndexOf(0x0a) + 1;
  const mark = /^\{"stored":"(0x[0-9a-f]+)"\}\n$/.exec(decodeUtf8(piece, start, piece.length));
  return { notes: mark === null ? piece : piece.subarray(0, start), zxid: Number(mark?.[1] ?? 0) };
}

function prefixOf(line: Line, file?: AuthorFile): string {
  return `${line.prefix}authors/${file ? `${file.id}/${zxidName(file.spanZxid)}.` : ''}`;
}
