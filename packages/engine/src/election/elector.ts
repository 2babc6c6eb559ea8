import { assert } from '@meerkat/protocol';
import { defaultEnsembleConfig } from '../base/ensemble-config.ts';
import type { Clock, NetworkAddress, PeerNetwork, TimerListener } from '../base/ports.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';
import type { CandidateState } from './candidacy.ts';
import { type ElectionLinkOptions, ElectionLinks } from './election-links.ts';
import type { Election, ElectionOutputs } from './election-outputs.ts';
import { ElectionPort, type ElectionPortEvents } from './election-port.ts';
import { FastLeaderElection } from './fast-leader-election.ts';
import { decodeNotification, type Notification } from './notification.ts';
import { PeerState } from './vote.ts';

/** Options of an elector. */
export interface ElectorOptions extends ElectionLinkOptions {
  /**
   * The addresses of the election port: this member's own, or every interface
   * (`quorumListenOnAllIPs`).
   */
  readonly listenAddresses: readonly NetworkAddress[];
}

/** ZooKeeper's defaults with tickTime 2000 and syncLimit 5, without the member's own settings. */
export const electorDefaults: Omit<ElectorOptions, 'myId' | 'listenAddresses'> = {
  ownAddresses: [],
  ...defaultEnsembleConfig.election,
};

/** Receives votes and the results of elections. Both are the last action of the elector's step. */
export interface ElectorEvents
  extends Omit<ElectionPortEvents, 'onListening'>,
    Partial<Pick<ElectionOutputs, 'claimText' | 'areEnough' | 'isMixed'>> {
  /**
   * A well-formed vote has arrived. The receiver passes it to `otherConfigIn` of the election, and
   * then to `count`. In between, it may start the election again.
   */
  onVote(sid: number, vote: Notification): void;
  onElected(election: Election): void;
  /** A dial has failed, and there is no link. The receiver may start the election again. */
  onUnreachable?(sid: number): void;
  /** Whether this member waits for the votes of others, although it has a leader. */
  needsVotes?(): boolean;
}

/**
 * A member's part in elections. Connects the election port, the links to other members and the
 * algorithm.
 */
export class Elector implements TimerListener {
  /** Start, stop and configure it only through this class, which knows the port and the links. */
  readonly election: FastLeaderElection;
  readonly #options: ElectorOptions;
  readonly #events: ElectorEvents;
  readonly #clock: Clock;
  readonly links: ElectionLinks;
  readonly #port: ElectionPort;
  /**
   * The state for an election that starts once other members can connect; null when there is none.
   */
  #postponed: CandidateState | null = null;
  /** Runs while this member needs votes, to replace the links that are silent. */
  #timer = 0;
  #watchMs = 0;

  constructor(
    options: ElectorOptions,
    view: QuorumView,
    ports: { readonly clock: Clock; readonly peers: PeerNetwork },
    events: ElectorEvents,
  ) {
    this.#options = options;
    this.#events = events;
    this.#clock = ports.clock;
    const links = new ElectionLinks(options, view, ports, {
      onMessage: (sid, bytes, start, end) => this.#onMessage(sid, bytes, start, end),
      onLinkUp: (sid) => this.election.onPeerConnected(sid),
      onLinkLost: (sid) => this.election.onPeerLost(sid),
      onUnreachable: (sid) => {
        events.onUnreachable?.(sid);
        this.election.onPeerUnreachable();
      },
      onNotice: (notice) => events.onNotice(notice),
    });
    this.links = links;
    this.#port = new ElectionPort(options.listenAttemptsMax, ports, links, {
      onListening: () => this.#startPostponed(),
      onUnableToListen: (failure) => events.onUnableToListen(failure),
      onListenFailed: (failure) => events.onListenFailed(failure),
      onNotice: (notice) => events.onNotice(notice),
    });
    this.election = new FastLeaderElection(options.myId, view, options, ports.clock, {
      send: (sid, frame) => links.send(sid, frame),
      linkedServers: () => links.linkedServers(),
      isUnreachable: (sid) => links.isUnreachable(sid),
      hasEmptyQueue: () => links.hasEmptyQueue(),
      clearMessages: () => links.clearMessages(),
      connectAll: () => links.connectAll(),
      claimText: () => events.claimText?.(),
      areEnough: (sids) => events.areEnough?.(sids) ?? true,
      isMixed: () => events.isMixed?.() ?? false,
      onElected: (election) => {
        // The port may have failed during the election.
        this.#postponed = null;
        events.onElected(election);
      },
      onNotice: (notice) => events.onNotice(notice),
    });
  }

  /** Listens for other members. */
  listen(): void {
    this.#port.listen(this.#options.listenAddresses);
  }

  /**
   * Starts an election. Waits until the election port is open: if other members could not connect
   * to this one, it could be elected, but no learner would reach it.
   */
  lookForLeader(standing: CandidateState): void {
    if (this.#port.isListening) this.#startLooking(standing);
    else this.#postponed = standing;
  }

  /** Sends this member's vote again. A voter that stays silent repeats its own on a new link. */
  exchangeVotes(): void {
    this.election.sendOutcome();
    this.#watchAnew();
  }

  /** Sets the configurations that count. A running election starts again with this state. */
  setView(view: QuorumView, standing: CandidateState): void {
    this.links.setView(view);
    if (this.#postponed !== null) this.#postponed = standing;
    this.election.setView(view, standing);
  }

  /** Withdraws all votes, because the history changes. `lookForLeader` takes part again. */
  withdraw(): void {
    this.#postponed = null;
    this.election.close();
    this.election.forgetOutcome();
  }

  onTimer(): void {
    this.#timer = 0;
    const needsVotes = this.election.state === PeerState.looking || this.#events.needsVotes?.();
    if (this.election.isStopped || !needsVotes) return;
    this.links.replaceSilent();
    this.#watchLinks(Math.min(2 * this.#watchMs, silentLinkMsMax));
  }

  /** Closes the election port and all links. */
  close(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#postponed = null;
    this.election.close();
    this.#port.close();
    this.links.close();
  }

  #onMessage(sid: number, bytes: Uint8Array, start: number, end: number): void {
    if (this.election.isStopped) return;
    const vote = decodeNotification(bytes, start, end);
    if ('malformed' in vote) {
      const text = `ignored a notification of server ${sid}: ${vote.malformed}`;
      return this.#events.onNotice({ kind: 'malformed notification', sid, text });
    }
    const { proposal } = this.election;
    this.#events.onVote(sid, vote);
    // A long wait may be about to end, and its links may have been lost meanwhile.
    if (this.#watchMs === silentLinkMsMax && this.election.proposal !== proposal) this.#watchAnew();
  }

  #startPostponed(): void {
    const standing = this.#postponed;
    this.#postponed = null;
    if (standing !== null) this.#startLooking(standing);
  }

  #startLooking(standing: CandidateState): void {
    assert(this.#port.isListening, 'a member that can be elected can be reached');
    if (this.#timer === 0 || this.election.state !== PeerState.looking) this.#watchAnew();
    this.election.startLooking(standing);
  }

  #watchAnew(): void {
    this.links.listenAnew();
    this.#watchLinks(silentLinkMsMin);
  }

  #watchLinks(delayMs: number): void {
    this.#clock.cancelTimer(this.#timer);
    this.#watchMs = delayMs;
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
  }
}

/** Time for which a link may be silent during an election, ms. It doubles for a slow network. */
const silentLinkMsMin = 250;
const silentLinkMsMax = 2000;
