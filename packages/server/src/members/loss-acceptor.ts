/**
 * Runs `meerkat accept-loss` on this member when its ensemble waits (`acceptLossAutomatically`).
 *
 * The first member that accepts a loss is elected at once by the voters without data. So the
 * members compare their offers through inquiries, and only the best one accepts. An inquiry also
 * shows that a voter still runs, which its last vote does not.
 *
 * An acceptance is for the voters that were asked, and for one election. It is withdrawn when other
 * voters run or the elected leader fails, because it would fork a later, healthy election.
 *
 * Voters with different `server.N` lines cannot all ask each other, so each passes on what it has
 * heard. They can also elect a leader that gets no epoch. They give that up for an acceptance,
 * instead of waiting for `syncLimit`.
 */
import {
  type Clock,
  DiskError,
  isLossDecided,
  type Member,
  PeerState,
  parseFields,
  removeLossMarkers,
  StorageError,
  type TimerListener,
  writeAcceptance,
} from '@meerkat/engine';
import { errorText, formatZxid } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import type { Inquirer } from './inquirer.ts';
import { lossQuestion } from './inquiry.ts';
import { bestOf, type LossOffer, offerIn, offerOf } from './loss-offer.ts';

/** The state of the wait on one member, or on several. */
interface WaitState {
  /** Whether a leader has an epoch, or is elected after an acceptance. */
  readonly hasLeader: boolean;
  /** Whether a member has accepted a loss, and waits for votes. */
  readonly awaitsVotes: boolean;
  readonly offer: LossOffer | null;
}

export class LossAcceptor implements TimerListener {
  readonly #member: Member;
  readonly #inquirer: Pick<Inquirer, 'ask'>;
  readonly #clock: Clock;
  readonly #log: Log;
  /** The voters that were heard, but did not answer the last inquiry. */
  #silent: readonly number[] = [];
  /** The state of the voters that did. */
  #heard = merged([]);
  /** The other voters that ran at the last check, as a text. */
  #running = '';
  /** The value of `#running` with which the engine has refused the data of this member. */
  #refusedWith: string | null = null;
  /** Since when this member has had the best offer among these voters; null if it has not. */
  #bestSinceMs: number | null = null;
  /**
   * Since when its attempt to join has kept it from voting for an acceptance; null if it has not.
   */
  #busySinceMs: number | null = null;
  /** Whether this class has accepted a loss for the present election. */
  #hasAccepted = false;
  #isClosed = false;

  constructor(member: Member, inquirer: Pick<Inquirer, 'ask'>, clock: Clock, log: Log) {
    this.#member = member;
    this.#inquirer = inquirer;
    this.#clock = clock;
    this.#log = log;
  }

  start(): void {
    this.#log.warn(
      'acceptLossAutomatically is set: this member gives up acknowledged writes instead of waiting for them. Use it only for data that you can throw away',
    );
    this.#checkLater();
  }

  /** Leaves no acceptance for the next start. */
  close(): void {
    this.#isClosed = true;
    if (!this.#hasAccepted) return;
    this.#hasAccepted = false;
    const { context } = this.#member;
    context.attempt(() => removeLossMarkers(context.disk, context.config.dataDir));
  }

  onTimer(): void {
    void this.#check()
      .catch((error: unknown) => this.#report(error))
      .then(() => this.#checkLater());
  }

  /** Call it when the member begins to serve, and when a role or an attempt to join has ended. */
  onRole(): void {
    this.#busySinceMs = null;
    if (this.#member.role === 'looking') return this.#withdraw();
    this.#hasAccepted = false;
    this.#silent = [];
    this.#heard = merged([]);
    this.#refusedWith = null;
    this.#bestSinceMs = null;
  }

  /** Returns the answer to `lossQuestion`. */
  answer(): string {
    return JSON.stringify({ own: this.#ownState(), heard: this.#heard });
  }

  async #check(): Promise<void> {
    if (this.#member.role !== 'looking') return;
    const ids = this.#present;
    const results = await Promise.all(ids.map((id) => this.#inquirer.ask(id, lossQuestion)));
    if (this.#isClosed || this.#member.role !== 'looking') return;
    const { phase, proposal, leaderWait } = this.#member;
    this.#silent = ids.filter((_, index) => results[index] === 'unreachable');
    const answers = results.map((result, index) => {
      if (typeof result === 'object') return parseFields(result.answer) ?? {};
      // Of a voter without the key, only the vote is known.
      const vote = leaderWait?.voters.find(({ sid }) => sid === ids[index])?.vote;
      const isSettled = !!vote && vote.state !== PeerState.looking;
      return { own: { hasLeader: result === 'unsupported' && isSettled }, heard: null };
    });
    this.#heard = merged(answers.map(({ own }) => stateIn(own)));
    if (phase !== 'discovery' && proposal === null) return;
    this.#decide(merged([this.#heard, ...answers.map(({ heard }) => stateIn(heard))]));
  }

  #decide(ofOthers: WaitState): void {
    const others = this.#others;
    if (others.join() !== this.#running) {
      this.#running = others.join();
      this.#bestSinceMs = null;
      return this.#withdraw();
    }
    if (this.#hasAccepted) return this.#verify(others);
    const nowMs = this.#clock.monotonicMs();
    const isDue = (sinceMs: number | null): boolean =>
      sinceMs !== null && nowMs - sinceMs >= serverLimits.lossDelayMs;
    const isBusy = ofOthers.awaitsVotes && this.#member.phase === 'discovery';
    this.#busySinceMs = isBusy ? (this.#busySinceMs ?? nowMs) : null;
    if (isDue(this.#busySinceMs)) this.#member.endAttempt();

    const own = this.#ownState();
    const { hasLeader, awaitsVotes, offer } = merged([own, ofOthers]);
    const isBest = !hasLeader && !awaitsVotes && own.offer !== null && offer?.id === own.offer.id;
    this.#bestSinceMs = isBest ? (this.#bestSinceMs ?? nowMs) : null;
    if (isBest && isDue(this.#bestSinceMs)) this.#accept(own.offer, others);
  }

  /** The member takes the file at once, so that it is not left for a later start. */
  #accept({ id, zxid }: LossOffer, others: readonly number[]): void {
    const { disk, config, storage, trust, view } = this.#member.context;
    writeAcceptance(disk, config.dataDir, 'automatic');
    this.#log.warn(
      `acceptLossAutomatically: server ${id} accepts a loss, and offers its tree at ${formatZxid(zxid)}. Writes that this tree lacks are given up`,
      {
        absent: view.voters.filter((each) => each !== id && !others.includes(each)),
        withoutData: others.filter((each) => !trust.isEligible(each)),
        ...(storage.doubt && { damage: storage.doubt.fault }),
      },
    );
    this.#member.endAttempt();
    this.#hasAccepted = true;
    this.#member.takeDecision();
  }

  /** Leaves the acceptance to the next best member if the engine has taken it without effect. */
  #verify(others: readonly number[]): void {
    const { disk, config, ensemble, trust } = this.#member.context;
    if (isLossDecided(disk, config.dataDir, 'accept')) return;
    if (trust.mayLead && trust.admit([ensemble.myId, ...others]) !== 'refused') return;
    this.#withdraw();
    this.#refusedWith = this.#running;
  }

  #withdraw(): void {
    if (!this.#hasAccepted) return;
    // The end of the attempt calls `onRole`, which comes here again.
    if (this.#member.phase === 'discovery') return this.#member.endAttempt();
    this.#hasAccepted = false;
    this.#bestSinceMs = null;
    this.#log.warn(
      'acceptLossAutomatically: the acceptance has led to no leader, and is withdrawn',
    );
    this.#member.withdrawDecision();
  }

  #ownState(): WaitState {
    const { phase, context } = this.#member;
    const isDecided = context.trust.isLossDecided;
    return {
      hasLeader: phase === 'discovery' ? isDecided : phase !== 'election',
      awaitsVotes: phase === 'election' && isDecided,
      offer: this.#offer(),
    };
  }

  #offer(): LossOffer | null {
    const others = this.#others;
    if (others.join() === this.#refusedWith) return null;
    try {
      return offerOf(this.#member, others);
    } catch (error) {
      this.#report(error);
      return null;
    }
  }

  /** The other voters that the engine has heard, and not lost since. */
  get #present(): number[] {
    const { voters } = this.#member.context;
    return [...voters.all.keys()].filter((id) => voters.get(id).isPresent).sort((a, b) => a - b);
  }

  /** The other voters that run. */
  get #others(): number[] {
    return this.#present.filter((id) => !this.#silent.includes(id));
  }

  #checkLater(): void {
    if (!this.#isClosed) this.#clock.startTimer(serverLimits.lossCheckMs, this, 0);
  }

  /** Logs a failure of the disk. Any other error is a fault of the server, and ends it. */
  #report(error: unknown): void {
    if (!(error instanceof DiskError) && !(error instanceof StorageError)) throw error;
    const text = 'acceptLossAutomatically cannot end the wait. Check dataDir and dataLogDir';
    this.#log.warnRateLimited('accept-loss', text, { error: errorText(error) });
  }
}

function merged(states: readonly WaitState[]): WaitState {
  return {
    hasLeader: states.some(({ hasLeader }) => hasLeader),
    awaitsVotes: states.some(({ awaitsVotes }) => awaitsVotes),
    offer: bestOf(states.map(({ offer }) => offer)),
  };
}

/** Reads a part of another member's answer. Invalid fields count as absent. */
function stateIn(value: unknown): WaitState {
  const fields: Partial<Record<keyof WaitState, unknown>> = { ...(value as object) };
  return {
    hasLeader: fields.hasLeader === true,
    awaitsVotes: fields.awaitsVotes === true,
    offer: offerIn(fields.offer),
  };
}
