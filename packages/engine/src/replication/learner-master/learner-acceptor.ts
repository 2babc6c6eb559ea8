/**
 * Listens for learners (`Leader.LearnerCnxAcceptor`). Owns the listening ports and the limits on
 * new connections.
 */

import type {
  NetworkAddress,
  PeerListenerEvents,
  PeerListenerId,
  PeerStreamEvents,
  PeerStreamId,
  TimerListener,
} from '../../base/ports.ts';
import type { ListenFailure } from '../../base/role-end-reason.ts';
import type { Needs } from '../state/needs.ts';
import { type LearnerHandler, LearnerStage } from './learner-handler.ts';

type Context = Needs<'peers' | 'events'>;

/** Receives the connections that learners open. */
export interface AcceptedLearners extends PeerStreamEvents {
  readonly learners: readonly LearnerHandler[];
  readonly leases: { readonly awaitedCount: number };
  readonly isClosed: boolean;
  accept(stream: PeerStreamId, from: NetworkAddress): void;
  disconnect(learner: LearnerHandler, reason: string): void;
}

export interface ListeningRole {
  /** None of this member's addresses can be listened on. */
  onListenFailed(failure: ListenFailure): void;
}

export class LearnerAcceptor implements PeerListenerEvents, TimerListener {
  readonly #context: Context;
  readonly #master: AcceptedLearners;
  readonly #role: ListeningRole;
  readonly #listeners = new Map<PeerListenerId, NetworkAddress>();
  #purpose: ListenFailure['purpose'] = 'learners';
  /** Addresses that cannot be listened on now, while others can. */
  readonly #missing: NetworkAddress[] = [];
  #timer = 0;

  constructor(context: Context, master: AcceptedLearners, role: ListeningRole) {
    this.#role = role;
    this.#context = context;
    this.#master = master;
  }

  /**
   * Listens on all own addresses, or on every interface, and closes other ports.
   *
   * @param ownPort used instead of the quorum port, for an observer master; else null
   */
  listen(ownPort: number | null): void {
    const { view, ensemble, peers } = this.#context;
    this.#purpose = ownPort === null ? 'learners' : 'observers';
    const wanted = new Map<string, NetworkAddress>();
    for (const { host: own, quorumPort } of view.member(ensemble.myId)?.addresses ?? []) {
      const host = ensemble.listenOnAllIps ? '0.0.0.0' : own;
      const port = ownPort ?? quorumPort;
      wanted.set(`${host}:${port}`, { host, port });
    }
    for (const [listener, { host, port }] of this.#listeners) {
      if (wanted.delete(`${host}:${port}`)) continue;
      peers.stopListening(listener);
      this.#listeners.delete(listener);
    }
    this.#missing.length = 0;
    for (const address of wanted.values()) {
      this.#listeners.set(peers.listen(address, this), address);
    }
  }

  /** Tries the missing addresses again. */
  onTimer(): void {
    const { peers } = this.#context;
    for (const address of this.#missing.splice(0)) {
      this.#listeners.set(peers.listen(address, this), address);
    }
  }

  /** Closes all ports. */
  close(): void {
    this.#context.clock.cancelTimer(this.#timer);
    for (const listener of this.#listeners.keys()) this.#context.peers.stopListening(listener);
  }

  onPeerListening(_listener: PeerListenerId, port: number): void {
    this.#context.notice('listening for learners', null, `listening for learners on port ${port}`);
  }

  onPeerListenFailed(listener: PeerListenerId, reason: string): void {
    const address = this.#listeners.get(listener);
    if (this.#master.isClosed || address === undefined) return;
    const purpose = this.#purpose;
    const failure: ListenFailure = { code: 'listenFailed', purpose, ...address, cause: reason };
    this.#listeners.delete(listener);
    if (this.#listeners.size === 0) return this.#role.onListenFailed(failure);
    this.#context.events?.onListenFailed(failure);
    if (this.#missing.length === 0) {
      this.#timer = this.#context.clock.startTimer(retryMs, this, 0);
    }
    this.#missing.push(address);
  }

  onPeerAccepted(
    _listener: PeerListenerId,
    stream: PeerStreamId,
    from: NetworkAddress,
  ): PeerStreamEvents {
    const { learners, leases } = this.#master;
    // The second stream of a learner looks like another learner until its first packet.
    const countMax = this.#context.limits.learnersMax + leases.awaitedCount;
    const nameless = learners.filter(({ stage }) => stage === LearnerStage.hello);
    const isFull = nameless.length >= this.#context.limits.namelessLearnersMax;
    if (nameless[0] !== undefined && (isFull || learners.length >= countMax))
      this.#master.disconnect(
        nameless[0],
        'too many connections have not said which server they are',
      );
    if (this.#master.isClosed || this.#master.learners.length >= countMax) {
      const text = `refused a connection from ${from.host}: there are ${learners.length} learners`;
      if (!this.#master.isClosed) this.#context.notice('learner refused', null, text);
      this.#context.peers.destroy(stream);
    } else this.#master.accept(stream, from);
    return this.#master;
  }
}

/** Time until a missing address is tried again, ms. Long, because each failure is logged. */
const retryMs = 5000;
