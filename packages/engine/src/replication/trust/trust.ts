/**
 * Answers all questions about the files of the voters. It applies the table in `standings.ts` to
 * this member's claim (`claims.ts`) and to what the others have said (`heard-voters.ts`).
 */
import { assert } from '@meerkat/protocol';
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { Clock, Disk, Random } from '../../base/ports.ts';
import type { Candidate, Notification, Weight } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import {
  type HistoryIdentity,
  isLossDecided,
  readAcceptance,
  removeLossMarkers,
  type ShownLoss,
} from '../../storage/index.ts';
import { claimIn, type HistoryClaim, parseClaimFields } from '../wire/history-claim.ts';
import { type Claimant, Claims, emptyClaim } from './claims.ts';
import { ForeignDisk, foreignDiskText } from './foreign-disk.ts';
import {
  ForeignVoters,
  foreignVoterText,
  type RunningEpoch,
  type StoreFiles,
  type VoterId,
} from './foreign-voters.ts';
import type { HeardVoters } from './heard-voters.ts';
import { chooseIdentity, type NewEpoch } from './history-choice.ts';
import { areForeign, hasStrayed, supersedes } from './lineage.ts';
import { isListKnown } from './other-lists.ts';
import {
  type Admission,
  admit,
  areEnough,
  type Candidacy,
  candidacyOf,
  type Evidence,
  filesOf,
  hasNobodyServedSince,
  isFormerVoter,
  type Standings,
  standingsOf,
  weigh,
  weightsOf,
  witnessesOf,
} from './standings.ts';
import { foreignIdText, type Waiter, waitText } from './wait-texts.ts';

export { isAhead, type RunningEpoch } from './foreign-voters.ts';
export type { NewEpoch } from './history-choice.ts';
export type { Admission } from './standings.ts';

/** The parts of `MemberContext` that this class uses. */
type Host = Claimant &
  Waiter & {
    readonly ensemble: EnsembleConfig;
    readonly view: QuorumView;
    readonly voters: HeardVoters;
    readonly clock: Clock;
    readonly disk: Disk;
    readonly random: Random;
    notice(kind: string, peer: number | null, text: string): void;
  };

export class Trust {
  readonly #member: Host;
  readonly #claims: Claims;
  readonly #foreignVoters: ForeignVoters;
  readonly #foreignDisk: ForeignDisk;
  #last: Standings | null = null;
  /** The `accept-loss` that this member has found at its start. */
  #earlierDecision: ShownLoss | null = null;

  constructor(member: Host) {
    const { ensemble, config, disk } = member;
    this.#member = member;
    this.#claims = new Claims(member);
    const store: StoreFiles = (action, onStored) => {
      member.storage.history.changeLater(action);
      if (onStored !== undefined) member.storage.files.afterSuccess(onStored);
    };
    const onFound = (voter: Candidate, epoch: number): void =>
      member.notice('foreign history', voter.leader, foreignVoterText(voter, epoch));
    this.#foreignVoters = new ForeignVoters(disk, onFound, store);
    const limitTicks = Math.max(ensemble.initLimitTicks, ensemble.syncLimitTicks) + 1;
    this.#foreignDisk = new ForeignDisk(limitTicks * config.tickTimeMs);
  }

  /** Reads the stored evidence, at the start. */
  load(snapshotDirectory: string): void {
    this.#foreignVoters.load(snapshotDirectory);
    this.#earlierDecision = this.#shownLoss();
  }

  /**
   * Checks the history of a voter that looks for a leader.
   *
   * @param running null while this member takes part in no epoch
   */
  hearCandidate(sid: number, candidate: Candidate, running: RunningEpoch | null): void {
    if (running !== null) this.#recordNewDisks();
    // Only a voter's vote for itself shows its history.
    if (candidate.leader !== sid || this.#standings().voters.get(sid)?.isForeign === true) return;
    this.#foreignVoters.onCandidate(candidate, running, this.#idOf(sid));
  }

  /**
   * Records that a leader runs `epoch`. An earlier one than this member's own speaks against it.
   */
  hearEpoch(epoch: number): void {
    const { epochs, clock } = this.#member;
    const { currentEpoch, isRestored } = epochs;
    if (epoch >= currentEpoch) return;
    if (!this.#foreignDisk.onEarlierEpochRunning(epoch, clock.monotonicMs(), isRestored)) return;
    this.#member.notice('foreign history', null, foreignDiskText(currentEpoch, epoch, isRestored));
  }

  /** Undoes `hearEpoch`, because this member has joined an epoch or loads other files. */
  forgetEarlierEpoch(): void {
    this.#foreignDisk.onJoined();
  }

  /**
   * Records that this member serves in an epoch. The listed voters that are not ahead of it may
   * join.
   */
  onServing(running: RunningEpoch): void {
    this.#recordNewDisks();
    this.#foreignVoters.onEpoch(running);
  }

  /**
   * Forgets claims and decisions. They are about one wait, and must not apply to the next.
   * @throws DiskError
   */
  forget(): void {
    this.#claims.isLossDecided = false;
    this.#member.voters.forgetClaims();
    removeLossMarkers(this.#member.disk, this.#member.config.dataDir);
  }

  /**
   * Whether an operator's decision (`meerkat accept-loss`) waits for `takeDecision`.
   * @throws DiskError
   */
  hasDecision(): boolean {
    return this.#isDecided('accept') || this.#isDecided('discard');
  }

  /**
   * Takes an operator's decision, if there is one.
   *
   * @returns whether the files have to be loaded again for it
   * @throws DiskError
   */
  takeDecision(): boolean {
    const { storage, disk, config } = this.#member;
    if (this.#isDecided('discard')) return true;
    if (!this.#isDecided('accept')) {
      // The reload has withdrawn the decision, so the next one needs a reload again.
      if (storage.isDistrusted) this.#claims.isLossDecided = false;
      return false;
    }
    const mustReload = storage.isDistrusted && !this.#claims.isLossDecided;
    this.#claims.isLossDecided = true;
    if (mustReload) return true;
    removeLossMarkers(disk, config.dataDir);
    const text = 'a loss is accepted: voters without their data count in this election';
    this.#member.notice('loss accepted', null, text);
    return false;
  }

  /** Whether a loss is accepted on this member, for the present wait. */
  get isLossDecided(): boolean {
    return this.#claims.isLossDecided;
  }

  /** See `weightsOf`. */
  get weights(): string {
    return weightsOf(this.#standings());
  }

  /** The claim of this member. */
  get claim(): HistoryClaim {
    return this.#claims.own;
  }

  /** The claim for a vote: it has nothing that a power failure would take back. */
  get storedClaim(): HistoryClaim {
    return this.#claims.stored;
  }

  /** Whether the files of this member may become those of all. */
  get mayLead(): boolean {
    return this.#standings().own.mayLead;
  }

  /** Whether a voter has given a reason to doubt that this member's tree is the ensemble's. */
  get isContested(): boolean {
    return (this.claim.files !== 'none' && !this.mayLead) || this.hasForeignVoters;
  }

  /** Whether a voter has claimed another history. */
  get hasForeignVoters(): boolean {
    return [...this.#standings().voters.values()].some(({ isForeign }) => isForeign);
  }

  /** Whether a quorum has run an earlier epoch than this member's for too long. */
  get isOwnEpochForeign(): boolean {
    return this.#foreignDisk.isProved;
  }

  /** Decides whether these voters, among them this member, may begin an epoch. */
  admit(sids: Iterable<number>): Admission {
    return admit(this.#standings(), sids);
  }

  /** See `areEnough`. */
  areEnough(sids: ReadonlySet<number>): boolean {
    return areEnough(this.#standings(), sids);
  }

  /** See `isFormerVoter`. */
  isFormerVoter(sid: number): boolean {
    return isFormerVoter(this.#standings(), sid);
  }

  /** See `isListKnown`. */
  isListKnown(synced: ReadonlySet<number>): boolean {
    return isListKnown(this.claim, synced);
  }

  /** Whether these voters could begin an epoch without this member, and without a loss. */
  canDoWithoutSelf(sids: Iterable<number>): boolean {
    return (
      this.admit([...sids].filter((sid) => sid !== this.#member.ensemble.myId)) === 'continues'
    );
  }

  /** Whether a learner is a voter that may have accepted an epoch that its files do not show. */
  mayHaveForgotten(sid: number, claim: HistoryClaim | null, lastZxid: number): boolean {
    if (!this.#member.view.isVoter(sid) && !this.isFormerVoter(sid)) return false;
    const shown = claim ?? (lastZxid > 0 ? null : emptyClaim);
    return filesOf(sid, shown, witnessesOf(this.#evidence()), false) !== 'kept';
  }

  /** Whether the history of a voter could be that of the next epoch. */
  isEligible(sid: number): boolean {
    const voter = this.#standings().voters.get(sid);
    return voter === undefined || (voter.mayLead && voter.claim?.files !== 'empty');
  }

  /** Whether a vote shows that its sender has this member's history id, and is not foreign. */
  hasOwnHistory({ claimText }: Notification): boolean {
    const claim = claimIn(parseClaimFields(claimText));
    if (claim === null || claim.id === null) return false;
    return claim.id === this.claim.id && !areForeign(this.claim, claim);
  }

  /** Whether a vote shows another history than this member's. That of ZooKeeper shows none. */
  hasOtherHistory({ claimText }: Notification): boolean {
    const claim = claimIn(parseClaimFields(claimText));
    return claim !== null && (claim.id !== this.claim.id || areForeign(this.claim, claim));
  }

  /** Decides what the election does with a vote. */
  weigh(sid: number, vote: Notification): Weight {
    return weigh(this.#standings(), sid, vote);
  }

  /** See `candidacyOf`. */
  candidacy(isBackingOff: boolean): Candidacy {
    return candidacyOf(this.#standings(), isBackingOff);
  }

  /**
   * Returns why a learner with another history cannot join; null if it can. One that a restore has
   * replaced may join, but only an epoch that exists without it.
   */
  refusalOf(claim: HistoryClaim | null, isEpochChosen: boolean): string | null {
    if (claim === null) return null;
    const { own } = this.#claims;
    if (isEpochChosen && supersedes(own, claim)) return null;
    // A provisional id yields to a final one, unless it is that of a history that begins now.
    const isFounding = own.quorumEpoch === 0 && own.marks[0]?.[0] === 1;
    const isNew =
      (isFounding || this.#member.durableZxid === 0) && claim.isFinal && claim.id !== own.id;
    if (!isNew && !areForeign(own, claim) && !hasStrayed(own, claim)) return null;
    return `its disk holds another history (${claim.id ?? 'a restored one'}). Its log says what to do`;
  }

  /** Whether a learner is proved foreign (7.5), by the epoch that it has accepted. */
  isProvedForeign(sid: number, acceptedEpoch: number): boolean {
    return this.#foreignVoters.isForeignLearner(sid, acceptedEpoch);
  }

  /**
   * Whether a learner needs the whole history at once: its zxids mean nothing in this one, or a
   * part could make it pass for intact.
   *
   * @param hasSameTree whether its digest shows that it has this member's tree
   */
  needsWholeHistory(
    sid: number,
    claim: HistoryClaim | null,
    lastZxid: number,
    hasSameTree = false,
  ): boolean {
    if (claim === null) return false;
    const evidence = this.#evidence();
    if (areForeign(evidence.own, claim) || (claim.files === 'empty' && lastZxid > 0)) return true;
    // No witness remembers an observer, so only its own files can show whose they are.
    const isUnknown = claim.files === 'unidentified' && !hasSameTree;
    if (isUnknown && !this.#member.view.isVoter(sid)) return true;
    const files = filesOf(sid, claim, witnessesOf(evidence));
    return files === 'lost' || files === 'older';
  }

  /** Chooses the identity of a new epoch, from the claims of the learners that have accepted it. */
  chooseIdentity(promised: readonly HistoryClaim[], epoch: NewEpoch): HistoryIdentity {
    assert(this.mayLead, 'only a member that may lead gives an epoch its history', epoch.epoch);
    return chooseIdentity(this.#standings(), promised, epoch, this.#member.random);
  }

  /** See `waitText`. */
  waitText(isEpochAgreed: boolean): string | null {
    return waitText(this.#standings(), this.#member, isEpochAgreed);
  }

  /** Logs a voter if it has another history id. */
  reportForeign(sid: number): void {
    const voter = this.#standings().voters.get(sid);
    if (voter?.isForeign !== true) return;
    this.#member.notice('foreign history', sid, foreignIdText(voter, this.claim));
  }

  /**
   * Applies row 7.6. Call it only while this member serves, because the voter then gets its
   * history. While a quorum keeps the id, it needs no data without the id, which may be foreign.
   */
  #recordNewDisks(): void {
    const { storage, view, voters } = this.#member;
    if (!this.claim.keepers.some((sid) => voters.get(sid).hasNewDisk)) return;
    const withId = this.claim.keepers.filter((sid) => voters.get(sid).runs !== 'zookeeper');
    if (!view.isQuorum(withId)) storage.history.updateLater({ keepers: withId, isFinal: false });
  }

  #evidence(): Evidence {
    return {
      myId: this.#member.ensemble.myId,
      own: this.#claims.own,
      heard: this.#member.voters.all,
      dbAutocreate: this.#member.config.snapshot.dbAutocreate,
      bootstrapNeedsAllVoters: this.#member.ensemble.bootstrapNeedsAllVoters,
      listed: this.#foreignVoters.listed,
      isOwnEpochForeign: this.#foreignDisk.isProved,
    };
  }

  #standings(): Standings {
    const [evidence, { view }, last] = [this.#evidence(), this.#member, this.#last];
    // An oracle can change its answer at any time.
    const isSameView =
      last?.view === view && (view.current.oracle ?? view.lastSeen?.oracle ?? null) === null;
    if (isSameView && isSameEvidence(last.evidence, evidence)) return last;
    this.#last = standingsOf(evidence, view);
    return this.#last;
  }

  /**
   * Returns what the claim of a voter says about its history id. A standalone start also makes an
   * id final, but only a leader lists a voter as having stored it.
   */
  #idOf(sid: number): VoterId {
    const { claim } = this.#member.voters.get(sid);
    if (claim === null) return 'unknown';
    if (!claim.isFinal) return 'lacking';
    return claim.id === this.claim.id && claim.keepers.includes(sid) ? 'synchronised' : 'unknown';
  }

  #isDecided(decision: 'accept' | 'discard'): boolean {
    if (!isLossDecided(this.#member.disk, this.#member.config.dataDir, decision)) return false;
    const earlier = this.#earlierDecision;
    if (decision === 'discard' || earlier === null) return true;
    if (this.#shownLoss()?.decidedMs !== earlier.decidedMs) return true;
    return hasNobodyServedSince(this.#standings(), earlier.wasLeaderless);
  }

  #shownLoss(): ShownLoss | null {
    const acceptance = readAcceptance(this.#member.disk, this.#member.config.dataDir);
    return typeof acceptance === 'string' ? null : acceptance;
  }
}

function isSameEvidence(a: Evidence, b: Evidence): boolean {
  return a.own === b.own && a.heard === b.heard && a.isOwnEpochForeign === b.isOwnEpochForeign;
}
