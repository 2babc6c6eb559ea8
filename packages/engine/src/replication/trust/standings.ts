/**
 * Decides which voters count and may lead. Each voter sends a *claim* about its files
 * (`HistoryClaim`). The functions here read no disk, clock or state.
 *
 * # The rules
 *
 * 1. **An election needs the voters that still have their data.** A voter is *intact* if it still
 *    has what it has acknowledged, as far as anyone remembers. A new epoch needs a quorum, and an
 *    intact voter from every possible quorum. Each acknowledged write was on a quorum, so one of
 *    these voters has it, and the leader compares its history with theirs.
 * 2. **Only `accept-loss` gives up writes.** It waives rule 1 for one election. That epoch is a
 *    *fork*, and gets a *mark*, so a member that returns with the lost writes cannot erase the
 *    later ones.
 * 3. **Different histories do not mix.** Members of different ensembles or forks are *foreign*.
 *    They neither elect nor synchronise each other, and keep their files, because only an operator
 *    can tell which history is the right one.
 * 4. **A new list needs a quorum of the old one.** The `server.N` lines can change by restarts.
 *    So each epoch stores the list of its leader, and rule 1 holds for that list too. A leader with
 *    another one serves only when a quorum of both has stored both. A voter of the old list that
 *    is an observer now is a *former voter*: it has no vote, but counts for that list.
 * 5. **A voter that would be a bad leader is a reserve.** It still votes, but only for a candidate
 *    with all of its history that may be committed, so no write is lost by it. It stands if the
 *    others need its history.
 * 6. **A promise counts only while its voter holds it.** A voter that loses its disk also forgets
 *    the epoch that it has accepted, and could help two leaders. So a leader asks again.
 *
 * # Terms
 *
 * - A history has a random id, which is *final* while a quorum is known to have stored it.
 * - A claim lists the voters that have *joined* its history, and which of them have stored its id.
 * - The *witnesses* are this member and the voters that are not foreign to it.
 * - A database is *empty* if it has had no epoch, and no transactions but those of sessions.
 * - A voter is *new* if it has not joined, and has itself entered no epoch with its files. If a
 *   voter is absent, foreign or without its data, that one may have *synchronised it unseen*.
 * - The file `initialize` in the new voter's data directory rules that out. So does the default
 *   `db.autocreate=true`, if no witness has an epoch, except with `bootstrapNeedsAllVoters`. The
 *   first data of `meerkat init` rules out nothing, because it is kept and copied.
 * - The *weight* of a vote says whether it counts. An *oracle* (`oraclePath`) decides for two
 *   voters, so that one of them can be a quorum.
 *
 * # The cases
 *
 * The number of a row begins with that of its rule. A voter is `kept` again when a leader has
 * synchronised it.
 *
 * ```text
 *       The voter                                                       is       intact  may lead
 *  1.1  has no database that it trusts                                  lost     no      no
 *  1.2  is empty, and has joined                                        lost     no      no
 *  1.3  has data, has joined, and has entered no epoch with that data   older    no      no
 *  1.4  has forked a witness's epoch as a standalone server             older    no      no
 *  1.5  has an earlier epoch than a witness remembers for it            older    no      no
 *  1.6  is new, and may have been synchronised unseen                   unproven no      no
 *  1.7  is new and empty beside a final id                              outside  yes     no
 *  1.8  has missed a witness's fork, and has entered a later epoch      outside  yes     no
 *  1.9  is anything else                                                kept     yes     yes
 *
 *       The voter (the first row that applies)                          counts           may lead
 *  3.1  has a final id, and this member has another one                 no, foreign      no
 *  3.2  is on the other side of a restore                               no, foreign      no
 *  3.3  differs from this member in a fork that a quorum has run        no, foreign      no
 *  2.1  is not lost, and has accepted a loss itself                     yes              yes
 *  2.2  is not intact, and a voter of row 2.1 is present                yes              no
 *  4.1  is kept, but the list of a present witness lacks it, and the
 *       other intact voters suffice for each list; it is not intact     by 1.10          no
 *  4.6  is a former voter with other transactions in a longer history
 *       than this member's; it is ahead, and not intact                 by 1.10          no
 *  1.10 is not intact, but the intact ones present meet every quorum    yes              no
 *
 *       An `accept-loss` from before the start of this member           is taken
 *  2.3  may be old, and the others may have served since                by `hasNobodyServedSince`
 *
 *       The vote                                                                 counts
 *  3.4  names the leader of a final history that has replaced this member's      yes
 *  4.2  is from a looking voter whose list lacks this member                     no
 *
 *       The list (`other-lists.ts`)                                     counts
 *  4.3  is stored with the latest epoch of a witness that may lead      by rule 1, also for votes
 *  4.4  is such a one, and the leader's differs                         until its quorum is in sync
 *  4.5  is only shown by a witness, and it or that epoch stores none    for the intact voters
 *
 *       This member (`candidacyOf`; the first row that applies)         stands with
 *  3.5  sees a quorum follow a foreign voter's leader, without oracle   nothing: it does not vote
 *  3.6  sees a quorum run an earlier epoch (`foreign-disk.ts`)          nothing: it does not vote
 *  5.1  may lead, and is not empty                                      its own history
 *  5.2  is intact                                                       an empty history
 *  5.3  counts although it is not intact (1.10, 2.2)                    an empty history
 *  5.4  is anything else                                                nothing: it does not vote
 *
 *       This member (`candidacyOf`; the first row that applies)         is a reserve as
 *  5.5  backs off, because its leadership has failed (`backoff.ts`)     failedLeader
 *  5.6  is a voter only in a proposed configuration                     notYetVoter
 *  5.7  has its own history, and the list of a present witness lacks it unlisted
 *
 *       A leader gives way, and backs off by 5.5, if the others can do without it and
 *  5.8  its small files take longer than those of its followers (`disk-wait.ts`)
 *  5.9  a packet has waited too long for them, and it commits little (`leader-watch.ts`)
 *  5.10 they tell each other that it is silent (`learner-watch.ts`)
 *
 *       A voter that connects after the leader has proposed its epoch
 *  6.1  joins only when a quorum without it has answered the leader since it connected, unless it
 *       is kept and not new (`learner-admission.ts`)
 *  6.2  counts together with the earlier voters only when these have answered the leader since it
 *       connected (`epoch-agreement.ts`)
 * ```
 *
 * # Beside ZooKeeper
 *
 * These rules also cover the files of Meerkat before 0.4.0. ZooKeeper sends no claim and stores no
 * id. Data is *identified* if it has a final id, and also if its member has served from it at its
 * present address.
 *
 * ```text
 *  7.1  A voter without a claim is kept. It is never unlisted, and lets no voter count by 1.10.
 *  7.2  That does not apply if it shows the zxid 0 and the epoch 0: it is then taken as empty.
 *  7.3  A voter with unidentified data of an epoch is lost if a witness says that it has stored
 *       another id.
 *  7.4  A voter that has not joined a final id is unproven with unidentified data of a later epoch.
 *  7.5  A vote for a history that a quorum has run without does not count (`foreign-voters.ts`).
 *  7.6  An id is provisional again once this member serves while a voter that had stored it is
 *       empty by 7.2, and no quorum of such voters runs Meerkat.
 *  7.7  ZooKeeper cannot be asked for 6.2, and counts without an answer.
 * ```
 */
import { assert } from '@meerkat/protocol';
import {
  type Candidate,
  type Notification,
  PeerState,
  type ReserveReason,
  type Weight,
} from '../../election/index.ts';
import type { QuorumVerifier } from '../../quorum/quorum-verifier.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { areForeign, hasStrayed, supersedes } from './lineage.ts';
import { listOf, mayReplace, type OtherLists, otherListsOf } from './other-lists.ts';

/** The evidence that another voter has given during this wait. */
export interface Heard {
  /** Null when it makes none. */
  readonly claim: HistoryClaim | null;
  /** Its last leader; null when it has shown since that it is not foreign. */
  readonly leader: number | null;
  /** Its list, if that is not this member's and has the same version; else null. */
  readonly list: QuorumVerifier | null;
  /** False when it could not be reached since. */
  readonly isPresent: boolean;
  /** Whether it is a former voter that may have writes which this member lacks (4.6). */
  readonly isAhead?: boolean;
}

/** Everything that a member knows about the files of the voters. */
export interface Evidence {
  readonly myId: number;
  readonly own: HistoryClaim;
  readonly heard: ReadonlyMap<number, Heard>;
  /** `db.autocreate`. */
  readonly dbAutocreate: boolean;
  /** The key of that name. */
  readonly bootstrapNeedsAllVoters?: boolean;
  /** The histories that are proved foreign, by voter (7.5). */
  readonly listed: ReadonlyMap<number, Candidate>;
  /** Whether the epoch of this member is proved foreign (3.6). */
  readonly isOwnEpochForeign: boolean;
}

/** One voter's row of the table. */
export interface Standing extends Heard {
  readonly sid: number;
  readonly files: 'lost' | 'older' | 'unproven' | 'outside' | 'unlisted' | 'ahead' | 'kept';
  readonly isForeign: boolean;
  readonly isIntact: boolean;
  readonly mayLead: boolean;
}

export interface Standings {
  readonly evidence: Evidence;
  readonly view: QuorumView;
  /** This member, the other voters, then the former ones that were heard. */
  readonly voters: ReadonlyMap<number, Standing>;
  readonly own: Standing;
  readonly lists: OtherLists;
  /** Whether the voters that are not intact count (1.10, 2.2). */
  readonly doAllCount: boolean;
  /** Whether a quorum runs another history (3.5). */
  readonly isOutvoted: boolean;
}

/** How this member takes part in an election. */
export interface Candidacy {
  /** With `empty`, it loses against every voter with data. With `none`, its vote does not count. */
  readonly history: 'own' | 'empty' | 'none';
  /** Absent if it is a candidate from the start. */
  readonly reserve: ReserveReason | undefined;
}

/** Whether some voters may begin an epoch, and whether it is a fork. */
export type Admission = 'refused' | 'continues' | 'forks';

/** Applies the table to all voters. */
export function standingsOf(evidence: Evidence, view: QuorumView): Standings {
  const { myId, own, heard } = evidence;
  assert(!heard.has(myId), 'a member hears only other servers', myId);
  const witnesses = witnessesOf(evidence);
  const self: Heard = { ...unheard, claim: own, isPresent: true };
  const isAlien = (claim: HistoryClaim | null): boolean => claim !== null && areForeign(own, claim);
  const areAllHere = view.voters.every((sid) => {
    const { claim, isPresent } = sid === myId ? self : (heard.get(sid) ?? unheard);
    const hasForgotten = hasJoined(sid, witnesses) && filesOf(sid, claim, witnesses) !== 'kept';
    return isPresent && !isAlien(claim) && !hasForgotten;
  });
  const mayBootstrap =
    !evidence.bootstrapNeedsAllVoters && witnesses.every(({ epoch }) => epoch === 0);
  const rowOf = (sid: number, said: Heard): Standing => {
    const { claim, leader, list, isPresent, isAhead = false } = said;
    const isIntended = evidence.dbAutocreate ? mayBootstrap : claim?.files === 'empty';
    const files = isAhead ? 'ahead' : filesOf(sid, claim, witnesses, areAllHere || isIntended);
    const isForeign = isAlien(claim);
    const isIntact = !isForeign && (files === 'kept' || files === 'outside');
    const isChosen = claim?.acceptsLoss === true && files !== 'lost';
    const mayLead = !isForeign && (files === 'kept' || isChosen);
    return { sid, claim, leader, list, isPresent, isAhead, files, isForeign, isIntact, mayLead };
  };
  const former = [...heard].flatMap(([sid, row]) => (row.isPresent || row.claim ? sid : []));
  const sids = [...new Set([myId, ...view.voters, ...former])];
  const rows = withLists(
    sids.map((sid) => rowOf(sid, sid === myId ? self : (heard.get(sid) ?? unheard))),
    view,
  );
  const voters = new Map(rows.map((row) => [row.sid, row]));
  const lists = otherListsOf(rows, view);
  const doAllCount = waiverOf(rows.filter(takesPart), view, lists) !== 'refused';
  const isOutvoted = rows.some((row) => row.isForeign && hasLeaderWithQuorum(row, rows, view));
  assert(rows[0]?.sid === myId && !rows[0].isForeign, 'a member is not foreign to itself');
  return { evidence, view, voters, own: rows[0], lists, doAllCount, isOutvoted };
}

/** Decides whether the voters that have answered a new leader may begin its epoch. */
export function admit({ voters, view, lists }: Standings, sids: Iterable<number>): Admission {
  const rows = [...sids].flatMap((sid) => voters.get(sid) ?? []).filter((row) => !row.isForeign);
  return view.isQuorum(rows.map(({ sid }) => sid)) ? waiverOf(rows, view, lists) : 'refused';
}

/**
 * Whether the supporters of a candidate are a quorum of each stored list (4.3). Otherwise it would
 * be elected, and could begin no epoch. Servers that join without a vote count too: voters that are
 * not intact, and former ones. An accepted loss waives the rule.
 */
export function areEnough(standings: Standings, sids: ReadonlySet<number>): boolean {
  const { lists, voters, view, doAllCount } = standings;
  if (lists.stored.length === 0) return true;
  if ([...voters.values()].some(({ claim }) => claim?.acceptsLoss)) return true;
  const mayJoin = (sid: number): boolean => {
    const row = voters.get(sid);
    if (view.isVoter(sid)) return sids.has(sid) || row?.isIntact === false;
    return row?.isPresent === true && (row.isIntact || doAllCount);
  };
  return lists.stored.every((list) => list.containsQuorum(new Set(list.voters.filter(mayJoin))));
}

/**
 * Whether all voters run, and none can have writes from after a decision that the election would
 * pass over (2.3). Such a voter has another history or a later epoch. If an epoch may have gone on
 * after the decision, it can also have any epoch, and files that may not lead.
 */
export function hasNobodyServedSince(standings: Standings, wasLeaderless: boolean): boolean {
  const { voters, view, own, evidence } = standings;
  return view.voters.every((sid) => {
    const row = voters.get(sid);
    const epoch = row?.claim?.epoch ?? 0;
    if (!row?.isPresent || row.isForeign || epoch > evidence.own.epoch) return false;
    return wasLeaderless || row === own || row.mayLead || epoch === 0;
  });
}

/** Whether a server votes only by a stored list. */
export function isFormerVoter({ view, lists }: Standings, sid: number): boolean {
  return !view.isVoter(sid) && lists.stored.some(({ voters }) => voters.includes(sid));
}

/** The claims of this member and of the voters that are not foreign to it. */
export function witnessesOf({ own, heard }: Evidence): HistoryClaim[] {
  const claims = [...heard.values()].flatMap(({ claim }) => claim ?? []);
  return [own, ...claims.filter((claim) => !areForeign(own, claim))];
}

/**
 * Applies rows 1.1 to 1.9, also to a server that is no voter.
 *
 * @param areNewTrusted whether no voter can have synchronised a new one unseen
 */
export function filesOf(
  sid: number,
  claim: HistoryClaim | null,
  witnesses: readonly HistoryClaim[],
  areNewTrusted = true,
): Standing['files'] {
  if (claim === null) return 'kept';
  const { files, ownEpoch } = claim;
  const isReplaced = witnesses.some(({ id, keepers }) => id !== claim.id && keepers.includes(sid));
  if (files === 'none') return 'lost';
  if (files !== 'empty' && ownEpoch !== 0) {
    if (files === 'unidentified' && isReplaced) return 'lost';
    if (files === 'unidentified' && mayBeForeign(sid, claim, witnesses)) return 'unproven';
    const isOutside = witnesses.some((each) => hasStrayed(claim, each));
    // An epoch of another branch says nothing about what the voter has of this one.
    const reached = isOutside ? claim.quorumEpoch : ownEpoch;
    const isBehind = ({ id, isFinal, memory }: HistoryClaim): boolean =>
      (isFinal || id === claim.id) && reached !== null && reached < (memory[sid] ?? 0);
    if (witnesses.some(isBehind)) return 'older';
    return isOutside ? 'outside' : 'kept';
  }
  if (hasJoined(sid, witnesses)) {
    return files === 'empty' ? 'lost' : 'older';
  }
  if (hasRunAlone(claim, witnesses)) return 'older';
  if (!areNewTrusted) return 'unproven';
  return files === 'empty' && witnesses.some(({ isFinal }) => isFinal) ? 'outside' : 'kept';
}

/** Whether a vote for this candidate would elect a history that is proved foreign (7.5). */
export function isProvedForeign(candidate: Candidate, listed: Evidence['listed']): boolean {
  const voter = listed.get(candidate.leader);
  return voter?.peerEpoch === candidate.peerEpoch && voter.zxid === candidate.zxid;
}

/** Applies the table to the vote of another voter. */
export function weigh(standings: Standings, sid: number, vote: Notification): Weight {
  if (isProvedForeign(vote, standings.evidence.listed)) return 'ignore';
  const isLooking = vote.state === PeerState.looking;
  const { voters, own, view } = standings;
  if (isLooking && lacks(voters.get(sid), own.sid, view)) return 'ignore';
  const isTaken = isLooking ? takesProposal : takesOutcome;
  return isTaken(standings, sid, vote) ? 'count' : 'answerAndIgnore';
}

/** Decides whether this member stands, stands as a reserve, or does not. */
export function candidacyOf(standings: Standings, isBackingOff: boolean): Candidacy {
  const { own, view } = standings;
  const history = ownHistoryOf(standings);
  assert(history !== 'own' || own.claim?.files !== 'none', 'a candidate has a database');
  if (isBackingOff) return { history, reserve: 'failedLeader' };
  // The proposed configuration may be in force already, so it supports no shorter history.
  const isProposed = view.isVoter(own.sid) && !view.current.voters.includes(own.sid);
  if (isProposed) return { history, reserve: 'notYetVoter' };
  return { history, reserve: history === 'own' && isUnlisted(standings) ? 'unlisted' : undefined };
}

/**
 * Returns a text that changes exactly when the votes of a running election are worth more or less.
 */
export function weightsOf(standings: Standings): string {
  const { view, voters, doAllCount, isOutvoted, own } = standings;
  const former = [...voters.values()].filter((row) => isFormerVoter(standings, row.sid));
  const weights = view.voters.map((sid) => {
    const row = voters.get(sid);
    assert(row !== undefined, 'each voter has a row', sid);
    if (row.isIntact) return 'counts';
    if (row.isForeign) return 'foreign';
    if (doAllCount) return row.mayLead ? 'may lead' : 'only votes';
    // The vote of a member without a database shows by itself that it does not count.
    return row.claim?.files === 'none' ? 'counts' : 'waits';
  });
  return [
    ...weights,
    ...former.map((row) => row.isPresent && row.files),
    own.mayLead,
    isUnlisted(standings),
    isOutvoted,
  ].join();
}

/**
 * Applies rows 3.5, 3.6 and 5.1 to 5.4. An outvoted member must not vote, because ZooKeeper could
 * elect it.
 */
function ownHistoryOf({ own, doAllCount, isOutvoted, evidence }: Standings): Candidacy['history'] {
  if (isOutvoted || evidence.isOwnEpochForeign) return 'none';
  if (own.mayLead && evidence.own.files !== 'empty') return 'own';
  return own.isIntact || doAllCount ? 'empty' : 'none';
}

/** Applies row 4.1. */
function withLists(rows: readonly Standing[], view: QuorumView): readonly Standing[] {
  const differing = rows.filter((row) => row.isPresent && listOf(row, view) !== null);
  if (differing.length === 0) return rows;
  const listed = rows.map((row): Standing => {
    const canBeSpared = row.files === 'kept' && row.claim?.acceptsLoss === false;
    if (!canBeSpared || !differing.some((other) => lacks(other, row.sid, view))) return row;
    return { ...row, files: 'unlisted', isIntact: false, mayLead: false };
  });
  const present = listed.filter(takesPart);
  const intact = intactOf(present);
  const canElect = differing.every(({ list }) => list?.containsQuorum(intact));
  return canElect && waiverOf(present, view, otherListsOf(rows, view)) === 'continues'
    ? listed
    : rows;
}

function isUnlisted({ voters, own, view }: Standings): boolean {
  return [...voters.values()].some((row) => row.isPresent && lacks(row, own.sid, view));
}

/** Whether the list of a witness lacks a voter of this member's list. */
function lacks(row: Standing | undefined, sid: number, view: QuorumView): boolean {
  const list = row === undefined ? null : listOf(row, view);
  return list !== null && view.current.voters.includes(sid) && !list.voters.includes(sid);
}

function intactOf(rows: readonly Standing[]): Set<number> {
  return new Set(rows.flatMap(({ sid, isIntact }) => (isIntact ? sid : [])));
}

/** Whether a voter runs and makes a claim. As a leader, ZooKeeper would not check rule 1 (7.1). */
function takesPart({ isPresent, claim }: Standing): boolean {
  return isPresent && claim !== null;
}

/**
 * Whether these voters have every acknowledged write, or an operator has waived that (rules 1 and
 * 2).
 */
function waiverOf(rows: readonly Standing[], view: QuorumView, lists: OtherLists): Admission {
  assert(!rows.some((row) => row.isForeign && row.mayLead), 'no foreign voter waives rule 1');
  // An operator may know of a loss that no voter shows.
  if (rows.some(({ claim, mayLead }) => mayLead && claim?.acceptsLoss)) return 'forks';
  const isComplete = view.meetsEveryQuorum(intactOf(rows), [...lists.stored, ...lists.shown]);
  if (isComplete && mayReplace(lists, new Set(rows.map(({ sid }) => sid)))) return 'continues';
  return 'refused';
}

/** Whether this member takes the vote of a voter that looks for a leader. */
function takesProposal(standings: Standings, sid: number, vote: Notification): boolean {
  const { voters, own, doAllCount } = standings;
  const [voter, candidate] = [voters.get(sid), voters.get(vote.leader)];
  if (voter?.isForeign === true || candidate?.isForeign === true) return false;
  // The election itself knows that a member without a database has no vote.
  if (vote.zxid === -1) return true;
  if (voter?.isIntact === false && !doAllCount) return false;
  if (candidate === undefined || candidate.mayLead) return true;
  // A candidate with an empty history loses against this member, if that has data.
  const isEmpty = vote.zxid === 0 && vote.peerEpoch === 0;
  return isEmpty && own.mayLead && own.claim?.files !== 'empty';
}

/** Whether this member takes the vote of a voter that has a leader. */
function takesOutcome(standings: Standings, sid: number, { leader }: Notification): boolean {
  const { voters, own, evidence } = standings;
  // A member that was not restored follows a restored quorum, but never helps to form one.
  const isAlien = (row: Standing | undefined): boolean =>
    row?.isForeign === true && row.claim !== null && !supersedes(row.claim, evidence.own);
  if (isAlien(voters.get(sid)) || isAlien(voters.get(leader))) return false;
  return leader !== own.sid || own.mayLead;
}

/** Whether a quorum has said that it has the same leader as this voter. */
function hasLeaderWithQuorum(
  { leader }: Standing,
  rows: readonly Standing[],
  { current }: QuorumView,
): boolean {
  if (leader === null || current.oracle !== null) return false;
  return current.containsQuorum(
    new Set(rows.flatMap((row) => (row.leader === leader ? row.sid : []))),
  );
}

/**
 * Whether another voter could win against a final history with data that no witness has seen (7.4).
 * Such a member itself still votes with its history, which is how a leader proves it foreign (7.5).
 */
function mayBeForeign(
  sid: number,
  claim: HistoryClaim,
  witnesses: readonly HistoryClaim[],
): boolean {
  if (claim === witnesses[0]) return false;
  const others = witnesses.filter((each) => each !== claim);
  const isAhead = others.every(({ epoch }) => epoch < claim.epoch);
  const isKept = others.some(({ isFinal, keepers }) => isFinal && keepers.length > 0);
  return isAhead && isKept && !hasJoined(sid, witnesses);
}

/** Whether a standalone server has forked an epoch that a witness has run as a member (1.4). */
function hasRunAlone({ marks, epoch }: HistoryClaim, witnesses: readonly HistoryClaim[]): boolean {
  const [at, tag] = marks.at(-1) ?? [];
  if (epoch === 0 || at !== epoch) return false;
  return witnesses.some((each) => {
    const isJustRestored = each.id === null && each.formerId !== null;
    const hasRun = !isJustRestored && each.ownEpoch >= epoch;
    return hasRun && !each.marks.some(([, its]) => its === tag);
  });
}

function hasJoined(sid: number, witnesses: readonly HistoryClaim[]): boolean {
  return witnesses.some(({ joined }) => joined.includes(sid));
}

/** A voter that has said nothing during this wait. */
export const unheard: Heard = {
  claim: null,
  leader: null,
  list: null,
  isPresent: false,
  isAhead: false,
};
