import type { AuthorFiles } from '../authors/authors.ts';
import { zxidName, zxidOfKey } from './layout.ts';
import type { Line } from './line.ts';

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
      for await (const [, bytes] of line.objects.getAll(keys)) contents.push(bytes);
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

function prefixOf(line: Line, file?: AuthorFile): string {
  return `${line.prefix}authors/${file ? `${file.id}/${zxidName(file.spanZxid)}.` : ''}`;
}
