/**
 * The lists of voters, besides this member's, by which a write may have had a quorum (rule 4 of
 * `standings.ts`).
 *
 * The lists of the latest epoch are enough. If a later leader has served, it has first synchronised
 * a quorum of them, and one of those voters has a longer history than any other candidate. If it
 * is a former voter, it is no candidate: then it either does not count as intact (4.6), or has the
 * candidate's transactions, and its lists count like those of a voter that may lead.
 */
import { makeZxid } from '@meerkat/protocol';
import { storedListsMax } from '../../base/limits.ts';
import type { QuorumVerifier } from '../../quorum/quorum-verifier.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { isSameList, verifierOfList, voterListOf } from '../../quorum/voter-list.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';

export interface OtherLists {
  /** The lists that the latest epoch has stored (4.3). */
  readonly stored: readonly QuorumVerifier[];
  /** The lists in the votes of witnesses, where the files cannot tell which have led (4.5). */
  readonly shown: readonly QuorumVerifier[];
}

/** The parts of a `Standing` that this file uses. */
interface Row {
  readonly claim: HistoryClaim | null;
  readonly list: QuorumVerifier | null;
  readonly isForeign: boolean;
  readonly mayLead: boolean;
}

export function otherListsOf(rows: readonly Row[], view: QuorumView): OtherLists {
  const own = voterListOf(view.current);
  const [latest] = rows.flatMap(({ claim, mayLead }) => (mayLead && claim) || []).sort(byLatest);
  const lists = latest?.lists ?? [];
  // A reconfiguration has had a quorum of the version that it has replaced.
  const stored = lists.filter((list) => list.version >= own.version && !isSameList(list, own));
  const untold = rows.filter(({ claim }) => lists.length === 0 || !claim?.lists.length);
  return {
    stored: stored.map(verifierOfList),
    shown: untold.flatMap((row) => listOf(row, view) ?? []),
  };
}

/** Whether these voters are a quorum of each stored list, and have room to store one more. */
export function mayReplace({ stored }: OtherLists, voters: ReadonlySet<number>): boolean {
  return stored.length < storedListsMax && stored.every((list) => list.containsQuorum(voters));
}

/**
 * Whether a quorum of each earlier list has stored that of a new leader (4.4).
 *
 * @param synced the voters that have entered its epoch
 */
export function isListKnown({ lists }: HistoryClaim, synced: ReadonlySet<number>): boolean {
  return lists.slice(0, -1).every((list) => verifierOfList(list).containsQuorum(synced));
}

/** The files of a member, and their last transaction. */
type History = HistoryClaim & { readonly lastZxid: number };

/**
 * Whether a former voter may have writes that this member lacks (4.6). A later epoch alone has
 * none: voters that stop in turn hand the leadership over.
 */
export function mayHaveMoreWrites(former: History, own: History): boolean {
  if (former.epoch > own.epoch) {
    return former.lastZxid !== own.lastZxid || former.marks.join() !== own.marks.join();
  }
  const ownEnd = Math.max(own.lastZxid, makeZxid(own.epoch, 0));
  return former.epoch === own.epoch && former.lastZxid > ownEnd;
}

/** The list of a witness, if it differs from this member's and no version has replaced it. */
export function listOf({ list, isForeign }: Row, { current }: QuorumView): QuorumVerifier | null {
  return isForeign || list?.config.version !== current.config.version ? null : list;
}

/** Within an epoch, a claim is later if it knows that the leader has served. */
function byLatest(a: HistoryClaim, b: HistoryClaim): number {
  const count = ({ lists }: HistoryClaim): number => lists.length || storedListsMax + 1;
  return b.epoch - a.epoch || count(a) - count(b);
}
