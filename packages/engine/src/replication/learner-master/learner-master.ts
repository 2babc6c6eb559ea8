/**
 * Serves the learners of a leader or observer master (`LearnerMaster.java`): accepts connections,
 * brings learners to this member's history, checks their deadlines, and disconnects them.
 *
 * The role (`Leader`, `ObserverMaster`) handles their requests, and decides when they may serve.
 */

import { assert, asZxid, counterOf, formatZxid, JuteWriter, type Zxid } from '@meerkat/protocol';
import type { PeerStreamEvents, PeerStreamId } from '../../base/ports.ts';
import { formatQuorumConfig, type QuorumConfig } from '../../quorum/quorum-config.ts';
import { learnerDeadline } from '../liveness/deadlines.ts';
import type { MasterExtension } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import { plainLeader } from '../wire/additions.ts';
import type { LeaderLink } from '../wire/quorum-packet.ts';
import { schemeList } from '../wire/scheme-list.ts';
import { writePing } from '../wire/session-packets.ts';
import { writeLeaderClaim } from '../wire/sync-packets.ts';
import { LearnerAcceptor, type ListeningRole } from './learner-acceptor.ts';
import {
  type LearnerBuffers,
  LearnerHandler,
  type LearnerHandlerEvents,
  LearnerStage,
} from './learner-handler.ts';
import { learnerRefusal } from './learner-refusal.ts';
import { LearnerSync, type SyncContext } from './learner-sync.ts';
import { LeaseStreams } from './lease-streams.ts';

export type MasterContext = SyncContext &
  Needs<'peers' | 'packetLimits' | 'events' | 'clients' | 'extensions' | 'lease' | 'joinTimeout'>;

/** The role that learners follow. */
export interface LearnerMasterRole extends LearnerHandlerEvents, ListeningRole {
  /** Packets of a learner were handled. */
  onPacketsHandled(): void;
  onDisconnected(learner: LearnerHandler): void;
}

export class LearnerMaster implements PeerStreamEvents {
  /** Each change replaces the array, so a loop over it may disconnect learners. */
  learners: readonly LearnerHandler[] = [];
  isClosed = false;
  readonly buffers: LearnerBuffers;
  readonly extensions: readonly MasterExtension[];
  /** Further bytes that may wait for learners that catch up. A follower's observers get none. */
  readonly #catchUpBytesMax: number;
  readonly sync: LearnerSync;
  readonly leases: LeaseStreams;
  readonly #context: MasterContext;
  readonly #role: LearnerMasterRole;
  readonly acceptor: LearnerAcceptor;
  readonly #byStream = new Map<PeerStreamId, LearnerHandler>();
  /** The learners that an extension holds back, with the call that goes on. */
  readonly #waiting = new Map<LearnerHandler, () => void>();

  /** @param leader the link of an observer master; null on the leader */
  constructor(context: MasterContext, role: LearnerMasterRole, leader: LeaderLink | null) {
    const { limits, ensemble, extensions } = context;
    this.#context = context;
    this.#role = role;
    const unsentBytesMax = leader ? ensemble.observerMasterBytesMax : limits.learnerBytesMax;
    this.buffers = { toFollowers: new JuteWriter(), toObservers: new JuteWriter(), unsentBytesMax };
    this.#catchUpBytesMax = leader ? 0 : limits.catchUpBytesMax;
    this.extensions = extensions.map((extension) => extension.forMaster(this, leader));
    this.acceptor = new LearnerAcceptor(context, this, role);
    this.sync = new LearnerSync(context);
    this.leases = new LeaseStreams(context);
  }

  /** Disconnects all learners, and accepts no others. */
  close(): void {
    this.isClosed = true;
    this.acceptor.close();
    this.sync.close();
    for (const learner of this.learners) {
      learner.close();
      this.leases.remove(learner);
    }
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    const { toFollowers, toObservers } = this.buffers;
    let sharers = 0;
    for (const link of this.learners) if (link.isCatchingUp) sharers++;
    const memoryBytes = 2 * this.#context.state.memory.queueBytesMax;
    for (const link of this.learners) {
      const count = link.isCatchingUp ? sharers : Math.max(2, this.learners.length);
      const hasRoom = link.flush(this.#catchUpBytesMax / Math.max(1, sharers), memoryBytes / count);
      if (!hasRoom) this.disconnect(link, 'it reads too slowly');
    }
    toFollowers.clear();
    toObservers.clear();
  }

  accept(stream: PeerStreamId, from: LearnerHandler['address']): void {
    const link = new LearnerHandler(stream, from, this.#context, this, this.#role);
    this.#byStream.set(stream, link);
    this.learners = [...this.learners, link];
  }

  #remove(link: LearnerHandler): void {
    assert(this.#byStream.size === this.learners.length, 'each learner has a stream of its own');
    this.#byStream.delete(link.stream);
    this.#waiting.delete(link);
    this.learners = this.learners.filter((other) => other !== link);
  }

  /** Returns another connection of the server that `link` belongs to; null when there is none. */
  #olderOf(link: LearnerHandler): LearnerHandler | null {
    if (link.sid < 0) return null;
    return this.learners.find((other) => other !== link && other.sid === link.sid) ?? null;
  }

  onPeerOpened(): void {}

  onPeerBytes(stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    const learner = this.#byStream.get(stream);
    if (this.isClosed) return;
    if (learner === undefined) return this.leases.receive(stream, bytes, start, end);
    this.#context.clients.beginCommit();
    this.#context.attempt(() => learner.received(bytes, start, end));
    if (learner.leaseKey !== null) return this.#acceptLease(learner, learner.leaseKey);
    this.#role.onPacketsHandled();
  }

  /** Passes a connection on that has turned out to be the second stream of a learner. */
  #acceptLease(connection: LearnerHandler, key: number): void {
    if (connection.stage === LearnerStage.closed) return;
    const refusal = this.leases.accept(connection.stream, this.#byStream.get(key));
    if (refusal === null) this.#remove(connection);
    else this.disconnect(connection, refusal);
  }

  onPeerDrained(stream: PeerStreamId): void {
    const learner = this.#byStream.get(stream);
    if (learner === undefined || this.isClosed) return;
    // A long snapshot may take time, as long as the learner keeps reading.
    if (learner.isStreaming && learner.stage === LearnerStage.syncing) learner.contact.onProgress();
    learner.onDrained();
  }

  onPeerClosed(stream: PeerStreamId, reason: string): void {
    const learner = this.#byStream.get(stream);
    if (learner === undefined) this.leases.onClosed(stream);
    else if (!this.isClosed) this.disconnect(learner, reason);
  }

  /** Whether a learner has sent something within a tick. */
  isActive({ contact }: LearnerHandler): boolean {
    return this.#context.runningClock.ageMs(contact.heardMs) <= this.#context.timeouts.tickMs;
  }

  /** Returns why a learner that has said which server it is cannot join; see `learnerRefusal`. */
  refusalOf(learner: LearnerHandler, setsEpoch: boolean): string | null {
    const older = this.#olderOf(learner);
    const rival = older !== null && this.isActive(older) ? older : null;
    return learnerRefusal(this.#context, learner, rival, setsEpoch);
  }

  /** Disconnects the older connection of the server that `learner` belongs to. */
  replaceOlder(learner: LearnerHandler): void {
    const older = this.#olderOf(learner);
    if (older !== null) this.disconnect(older, 'the same server has connected again');
  }

  /**
   * Brings a learner to the history as it is now. Later commits follow. The search
   * for its place in the logs can take many turns.
   *
   * @param newLeaderZxid the beginning of the epoch, which NEWLEADER carries
   * @param config the configuration that NEWLEADER carries, at the time when it is sent
   */
  synchronise(learner: LearnerHandler, newLeaderZxid: Zxid, config: () => QuorumConfig): void {
    assert(counterOf(newLeaderZxid) === 0, 'NEWLEADER names the start of an epoch', newLeaderZxid);
    const resume = (): void => {
      this.synchronise(learner, newLeaderZxid, config);
      this.#context.endTurn();
    };
    // The id of this member's history may have changed since the learner has connected.
    const { trust } = this.#context;
    const refusal = trust.refusalOf(learner.claim, true);
    if (refusal !== null) return this.disconnect(learner, refusal);
    const isHeldBack = this.extensions.some((extension) => extension.mayJoin?.(learner) === false);
    if (isHeldBack) return void this.#waiting.set(learner, resume);
    for (const extension of this.extensions) extension.onJoining?.(learner);
    const { sid, claim, peerLastZxid } = learner;
    const hasSameTree = this.sync.hasSameTree(learner);
    const isLost = trust.needsWholeHistory(sid, claim, peerLastZxid, hasSameTree);
    if (this.sync.search(learner, isLost, resume)) return;
    const configText = formatQuorumConfig(config());
    this.#sendHistory(learner, configText);
    const kind = this.sync.begin(learner);
    if (kind === null) {
      return this.disconnect(learner, 'too many observers are being synchronised');
    }
    learner.sendNewLeader(newLeaderZxid, configText, asZxid(this.#context.state.lastProcessedZxid));
    learner.contact.onHeard();
    const text = `${learnerText(learner)} at ${formatZxid(peerLastZxid)} gets a ${kind}`;
    this.#context.notice('syncing', sid, text);
  }

  /** Lets the extensions act if the role serves, and asks them again for the learners that wait. */
  onTick(isServing: boolean): void {
    if (isServing) for (const extension of this.extensions) extension.onTick?.();
    // A learner that still has to wait is added again.
    for (const [learner, resume] of Array.from(this.#waiting))
      if (this.#waiting.delete(learner) && !this.isClosed) this.#context.attempt(resume);
  }

  /**
   * Sends a PING, which tells a learner for how many PINGs this member has not heard it, or was not
   * heard itself. That bounds the hold of a learner without a lease.
   */
  ping(learner: LearnerHandler, zxid: number): void {
    const { lease, runningClock, timeouts } = this.#context;
    const unheardMs = Math.max(lease.unheardMs, runningClock.ageMs(learner.contact.heardMs));
    const missed = learner.claim === null ? 0 : Math.round(unheardMs / timeouts.pingMs) - 1;
    writePing(learner.outbox, zxid, Math.ceil(missed * timeouts.pingMs));
  }

  /** Tells the learners the identity of the history. */
  announceHistory(): void {
    for (const learner of this.learners) {
      if (learner.stage >= LearnerStage.syncing) this.#sendHistory(learner, null);
    }
  }

  /** @param configText the configuration of the NEWLEADER that follows; null when none does */
  #sendHistory(learner: LearnerHandler, configText: string | null): void {
    if (learner.claim === null) return;
    const { trust, clients, joinTimeout } = this.#context;
    const leaseKey = this.leases.offer(learner);
    const capabilities = { ...plainLeader, logsMoves: clients.areMovesLogged, leaseKey };
    for (const extension of this.extensions) Object.assign(capabilities, extension.announce());
    const isPadded = configText !== null && joinTimeout.isPadding;
    writeLeaderClaim(learner.outbox, { claim: trust.claim, capabilities }, configText, isPadded);
  }

  /** Ends the synchronisation of a learner that has acknowledged NEWLEADER. */
  endSynchronising(learner: LearnerHandler): void {
    assert(!this.sync.isSearching(learner), 'a learner has the history after its search');
    this.sync.ended(learner);
    this.#context.notice('synced', learner.sid, `${learnerText(learner)} is in sync`);
    this.#compareSchemes(learner);
  }

  #compareSchemes(learner: LearnerHandler): void {
    const { schemes } = learner.info;
    const own = schemeList(this.#context.state);
    if (schemes === null || schemes === own) return;
    const text = `${learnerText(learner)} has the authentication schemes ${schemes}, but this server has ${own}, so permissions differ between them: give all members the same authProvider, digestAlg, TLS and JAAS settings`;
    this.#context.notice('schemes differ', learner.sid, text);
  }

  /** Disconnects a learner whose logs cannot be sent. The next connection gets a snapshot. */
  onStreamFailed(learner: LearnerHandler, reason: string): void {
    this.sync.failed(learner);
    this.disconnect(learner, reason);
  }

  /** Disconnects the learners whose deadline has passed. */
  disconnectOverdue(): void {
    const { runningClock, timeouts } = this.#context;
    for (const learner of this.learners) {
      const { contact, stage } = learner;
      if (this.#isExcused(learner)) contact.onProgress();
      const hasHistory = stage >= LearnerStage.synced;
      const silentMs = runningClock.ageMs(contact.heardMs);
      const waitedMs = runningClock.ageMs(contact.workedMs);
      const { leftMs, reason } = learnerDeadline({ hasHistory, silentMs, waitedMs }, timeouts);
      if (leftMs <= 0) this.disconnect(learner, overdueTexts[reason]);
    }
  }

  /** Whether a learner has nothing to say, is not read from, or stores what this member stores. */
  #isExcused(learner: LearnerHandler): boolean {
    const isStoring = this.#context.storage.files.isBusy && learner.stage === LearnerStage.synced;
    const isWaiting = this.sync.isSearching(learner) || this.#waiting.has(learner);
    return isStoring || learner.isPaused || isWaiting;
  }

  /** Closes a learner's connection, and logs why. Does nothing when it is closed. */
  disconnect(learner: LearnerHandler, reason: string): void {
    if (learner.stage === LearnerStage.closed) return;
    this.#remove(learner);
    this.sync.ended(learner);
    this.sync.javaLogs.onDisconnected(learner);
    this.#role.onDisconnected(learner);
    const text = `${learnerText(learner)} is disconnected: ${reason}`;
    if (!learner.isSentAway) this.#context.notice('learner lost', learner.sid, text);
    learner.close();
    this.leases.remove(learner);
  }
}

function learnerText({ sid, type, address }: LearnerHandler): string {
  if (sid < 0) return `a learner from ${address.host}`;
  return `${type === 'observer' ? 'observer' : 'follower'} ${sid}`;
}

const overdueTexts = {
  silent: 'it has sent nothing within its time limit',
  stalled: 'it does not acknowledge proposals',
};
