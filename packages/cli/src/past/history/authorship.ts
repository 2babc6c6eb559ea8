import { usersText } from '@meerkat/api/text';
import type { Author, Revision } from '@meerkat/archive';
import { stampJson } from '../../base/time-text.ts';
import type { AuthorLookup } from './member-authors.ts';

/** Looks up the client behind a transaction. */
export async function authorshipOf(
  authors: AuthorLookup,
  transaction: Revision['transaction'],
): Promise<Authorship> {
  const { zxid, session } = transaction;
  const author = await authors.find(zxid, session);
  const leader = author === null ? await authors.leaderAt(zxid) : null;
  return { ...stampJson(transaction), session, author, leader };
}

/** A transaction with its author, as `--json` prints it. */
export interface Authorship {
  readonly zxid: string;
  readonly time: string;
  readonly session: string;
  readonly author: Author | null;
  /** Without an author: the server that led then, if it is known. */
  readonly leader: number | null;
}

/** Returns `digest:ci from 10.4.7.9`, or the session if nothing else is known. */
export function authorText({ session, author }: Authorship): string {
  if (session === noSession) return 'the server';
  if (author === null) return `session ${session}`;
  const names = usersText(author.ids, 'en') || 'anonymous';
  return author.address === null ? names : `${names} from ${author.address}`;
}

/** Like `authorText`, with the session, or with the server that may know more. */
export function fullAuthorText(authorship: Authorship): string {
  const { session, author, leader } = authorship;
  const text = authorText(authorship);
  if (session === noSession) return text;
  if (author !== null) return `${text} (session ${session})`;
  return leader === null
    ? text
    : `${text} (server ${leader} led then; for the author, use its files or the store)`;
}

/** The session of the deletions of containers and of znodes with a TTL. */
const noSession = '0x0';
