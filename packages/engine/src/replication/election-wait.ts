/**
 * Explains an election that waits because of the voters' files, and notices when an operator ends
 * the wait (`meerkat accept-loss`).
 */
import { defaultEnsembleLimits } from '../base/limits.ts';
import type { TimerListener } from '../base/ports.ts';
import { isAcceptable } from '../database/history-proof.ts';
import { isLossDecided, lossCommand, removeLossMarkers } from '../storage/index.ts';
import type { MemberContext } from './state/member-context.ts';

export class ElectionWait implements TimerListener {
  readonly #context: MemberContext;
  readonly #isEpochAgreed: () => boolean;
  readonly #onDecision: () => void;
  #timer = 0;
  #loggedText: string | null = null;

  /**
   * @param isEpochAgreed whether a quorum has elected a leader and begun its epoch
   * @param onDecision called when `takeDecision` has something to take
   */
  constructor(context: MemberContext, isEpochAgreed: () => boolean, onDecision: () => void) {
    this.#context = context;
    this.#isEpochAgreed = isEpochAgreed;
    this.#onDecision = onDecision;
  }

  /** The reason for the wait, and what an operator can do; null when no files are in the way. */
  get text(): string | null {
    return this.#ownText() ?? this.#foreignText() ?? this.#lostText();
  }

  /** Starts to watch, unless it does. A member that cannot join may try several times a second. */
  start(): void {
    if (this.#timer !== 0) return;
    const { clock, ensemble } = this.#context;
    const { waitCheckMs = defaultEnsembleLimits.waitCheckMs } = ensemble.limits;
    this.#timer = clock.startTimer(waitCheckMs, this, 0);
  }

  stop(): void {
    this.#context.clock.cancelTimer(this.#timer);
    this.#timer = 0;
    this.#loggedText = null;
  }

  /** Forgets claims and decisions. They are about one wait, and must not apply to the next. */
  forget(): void {
    const { disk, config, claims } = this.#context;
    claims.clear();
    removeLossMarkers(disk, config.dataDir);
  }

  /**
   * Takes note of a new decision.
   *
   * @returns whether the files have to be loaded again for it
   */
  takeDecision(): boolean {
    const { claims, storage, disk, config } = this.#context;
    if (this.#isDecided('discard')) return true;
    if (!this.#isDecided('accept')) return false;
    const mustReload = storage.isDistrusted && !claims.isLossDecided;
    claims.isLossDecided = true;
    if (mustReload) return true;
    removeLossMarkers(disk, config.dataDir);
    const text =
      'an operator has accepted a loss: voters without their data count in this election';
    this.#context.notice('loss accepted', null, text);
    return false;
  }

  /** Logs a voter with another history, while this member serves. */
  reportForeign(sid: number): void {
    const { claims } = this.#context;
    if (!claims.isForeign(sid)) return;
    const text =
      `the disk of server ${sid} contains the history of another ensemble: it has ` +
      `${historyName(claims.of(sid)?.id ?? null)}, and this ensemble has ${historyName(claims.own.id)}. ` +
      'The server cannot join, and its vote does not count. To make it give up its data and join, run ' +
      `${lossCommand('discard', null)} with its zoo.cfg`;
    this.#context.notice('foreign history', sid, text);
  }

  onTimer(): void {
    this.#timer = 0;
    this.start();
    const { text } = this;
    const kind = this.#context.claims.foreignVoters.length > 0 ? 'foreign history' : 'waiting';
    if (text !== null && text !== this.#loggedText) this.#context.notice(kind, null, text);
    this.#loggedText = text;
    this.#context.attempt(() => {
      if (this.#isDecided('accept') || this.#isDecided('discard')) this.#onDecision();
    });
  }

  #isDecided(decision: 'accept' | 'discard'): boolean {
    return isLossDecided(this.#context.disk, this.#context.config.dataDir, decision);
  }

  #ownText(): string | null {
    const { claims, storage, ensemble, view, config } = this.#context;
    const { doubt } = storage;
    const { files } = claims.own;
    if (!claims.isLost(ensemble.myId) || (doubt === null && files === 'none')) return null;
    const what = doubt?.fault ?? (files === 'empty' ? emptyCause : this.#unmarkedCause());
    const wait = `this member has no vote until a leader has synchronised it. ${what}`;
    if (!view.isVoter(ensemble.myId) || claims.isLossAccepted) return wait;
    const withData = claims.votersWithData;
    const isBest = withData.length === 0 && doubt !== null && isAcceptable(doubt);
    const where = withData.length > 0 ? `server ${withData.join(' or ')}` : 'a voter with data';
    const command = isBest
      ? `${lossCommand('accept', config)} here, unless another voter has its data`
      : `${lossCommand('accept', null)} on ${where}`;
    return `${wait}. ${this.#absentText()} ${command}`;
  }

  #unmarkedCause(): string {
    return (
      'Its files lack the history id that it has stored as a voter, so they are others. If it does ' +
      `not join a running leader, their epoch is too late: run ${lossCommand('discard', this.#context.config)}`
    );
  }

  #foreignText(): string | null {
    const { claims, epochs, config } = this.#context;
    const foreign = claims.foreignVoters;
    if (foreign.length === 0) return null;
    const theirs = [...new Set(foreign.map(([, { id }]) => historyName(id)))].join(' and ');
    const others = `${theirs} is on ${serversText(foreign.map(([sid]) => sid))}`;
    if (epochs.isRestored) {
      return (
        `this member was restored into epoch ${epochs.currentEpoch}, but ${others}. To complete the ` +
        'restore, stop all members and run meerkat restore --as on the others. To join them ' +
        `instead, run ${lossCommand('discard', config)}`
      );
    }
    const remedy = claims.isOutvoted
      ? 'If its data is the right one, see docs/recovery.md#end-a-wait. To give up its data and ' +
        `join the others, run ${lossCommand('discard', config)}`
      : `To make a member give up its data, run ${lossCommand('discard', null)} with its zoo.cfg`;
    return (
      `this member has ${historyName(claims.own.id)}, but ${others}. It keeps its files, and waits ` +
      `for a quorum with its own history. ${remedy}`
    );
  }

  #lostText(): string | null {
    // The election is over, and a voter that has claimed to be empty may just have joined.
    if (this.#isEpochAgreed()) return null;
    const { claims, view, config } = this.#context;
    const lost = view.voters.filter((sid) => claims.isLost(sid));
    if (lost.length === 0 || claims.isLossAccepted) return null;
    if (!claims.mayLead || claims.own.files === 'empty') return null;
    const what = `${serversText(lost)} ${lost.length > 1 ? 'have' : 'has'} lost the data, and cannot vote`;
    return `${what}. ${this.#absentText()} ${lossCommand('accept', config)} here`;
  }

  #absentText(): string {
    const { claims, view } = this.#context;
    const absent = view.voters.filter((sid) => claims.of(sid) === undefined);
    const awaited =
      absent.length > 0
        ? `The election waits for ${serversText(absent)}, which may have later writes`
        : 'The election waits for a quorum of voters with data';
    return `${awaited}. To continue and risk the loss of acknowledged writes, run`;
  }
}

const emptyCause = 'It has been a voter of this ensemble, but its data directory is empty';

function historyName(id: string | null): string {
  return id === null ? 'a restored history' : `history ${id}`;
}

function serversText(sids: readonly number[]): string {
  return `${sids.length > 1 ? 'servers' : 'server'} ${sids.join(', ')}`;
}
