import { type Id, OpCode, type Zxid } from '@meerkat/protocol';
import { notedAuthorsMax } from '../base/limits.ts';
import { authorSpanOf, authorSpanZxids } from '../storage/files/history-files.ts';

/**
 * Reports the identities behind transactions, which contain only a session id. A session is
 * reported with its first write in each span of zxids, and whenever its identities have changed.
 */
export class AuthorTracker {
  readonly #sink: AuthorSink;
  /** By a hash of the session id. Sessions with the same hash are only reported more often. */
  readonly #noted = new Map<number, SessionAuthor>();
  /** The author of the last write. */
  #last: SessionAuthor | undefined;
  #spanEndZxid = 0;

  constructor(sink: AuthorSink) {
    this.#sink = sink;
  }

  /** Handles a write that has become the transaction `zxid`. */
  onPrepared(write: SessionAuthor & { readonly type: OpCode }, zxid: Zxid): void {
    if (zxid >= this.#spanEndZxid) this.#startOver(zxid);
    if (isSameAuthor(this.#last, write)) return;
    const { sessionHi, sessionLo, authIds, type } = write;
    // The server's own writes have no identities, and a new session has not signed in yet.
    if (authIds.length === 0 || type === OpCode.createSession) return;
    const key = sessionHi ^ sessionLo;
    this.#last = this.#noted.get(key);
    if (isSameAuthor(this.#last, write)) return;
    if (this.#noted.size >= notedAuthorsMax) this.#startOver(zxid);
    this.#last = { sessionHi, sessionLo, authIds };
    if (type === OpCode.closeSession) this.#noted.delete(key);
    else this.#noted.set(key, this.#last);
    this.#sink.onAuthor(this.#last, zxid);
  }

  #startOver(zxid: Zxid): void {
    this.#noted.clear();
    this.#last = undefined;
    this.#spanEndZxid = authorSpanOf(zxid) + authorSpanZxids;
  }
}

/** A session with the identities of its connection, including the address. */
export interface SessionAuthor {
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly authIds: readonly Id[];
}

/** Receives the authors of the transactions of a leader or a standalone server. */
export interface AuthorSink {
  /** The session's transactions have this author from `zxid` on, which is not committed yet. */
  onAuthor(author: SessionAuthor, zxid: Zxid): void;
}

function isSameAuthor(noted: SessionAuthor | undefined, write: SessionAuthor): boolean {
  if (noted?.sessionLo !== write.sessionLo || noted.sessionHi !== write.sessionHi) return false;
  return noted.authIds === write.authIds || areEqual(noted.authIds, write.authIds);
}

/** The identities of forwarded requests are decoded into new lists. */
function areEqual(left: readonly Id[], right: readonly Id[]): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) {
    if (left[i]?.id !== right[i]?.id || left[i]?.scheme !== right[i]?.scheme) return false;
  }
  return true;
}
