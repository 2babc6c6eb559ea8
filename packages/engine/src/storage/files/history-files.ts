/** The names of the files that explain the logs. A server needs none of them to start. */
import { asZxid, formatZxid, type Zxid } from '@meerkat/protocol';

/** The directory of these files in `dataLogDir`, beside `version-2`. */
export const historyDirectory = 'history';

/**
 * Number of zxids in a span. One file has the authors of all transactions of a span, so it can be
 * read and deleted without the others. An epoch starts with a new span.
 */
export const authorSpanZxids = 0x20000;

/** Returns the first zxid of the span that contains `zxid`. */
export function authorSpanOf(zxid: number): Zxid {
  return asZxid(zxid - (zxid % authorSpanZxids));
}

/** Returns the file with the author of a transaction: `authors.<hex zxid of its span>`. */
export function authorsFileName(zxid: number): string {
  return `authors.${formatZxid(authorSpanOf(zxid)).slice(2)}`;
}

/** Returns the file with the server id of an epoch's leader: `leader.<hex epoch>`. */
export function leaderFileName(epoch: number): string {
  return `leader.${epoch.toString(16)}`;
}

/** Returns the file with the index of a log: `index.<hex zxid in the name of the log>`. */
export function indexFileName(logZxid: number): string {
  return `index.${logZxid.toString(16)}`;
}
