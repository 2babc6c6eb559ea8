/**
 * Decides whose vote counts. An election is safe only if each voter of its quorum still has what it
 * has acknowledged, so each voter sends a *claim* about its files (`HistoryClaim`).
 *
 * - A history has a random id, which is *final* once a quorum has stored it.
 * - A claim lists the voters that have *joined* its history, and the *keepers*, which have its id.
 * - Data is *marked* if it has a final id, or its member has served from it at its address.
 * - The *known* claims are this member's own and those that are not foreign to it.
 * - ZooKeeper sends no claim. If it shows the zxid 0 and the epoch 0, it is taken as empty.
 *
 * ```text
 *      The voter                                                       is       counts  may lead
 *   1  makes no claim, or was not heard yet                            kept     yes     yes
 *   2  has marked data                                                 kept     yes     yes
 *   3  has unmarked data, and is no known keeper of another id         kept     yes     yes
 *   4  is empty, not known to have joined, and no final id is known    kept     yes     yes
 *   5  is empty, not known to have joined, but a final id is known     blank    yes     no
 *   6  is empty, and known to have joined                              lost     no      no
 *   7  has unmarked data, and is a known keeper of another id          lost     no      no
 *   8  has no database, or does not trust its files                    lost     no      no
 *
 *      Instead, if the voter
 *   9  is lost, and an operator has accepted that on a voter with data lost     yes     no
 *  10  is lost, and a voter with data is in every quorum (no oracle)   lost     yes     no
 *  11  has a final id, and this member has another one                 foreign  no      no
 *  12  has this member's history from before or after a restore        foreign  no      no
 *
 *      The vote                                                                 counts
 *  13  names the leader of a final history that has replaced this member's (12) yes
 *  14  is for a history that a quorum has run without (`foreign-voters.ts`)     no
 *  15  is this member's, and a quorum (no oracle) has a foreign voter's leader  no
 *  16  is this member's, and a quorum runs an earlier epoch (`foreign-disk.ts`) no
 * ```
 *
 * A lost or blank voter is kept again when a leader has synchronised it. A foreign one keeps its
 * files until an operator decides. The functions here read no disk, clock or state.
 */
import { type Candidate, type Notification, PeerState, type Weight } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { HistoryIdentity } from '../../storage/index.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';

/** Everything that a member knows about the files of the voters. */
export interface Evidence {
  readonly myId: number;
  readonly own: HistoryClaim;
  /** The last claim of each other voter. */
  readonly heard: ReadonlyMap<number, HistoryClaim>;
  /** The last leader that each other voter has said it has. */
  readonly leaders: ReadonlyMap<number, number>;
  /** The histories that are proved foreign, by voter (14). */
  readonly listed: ReadonlyMap<number, Candidate>;
  /** Whether the epoch of this member is proved foreign (16). */
  readonly isOwnEpochForeign: boolean;
}

/** One voter's row of the table. */
export interface Standing {
  readonly sid: number;
  /** Null when it makes none. */
  readonly claim: HistoryClaim | null;
  readonly files: 'kept' | 'blank' | 'lost';
  readonly isForeign: boolean;
  /** Whether it counts for the quorum of an election or of a new epoch. */
  readonly counts: boolean;
}

export interface Standings {
  readonly evidence: Evidence;
  /** This member, the voters with a claim, then the other voters. */
  readonly voters: ReadonlyMap<number, Standing>;
  readonly own: Standing;
  /** Whether lost voters count (9, 10). */
  readonly isLossAccepted: boolean;
  /** Whether a quorum runs another history (15). */
  readonly isOutvoted: boolean;
}

/** Applies rows 1 to 12, and 15. */
export function standingsOf(evidence: Evidence, view: QuorumView): Standings {
  const { myId, own, heard } = evidence;
  const known = knownClaims(evidence);
  const isLossAccepted = [...known].some(
    ([sid, claim]) => claim.acceptsLoss && filesOf(sid, claim, known) !== 'lost',
  );
  const rowOf = (sid: number, claim: HistoryClaim | null): Standing => {
    const files = filesOf(sid, claim, known);
    const isForeign = claim !== null && areForeign(own, claim);
    const counts = !isForeign && (files !== 'lost' || isLossAccepted);
    return { sid, claim, files, isForeign, counts };
  };
  const ownRow = rowOf(myId, own);
  const voters = new Map([[myId, ownRow]]);
  for (const sid of [...heard.keys(), ...view.voters]) {
    if (!voters.has(sid)) voters.set(sid, rowOf(sid, heard.get(sid) ?? null));
  }
  const isOutvoted = [...voters.values()].some(
    ({ sid, isForeign }) => isForeign && hasLeaderWithQuorum(sid, evidence, view),
  );
  return { evidence, voters, own: ownRow, isLossAccepted, isOutvoted };
}

/** The claims of this member and of the voters that are not foreign to it. */
export function knownClaims({ myId, own, heard }: Evidence): Map<number, HistoryClaim> {
  return new Map([[myId, own], ...[...heard].filter(([, claim]) => !areForeign(own, claim))]);
}

/** Applies rows 1 to 8, also to a server that is no voter. */
export function filesOf(
  sid: number,
  claim: HistoryClaim | null,
  known: ReadonlyMap<number, HistoryClaim>,
): Standing['files'] {
  if (claim === null) return 'kept';
  const witnesses = [...known.values()];
  switch (claim.files) {
    case 'marked':
      return 'kept';
    case 'unmarked': {
      const isReplaced = witnesses.some(({ id, keepers }) => {
        return id !== claim.id && keepers.includes(sid);
      });
      return isReplaced ? 'lost' : 'kept';
    }
    case 'empty':
      if (witnesses.some(({ joined }) => joined.includes(sid))) return 'lost';
      return witnesses.some(({ isFinal }) => isFinal) ? 'blank' : 'kept';
    case 'none':
      return 'lost';
  }
}

/** Whether no write can have been committed without a voter, as with two voters (10). */
export function isInEveryQuorum(sid: number, view: QuorumView): boolean {
  const others = new Set(view.voters.filter((other) => other !== sid));
  return [view.current, view.lastSeen ?? view.current].every((verifier) => {
    return verifier.oracle === null && !verifier.containsQuorum(others);
  });
}

/** Whether two members must neither elect nor synchronise each other (11, 12). */
export function areForeign(a: HistoryIdentity, b: HistoryIdentity): boolean {
  if (a.id === b.id) return false;
  return (a.isFinal && b.isFinal) || hasLeft(a, b) || hasLeft(b, a);
}

/** Whether a quorum has restored `later` in the place of `earlier` (13). */
export function supersedes(later: HistoryIdentity, earlier: HistoryIdentity): boolean {
  return later.isFinal && hasLeft(later, earlier);
}

/** Whether a vote for this candidate would elect a history that is proved foreign (14). */
export function isListed(candidate: Candidate, listed: Evidence['listed']): boolean {
  const voter = listed.get(candidate.leader);
  return voter?.peerEpoch === candidate.peerEpoch && voter.zxid === candidate.zxid;
}

/** Applies the table to the vote of another voter. */
export function weigh(standings: Standings, sid: number, vote: Notification): Weight {
  if (isListed(vote, standings.evidence.listed)) return 'ignore';
  const isTaken = vote.state === PeerState.looking ? takesProposal : takesOutcome;
  return isTaken(standings, sid, vote) ? 'count' : 'answerAndIgnore';
}

/**
 * Applies the table to this member's own vote. It stands with its history, with nothing, so that it
 * loses against every voter with data, or not at all. An outvoted member must not stand, because
 * members that run ZooKeeper know no ids, and could elect it.
 */
export function ownVote({ own, isOutvoted, evidence }: Standings): 'history' | 'nothing' | 'none' {
  if (!own.counts || isOutvoted || evidence.isOwnEpochForeign) return 'none';
  return own.files === 'lost' ? 'nothing' : 'history';
}

/** Whether the votes of a running election are worth the same under both standings. */
export function weighTheSame(before: Standings, after: Standings, view: QuorumView): boolean {
  // The vote of a member without a database shows by itself that it does not count.
  const isFoundLost = (row: Standing | undefined): boolean =>
    row?.files === 'lost' && row.claim?.files !== 'none';
  const countsLost = ({ voters, isLossAccepted }: Standings): boolean =>
    isLossAccepted && view.voters.some((sid) => voters.get(sid)?.files === 'lost');
  const isForeign = (row: Standing | undefined): boolean => row?.isForeign === true;
  const agreeOn = (sids: readonly number[], property: typeof isForeign): boolean =>
    sids.every((sid) => property(before.voters.get(sid)) === property(after.voters.get(sid)));
  return (
    agreeOn([...before.voters.keys(), ...after.voters.keys()], isForeign) &&
    agreeOn(view.voters, isFoundLost) &&
    countsLost(before) === countsLost(after) &&
    (before.own.files === 'kept') === (after.own.files === 'kept') &&
    before.isOutvoted === after.isOutvoted
  );
}

/** Whether this member takes the vote of a voter that looks for a leader. */
function takesProposal({ voters, own }: Standings, sid: number, vote: Notification): boolean {
  const [voter, candidate] = [voters.get(sid), voters.get(vote.leader)];
  if (voter?.isForeign === true || candidate?.isForeign === true) return false;
  // The election itself knows that a member without a database has no vote.
  if (vote.zxid === -1) return true;
  if (voter?.counts === false) return false;
  if (candidate === undefined || candidate.files === 'kept') return true;
  // A candidate that stands with nothing loses against this member, if that has data.
  const standsWithNothing = vote.zxid === 0 && vote.peerEpoch === 0;
  return standsWithNothing && own.files === 'kept' && own.claim?.files !== 'empty';
}

/** Whether this member takes the vote of a voter that has a leader. */
function takesOutcome(standings: Standings, sid: number, { leader }: Notification): boolean {
  const { voters, own, evidence } = standings;
  // A member that was not restored follows a restored quorum, but never helps to form one.
  const isAlien = (row: Standing | undefined): boolean =>
    row?.isForeign === true && row.claim !== null && !supersedes(row.claim, evidence.own);
  if (isAlien(voters.get(sid)) || isAlien(voters.get(leader))) return false;
  return leader !== own.sid || own.files === 'kept';
}

/** Whether a quorum has said that it has the same leader as this voter. */
function hasLeaderWithQuorum(sid: number, { leaders }: Evidence, view: QuorumView): boolean {
  const followers = [...leaders.keys()].filter((other) => leaders.get(other) === leaders.get(sid));
  return view.current.oracle === null && view.current.containsQuorum(new Set(followers));
}

/** Whether a restore has put history `a` in the place of `b`. */
function hasLeft(a: HistoryIdentity, b: HistoryIdentity): boolean {
  return b.id !== null && a.formerId === b.id;
}
