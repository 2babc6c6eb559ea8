/**
 * The leader's end of the connection to one learner (`LearnerHandler.java`). Owns the learner's
 * stage and all that it has said about itself. Requests go to the role (`LearnerHandlerEvents`).
 * An ACK only raises `ackedZxid`, which the leader reads after each batch of packets, to commit.
 */

import {
  assert,
  asZxid,
  formatZxid,
  JuteError,
  type JuteWriter,
  type Zxid,
} from '@meerkat/protocol';
import type { Clock, NetworkAddress, PeerNetwork, PeerStreamId } from '../../base/ports.ts';
import { WaitingTime } from '../../base/waiting-time.ts';
import type { LearnerType } from '../../quorum/member.ts';
import type { TreeDigest } from '../../transactions/transaction-bytes.ts';
import { LearnerContact } from '../liveness/learner-contact.ts';
import type { LearnerAddition } from '../wire/additions.ts';
import { writeHandover } from '../wire/broadcast-packets.ts';
import { isWholeRequest } from '../wire/forwarded-request.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import {
  type LearnerHandlerLimits,
  PacketReader,
  type PacketReceiver,
} from '../wire/packet-reader.ts';
import { PacketType, type TypeToLeader } from '../wire/packet-types.ts';
import { type ReceivedPacket, writeBarePacket } from '../wire/quorum-packet.ts';
import {
  type Revalidation,
  readRevalidate,
  readSessionReports,
  type SessionReport,
  writeRevalidation,
} from '../wire/session-packets.ts';
import {
  type AckEpoch,
  type LearnerInfo,
  readAckEpoch,
  readLearnerInfo,
  writeLeaderInfo,
  writeNewLeader,
  zabVersion,
} from '../wire/sync-packets.ts';
import { LearnerOutbox, type SyncStream } from './learner-outbox.ts';

/** The stages of a learner, in order. `learner.ts` has the states of the other side. */
export const LearnerStage = {
  /** Waits for FOLLOWERINFO or OBSERVERINFO. */
  hello: 0,
  /** The learner waits for LEADERINFO. */
  epoch: 1,
  /** Waits for ACKEPOCH. */
  ackEpoch: 2,
  /** The learner has accepted the epoch, and waits until a quorum has. */
  promised: 3,
  /** The learner gets the history. Waits for the ACK of NEWLEADER. */
  syncing: 4,
  /** The learner has the history, and waits until a quorum has it. */
  synced: 5,
  /** The learner serves clients. */
  serving: 6,
  closed: 7,
} as const;
export type LearnerStage = (typeof LearnerStage)[keyof typeof LearnerStage];

/** Handles the packets of a learner. */
export interface LearnerHandlerEvents {
  readonly epoch: number;
  /** The first zxid of the epoch. */
  readonly epochZxid: Zxid;
  /** The last proposal; the first zxid of the epoch before there is one. */
  readonly newestZxid: Zxid;
  /**
   * The learner has said which server it is.
   * @returns why it is refused; null when it is accepted
   */
  onHello(link: LearnerHandler): string | null;
  /** The learner has accepted the epoch. `currentEpoch` is -1 when it had accepted it before. */
  onEpochAccepted(link: LearnerHandler, currentEpoch: number): void;
  /** The learner has answered `askToConfirm`. */
  onEpochConfirmed?(): void;
  /** The learner has acknowledged NEWLEADER: its history is durable. */
  onSynced(link: LearnerHandler): void;
  /** Null while this member takes none. */
  readonly requests: RequestHandler | null;
}

/** Handles the clients of learners. A returned text is the reason to disconnect the learner. */
export interface RequestHandler {
  handleRequest(link: LearnerHandler, packet: ReceivedPacket): string | null;
  revalidate(link: LearnerHandler, session: SessionReport): string | null;
  touch(link: LearnerHandler, sessionHi: number, sessionLo: number, timeoutMs: number): void;
}

/** The parts of `LearnerMaster` that a handler uses. */
export interface HandlerOwner {
  readonly buffers: LearnerBuffers;
  /** The logs on disk that the learner needs are damaged or incomplete. */
  onStreamFailed(link: LearnerHandler, reason: string): void;
  disconnect(link: LearnerHandler, reason: string): void;
}

/** The buffers for packets to many learners, and the bound for those that wait for one. */
export interface LearnerBuffers {
  /** PROPOSALs and COMMITs of a turn, for all followers. */
  readonly toFollowers: JuteWriter;
  /** INFORMs of a turn, for all observers. */
  readonly toObservers: JuteWriter;
  /** Bytes that may wait to be sent to one learner. */
  readonly unsentBytesMax: number;
}

/**
 * Each packet of the handshake advances the stage by one (`#advance`), and `close` ends any stage.
 * The learner's packets are validated against the stage; the calls of the role are asserted.
 *
 * - The learner gets proposals or commits exactly from NEWLEADER until it is closed.
 * - `ackedZxid` never falls, and names nothing that was not proposed.
 */
export class LearnerHandler implements PacketReceiver {
  /** The learner's FOLLOWERINFO or OBSERVERINFO. */
  info: LearnerInfo = unknownLearner;
  /** The last committed zxid when the learner was sent the history. */
  syncedZxid: Zxid = asZxid(0);
  /** The last question of `askToConfirm` that the learner has answered. */
  confirmedArrival = 0;
  /** The key that the stream has named, if it is the second one of a learner; else null. */
  leaseKey: number | null = null;
  /** Whether the learner was told to follow a successor, so that the end of its link is no loss. */
  isSentAway = false;
  readonly stream: PeerStreamId;
  readonly address: NetworkAddress;
  readonly contact: LearnerContact;
  /** The times until the learner acknowledges proposals and answers PINGs, for monitoring. */
  readonly ackTime: WaitingTime = new WaitingTime();
  readonly pingTime: WaitingTime = new WaitingTime();
  /** The start of the connection and the numbers of received packets, for monitoring. */
  readonly traffic = { establishedWallMs: 0, packets: 0, requests: 0 };
  readonly isRaw = false;
  /** Whether the learner has reported an observer that needs public session passwords. */
  hasPublicObserver = false;
  readonly #peers: PeerNetwork;
  readonly #events: LearnerHandlerEvents;
  readonly #master: HandlerOwner;
  readonly #reader: PacketReader;
  readonly #outbox: LearnerOutbox;
  readonly #helloBytesMax: number;
  #stage: LearnerStage = LearnerStage.hello;
  #ackEpoch: AckEpoch = { lastZxid: asZxid(0), currentEpoch: -1, digest: null };
  #ackFromZxid = asZxid(0);
  #ackedZxid = asZxid(0);
  #askedArrival = 0;
  /** Whether the learner has reported progress, which ZooKeeper never does. */
  #reportsProgress = false;
  #isPaused = false;

  constructor(
    stream: PeerStreamId,
    address: NetworkAddress,
    ports: { peers: PeerNetwork; clock: Clock; packetLimits: LearnerHandlerLimits },
    master: HandlerOwner,
    events: LearnerHandlerEvents,
  ) {
    const limits = ports.packetLimits;
    this.stream = stream;
    this.address = address;
    this.contact = new LearnerContact(ports.clock);
    this.traffic.establishedWallMs = ports.clock.wallMs();
    this.#peers = ports.peers;
    this.#events = events;
    this.#master = master;
    this.#helloBytesMax = limits.helloBytesMax;
    this.#reader = new PacketReader(limits, this);
    this.#outbox = new LearnerOutbox(stream, ports, limits, {
      onPauseEnded: () => this.onDrained(),
      onStreamFailed: (reason) => master.onStreamFailed(this, reason),
    });
  }

  get stage(): LearnerStage {
    return this.#stage;
  }

  get sid(): number {
    return this.info.sid;
  }

  get type(): LearnerType {
    return this.info.type;
  }

  get acceptedEpoch(): number {
    return this.info.acceptedEpoch;
  }

  get addition(): LearnerAddition | null {
    return this.info.addition;
  }

  get claim(): HistoryClaim | null {
    return this.addition?.claim ?? null;
  }

  /** The last zxid in the learner's log, from ACKEPOCH. */
  get peerLastZxid(): Zxid {
    return this.#ackEpoch.lastZxid;
  }

  /** The digest of the learner's tree at that zxid; null without digests, and from ZooKeeper. */
  get peerDigest(): TreeDigest | null {
    return this.#ackEpoch.digest;
  }

  /** The zxid after which the learner owes ACKs: none for commits before it began to serve. */
  get owedAfterZxid(): number {
    return Math.max(this.#ackedZxid, this.syncedZxid, this.#ackFromZxid);
  }

  /** The last zxid that the learner has acknowledged. */
  get ackedZxid(): Zxid {
    return this.#ackedZxid;
  }

  /** Whether nothing is read from the learner, until `resume` or forever. */
  get isPaused(): boolean {
    return this.#isPaused || this.#isClosed;
  }

  /** Whether the learner serves as a follower, and so acknowledges proposals. */
  get isFollowing(): boolean {
    return this.#stage === LearnerStage.serving && this.type === 'participant';
  }

  /** Whether the learner gets new proposals or commits. */
  get isForwarding(): boolean {
    return this.#stage >= LearnerStage.syncing && !this.#isClosed;
  }

  /** Whether the learner may run ZooKeeper: its handshake has none of Meerkat's additions. */
  get isJava(): boolean {
    return this.info.schemes === null && this.peerDigest === null;
  }

  /** Whether the history is still being sent. */
  get isStreaming(): boolean {
    return this.#outbox.isStreaming;
  }

  /** Whether the learner reports its progress, and has not read all that followed its history. */
  get isCatchingUp(): boolean {
    return this.#reportsProgress && this.#outbox.streamedBytes > 0;
  }

  get unsentBytes(): number {
    return this.#outbox.unsentBytes;
  }

  /** The buffer for the next packet to this learner. */
  get outbox(): JuteWriter {
    return this.#outbox.writer();
  }

  /** Sends LEADERINFO. */
  sendEpoch(epoch: number): void {
    this.#advance(LearnerStage.ackEpoch);
    writeLeaderInfo(this.outbox, epoch);
  }

  /** Asks once for each arrival whether the learner still holds the epoch (`EpochAgreement`). */
  askToConfirm(arrival: number): void {
    if (this.#stage !== LearnerStage.promised || arrival <= this.#askedArrival) return;
    assert(this.confirmedArrival <= this.#askedArrival, 'a confirmation was asked for', this.sid);
    this.#askedArrival = arrival;
    writeBarePacket(this.outbox, PacketType.confirmEpoch, arrival);
  }

  /** Sends the history before all packets that are written from now on. */
  startStream(stream: SyncStream): void {
    this.#outbox.startStream(stream);
  }

  /** Sends NEWLEADER behind the history up to `syncedZxid`, and then all new transactions. */
  sendNewLeader(epochZxid: Zxid, configText: string, syncedZxid: Zxid): void {
    this.#advance(LearnerStage.syncing);
    this.syncedZxid = syncedZxid;
    writeNewLeader(this.outbox, epochZxid, configText);
    if (this.#isClosed) return;
    const { toFollowers, toObservers } = this.#master.buffers;
    this.#outbox.subscribe(this.type === 'participant' ? toFollowers : toObservers);
  }

  /** Sends UPTODATE. An observer master counts neither rounds nor acknowledgements. */
  sendUpToDate(lastRound = 0, committedZxid: Zxid = asZxid(0)): void {
    this.#advance(LearnerStage.serving);
    this.contact.onServing(lastRound);
    this.#ackFromZxid = committedZxid;
    writeBarePacket(this.outbox, PacketType.upToDate, -1);
  }

  /** Answers the oldest syncs, unless the learner has left. */
  answerSyncs(count: number): void {
    if (this.stage !== LearnerStage.serving) return;
    for (let i = 0; i < count; i++) writeBarePacket(this.outbox, PacketType.sync, 0);
  }

  /** Answers a revalidation, or reports or confirms a move, unless the learner has left. */
  sendRevalidation(revalidation: Revalidation): void {
    // ZooKeeper would take a confirmation for the answer, and run requests too early.
    if (revalidation.result === 'confirmed' && this.addition === null) return;
    if (this.#stage === LearnerStage.serving) writeRevalidation(this.outbox, revalidation);
  }

  /** Tells the learner to follow `successor`. */
  sendAway(successor: number): void {
    assert(this.#stage === LearnerStage.serving, 'only a learner that serves is sent away');
    this.isSentAway = true;
    writeHandover(this.outbox, successor);
  }

  /** Closes the connection without further events. */
  close(): void {
    if (this.#isClosed) return;
    this.#stage = LearnerStage.closed;
    this.#outbox.close();
    this.#peers.destroy(this.stream);
  }

  /** Stops reading until `resume`. */
  pause(): void {
    if (this.isPaused) return;
    this.#isPaused = true;
    this.#peers.setReading(this.stream, false);
  }

  /** Resumes reading, starting with the bytes that arrived before the pause. */
  resume(): void {
    if (!this.#isPaused || this.#isClosed) return;
    this.#isPaused = false;
    this.received(none, 0, 0);
    if (!this.isPaused) this.#peers.setReading(this.stream, true);
  }

  /** Handles received bytes. Malformed ones affect this learner only. */
  received(bytes: Uint8Array, start: number, end: number): void {
    if (this.#isClosed) return;
    if (this.#stage >= LearnerStage.synced) this.contact.onHeard();
    try {
      this.#reader.push(bytes, start, end);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#drop(`it sent a malformed packet: ${error.message}`);
    }
    const { keptBytes } = this.#reader;
    if (this.#stage < LearnerStage.synced && keptBytes > this.#helloBytesMax) {
      this.#drop(`it sent a packet of more than ${keptBytes} bytes too early`);
    }
  }

  onRaw(): number {
    return 0;
  }

  onPacket(packet: ReceivedPacket): void {
    if (this.#isClosed) return;
    this.traffic.packets++;
    if (this.#stage < LearnerStage.synced) this.contact.onHeard();
    if (packet.type === PacketType.progress && this.isForwarding && this.claim !== null) {
      this.#reportsProgress = true;
      return this.contact.onProgress();
    }
    if (packet.type === PacketType.confirmEpoch) return this.#onConfirmEpoch(packet);
    switch (this.#stage) {
      case LearnerStage.hello:
        return this.#onFollowerInfo(packet);
      case LearnerStage.ackEpoch:
        return this.#onAckEpoch(packet);
      case LearnerStage.syncing:
        return this.#onAckNewLeader(packet);
      case LearnerStage.synced:
      case LearnerStage.serving:
        return this.#handlePacket(packet);
      default:
        return this.#refuse(packet, 'silence');
    }
  }

  /**
   * Sends the packets of this turn, including the shared ones.
   * @returns false when the learner reads too slowly
   *
   * @param catchUpBytesMax the learner's share of the further bytes that may wait
   * @param memoryBytesMax limit for all that waits
   */
  flush(catchUpBytesMax = 0, memoryBytesMax: number = Infinity): boolean {
    if (this.#isClosed) return true;
    this.#outbox.endTurn();
    const unsentBytes = this.#send();
    // More writes queue up behind a larger snapshot. With a fixed limit, a learner of a large and
    // busy tree would start again forever.
    const extraBytes = this.isCatchingUp ? this.#outbox.streamedBytes / 2 : 0;
    const { unsentBytesMax } = this.#master.buffers;
    const baseBytes = Math.max(unsentBytesMax, this.#outbox.streamUnsentBytesMax);
    const bytesMax = baseBytes + Math.min(extraBytes, catchUpBytesMax);
    return unsentBytes <= Math.min(bytesMax, memoryBytesMax);
  }

  /** Continues the stream after the network has sent everything, or after a pause. */
  onDrained(): void {
    if (this.isStreaming) this.#send();
  }

  /** Returns the bytes that still wait; 0 when a failed stream has closed the connection. */
  #send(): number {
    this.#outbox.send();
    if (this.#isClosed) return 0;
    const { unsentBytes } = this;
    if (unsentBytes === 0 && this.#stage === LearnerStage.serving) this.#outbox.onCaughtUp();
    return unsentBytes;
  }

  get #isClosed(): boolean {
    return this.#stage === LearnerStage.closed;
  }

  /** Enters the next stage, unless a failure of this member's disk has closed the handler. */
  #advance(stage: LearnerStage): void {
    if (this.#isClosed) return;
    assert(stage === this.#stage + 1, 'a learner passes each stage once', this.#stage, stage);
    this.#stage = stage;
  }

  #onFollowerInfo(packet: ReceivedPacket): void {
    const { type } = packet;
    if (type === PacketType.leaseHello) {
      this.leaseKey = packet.zxid;
      this.#isPaused = true;
      return;
    }
    if (type !== PacketType.followerInfo && type !== PacketType.observerInfo) {
      return this.#refuse(packet, 'FOLLOWERINFO or OBSERVERINFO');
    }
    const info = readLearnerInfo(packet);
    if (info === null) {
      return this.#drop('its protocol is older than that of ZooKeeper 3.4');
    }
    const { sid, protocolVersion } = info;
    if (protocolVersion < zabVersion) {
      this.info = { ...unknownLearner, sid };
      return this.#drop(`its protocol version ${protocolVersion} is not supported`);
    }
    if (info.isOutdated) {
      this.info = { ...unknownLearner, sid };
      return this.#drop(
        'it runs Meerkat before 0.7.0, which cannot follow this release. Upgrade it',
      );
    }
    this.info = info;
    this.#advance(LearnerStage.epoch);
    this.#drop(this.#events.onHello(this));
  }

  #onAckEpoch(packet: ReceivedPacket): void {
    if (packet.type !== PacketType.ackEpoch) return this.#refuse(packet, 'ACKEPOCH');
    const ack = readAckEpoch(packet);
    if (ack === null) return this.#refuse(packet, 'ACKEPOCH with an epoch');
    this.#ackEpoch = ack;
    this.#advance(LearnerStage.promised);
    const [{ acceptedEpoch }, { epoch }] = [this, this.#events];
    if (acceptedEpoch > epoch) {
      return this.#drop(`it has accepted epoch ${acceptedEpoch} and cannot join epoch ${epoch}`);
    }
    this.#events.onEpochAccepted(this, ack.currentEpoch);
  }

  /** Records a confirmation, which can arrive after other voters have completed the quorum. */
  #onConfirmEpoch(packet: ReceivedPacket): void {
    if (packet.zxid <= this.confirmedArrival || packet.zxid > this.#askedArrival) {
      return this.#drop('it confirms the epoch, but was not asked to');
    }
    this.confirmedArrival = packet.zxid;
    this.#events.onEpochConfirmed?.();
  }

  #onAckNewLeader(packet: ReceivedPacket): void {
    if (packet.type !== PacketType.ack || packet.zxid !== this.#events.epochZxid) {
      return this.#refuse(packet, 'an ACK of NEWLEADER');
    }
    this.#ackedZxid = packet.zxid;
    this.#advance(LearnerStage.synced);
    this.#events.onSynced(this);
  }

  /** Handles a packet of a learner that has the history. Like Java, ignores unexpected types. */
  #handlePacket(packet: ReceivedPacket): void {
    const known = packet.type as TypeToLeader;
    switch (known) {
      case PacketType.ack:
        return this.#onAck(packet.zxid);
      case PacketType.ping:
        return this.#onPing(packet);
      case PacketType.request:
        if (!isWholeRequest(packet)) return this.#refuse(packet, 'a whole REQUEST');
        this.traffic.requests++;
        return this.#drop(this.#events.requests?.handleRequest(this, packet));
      case PacketType.revalidate: {
        const session = readRevalidate(packet);
        if (session === null) return this.#refuse(packet, 'a whole REVALIDATE');
        return this.#drop(this.#events.requests?.revalidate(this, session));
      }
      case PacketType.publicPasswords:
        this.hasPublicObserver = packet.zxid === 1;
        return;
      case PacketType.followerInfo:
      case PacketType.observerInfo:
      case PacketType.ackEpoch:
      case PacketType.confirmEpoch:
      case PacketType.progress:
        return;
      default:
        known satisfies never;
    }
  }

  #onAck(zxid: Zxid): void {
    if (zxid > this.#events.newestZxid) {
      const text = `it acknowledges ${formatZxid(zxid)}, which was never proposed`;
      return this.#drop(text);
    }
    if (zxid > this.#ackedZxid) this.#ackedZxid = zxid;
  }

  #onPing(packet: ReceivedPacket): void {
    this.contact.onAnswered();
    const { bytes, dataStart, dataEnd } = packet;
    const isWhole = readSessionReports(bytes, dataStart, dataEnd, (hi, lo, timeoutMs) =>
      this.#events.requests?.touch(this, hi, lo, timeoutMs),
    );
    if (!isWhole) this.#refuse(packet, 'a whole list of sessions');
  }

  /** Disconnects the learner if there is a reason. */
  #drop(reason: string | null = null): void {
    if (reason !== null) this.#master.disconnect(this, reason);
  }

  #refuse(packet: ReceivedPacket, expected: string): void {
    this.#drop(`it sent a packet of type ${packet.type} instead of ${expected}`);
  }
}

const unknownLearner: LearnerInfo = {
  sid: -1,
  type: 'participant',
  acceptedEpoch: 0,
  protocolVersion: 0,
  configVersion: 0,
  schemes: null,
  addition: null,
};
const none = new Uint8Array(0);
