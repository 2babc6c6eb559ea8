import { authorSpanOf, authorsFileName, leaderFileName } from '@meerkat/engine';
import {
  asZxid,
  decodeUtf8,
  epochOf,
  formatOfText,
  unknownFormatText,
  type Zxid,
} from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { type Author, type AuthorNote, parseAuthorNotes } from './author-notes.ts';

/**
 * Finds the authors of transactions. Keeps the notes of the last span that it has read, and does
 * not see lines that were added since: use a new object for each query.
 */
export class Authors {
  readonly #files: AuthorFiles;
  #span: { readonly zxid: Zxid; readonly notes: Promise<Map<string, AuthorNote[]>> } | null = null;

  constructor(files: AuthorFiles) {
    this.#files = files;
  }

  /**
   * Returns the author of a transaction; null when these files do not have it.
   *
   * @param session the transaction's session id, as `formatLong` writes it
   * @throws ArchiveError when a later release has written the notes
   */
  async find(zxid: number, session: string): Promise<Author | null> {
    const spanZxid = authorSpanOf(zxid);
    if (this.#span?.zxid !== spanZxid) this.#span = { zxid: spanZxid, notes: this.#read(spanZxid) };
    // The later line wins: after a crash, a standalone server reuses the zxids that it has lost.
    const note = (await this.#span.notes).get(session)?.findLast((each) => each.zxid <= zxid);
    return note === undefined ? null : { address: note.address, ids: note.ids };
  }

  /** Returns the id of the server that led at a transaction; null when it is unknown. */
  async leaderAt(zxid: number): Promise<number | null> {
    const epoch = epochOf(asZxid(zxid));
    const bytes = await this.#files.readLeader?.(epoch);
    const text = bytes ? decodeUtf8(bytes, 0, bytes.length) : '';
    const problem = unknownFormatText(formatOfText(text));
    if (problem !== null) refuse(leaderFileName(epoch), problem);
    return /^\d+\n$/.test(text) ? Number(text) : null;
  }

  async #read(spanZxid: Zxid): Promise<Map<string, AuthorNote[]>> {
    const bySession = new Map<string, AuthorNote[]>();
    const parse = (bytes: Uint8Array): AuthorNote[] =>
      parseAuthorNotes(bytes, (problem) => refuse(authorsFileName(spanZxid), problem));
    for (const note of (await this.#files.readAuthors(spanZxid)).flatMap(parse)) {
      const notes = bySession.get(note.session);
      if (notes === undefined) bySession.set(note.session, [note]);
      else notes.push(note);
    }
    return bySession;
  }
}

function refuse(name: string, problem: string): never {
  throw new ArchiveError(`Cannot read the authors: ${name} ${problem}. Upgrade Meerkat.`);
}

/** The notes of leaders, in a directory or in a store. */
export interface AuthorFiles {
  /** Reads the lines of the span that starts at `spanZxid`, in pieces of whole lines, in order. */
  readAuthors(spanZxid: Zxid): Promise<readonly Uint8Array[]>;
  /** Reads the file that names the leader of an epoch; null when there is none. */
  readLeader?(epoch: number): Promise<Uint8Array | null>;
}

/**
 * Returns the notes of one server.
 *
 * @param read reads a file of `<dataLogDir>/history`; null when it does not exist
 */
export function authorFilesOf(read: (name: string) => Promise<Uint8Array | null>): AuthorFiles {
  return {
    async readAuthors(spanZxid) {
      const bytes = await read(authorsFileName(spanZxid));
      return bytes === null ? [] : [bytes];
    },
    readLeader: (epoch) => read(leaderFileName(epoch)),
  };
}
