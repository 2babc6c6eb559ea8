/** The rule for gaps in logs, for archivers, readers and the admin server. */
import { type Chain, follows, judgeStep } from '@meerkat/engine';
import { asZxid, counterOf } from '@meerkat/protocol';

/**
 * Decides by zxids and names of files whether the transaction `next` directly follows `last`.
 *
 * The first zxid of an epoch fits every earlier one. In a store, the link of a segment decides, and
 * in the files of a server their chain. Without it, a snapshot between the two may have come from a
 * leader in place of a log, and the log before it may end with discarded proposals. A purge removes
 * the oldest snapshots first, so it has not removed such a snapshot while an older one exists.
 */
export function linkBetween(last: number, next: number, evidence: LinkEvidence): LogLink {
  if (next <= last + 1) return 'consecutive';
  if (!follows(asZxid(last), asZxid(next))) return 'gap';
  const { snapshots, previousZxid, unbrokenFrom, chain } = evidence;
  if (previousZxid !== undefined) return last < previousZxid ? 'gap' : 'election';
  const verdict = chain ? judgeStep(chain, last, next) : 'unknown';
  if (verdict !== 'unknown') return verdict === 'gap' ? 'gap' : 'election';
  const newest = snapshots.findLast(({ zxid }) => zxid < next);
  if (newest === undefined ? snapshots.length === 0 : newest.zxid <= last) return 'election';
  // A snapshot at the start of an epoch may be the member's own.
  const isBridged = newest !== undefined && counterOf(asZxid(newest.zxid)) !== 0;
  return !isBridged && (unbrokenFrom ?? Infinity) <= last ? 'election' : 'gap';
}

/** At an `election`, only digests can show whether the old epoch is complete: `checkElection`. */
export type LogLink = 'consecutive' | 'election' | 'gap';

/** The facts about the logs that have two transactions. */
export interface LinkEvidence {
  /** Oldest first. */
  readonly snapshots: readonly { readonly zxid: number }[];
  /** In a store: the zxid from which its chain leads to the later transaction. */
  readonly previousZxid?: number | undefined;
  /** The running member says that no snapshot has replaced its transactions after this zxid. */
  readonly unbrokenFrom?: number | null;
  /** The chain that the running member keeps of its logs. */
  readonly chain?: Chain | null | undefined;
}

/** A change of the epoch in a log. */
export interface Election {
  /** The last transaction or snapshot before it. */
  readonly lastZxid: number;
  /** The first transaction after it. */
  readonly firstZxid: number;
}
