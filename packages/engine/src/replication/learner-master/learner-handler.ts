/**
 * The leader's end of the connection to one learner (`LearnerHandler.java`). Owns the learner's
 * stage and the order of all packets to it. Requests and acknowledgements are handled by the role
 * (`LearnerHandlerEvents`).
 */
import { formatZxid, JuteError, JuteWriter, type Zxid } from '@meerkat/protocol';
import {
  type Clock,
  DiskError,
  type NetworkAddress,
  type PeerNetwork,
  type PeerStreamId,
} from '../../base/ports.ts';
import { WaitingTime } from '../../base/waiting-time.ts';
import type { LearnerType } from '../../quorum/member.ts';
import { StorageError } from '../../storage/index.ts';
import type { TreeDigest } from '../../transactions/transaction-bytes.ts';
import { isWholeRequest } from '../wire/forwarded-request.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import {
  type LearnerHandlerLimits,
  PacketReader,
  type PacketReceiver,
} from '../wire/packet-reader.ts';
import { PacketType, type TypeToLeader } from '../wire/packet-types.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { readPingAnswer, readRevalidate } from '../wire/session-packets.ts';
import {
  readAckEpoch,
  readLearnerInfo,
  writeLeaderInfo,
  zabVersion,
} from '../wire/sync-packets.ts';
import { StreamSlices } from './stream-slices.ts';

/**
 * The stages of a learner, in order. The phases in `learner.ts` are those of the learner's side.
 */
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
  /** The learner has acknowledged NEWLEADER: its history is durable. */
  onSynced(link: LearnerHandler): void;
  onRequest(link: LearnerHandler, packet: ReceivedPacket): void;
  onRevalidate(link: LearnerHandler, sessionHi: number, sessionLo: number, timeoutMs: number): void;
  onTouch(link: LearnerHandler, sessionHi: number, sessionLo: number, timeoutMs: number): void;
  /** The logs on disk that the learner needs are damaged or incomplete. */
  onStreamFailed(link: LearnerHandler, reason: string): void;
  /** The connection is of no use any more. */
  onBroken(link: LearnerHandler, reason: string): void;
}

/** Data that is sent piece by piece before all later packets: a snapshot, or logs on disk. */
export interface SyncStream {
  /**
   * Writes the next piece.
   * @returns false when there is none, also in all later calls
   */
  writeNext(outbox: JuteWriter): boolean;
  close(): void;
}

/** Syncs of a learner that wait for the same event. */
export interface WaitingSyncs {
  /** The zxid that has to be committed; 0 for none. */
  readonly zxid: number;
  /** The round that has to be confirmed; 0 for none. */
  readonly round: number;
  count: number;
}

export class LearnerHandler implements PacketReceiver {
  readonly stream: PeerStreamId;
  readonly address: NetworkAddress;
  stage: LearnerStage = LearnerStage.hello;
  /** The server id; negative when the learner has none. */
  sid = -1;
  type: LearnerType = 'participant';
  /** The last epoch that it has accepted. */
  acceptedEpoch = 0;
  /** The version of its configuration. */
  configVersion = 0;
  /** Its authentication schemes; null when it sends none, like ZooKeeper's learners. */
  schemes: string | null = null;
  /** Its claim about its files; null when it makes none, like ZooKeeper's learners. */
  claim: HistoryClaim | null = null;
  /** Whether it has lost this history, so that nothing of its files is kept. */
  isLost = false;
  /** The last zxid in its log. */
  peerLastZxid: Zxid = 0 as Zxid;
  /** The digest of its tree at that zxid; null when it sends none, like ZooKeeper's learners. */
  peerDigest: TreeDigest | null = null;
  /** The last committed zxid when it was sent the history. */
  syncedZxid: Zxid = 0 as Zxid;
  /** The zxid that is certainly on its disk once it has acknowledged NEWLEADER. */
  durableZxid: Zxid = 0 as Zxid;
  /** Whether its log may have a gap that this synchronisation does not close (`java-logs.ts`). */
  mayHaveGap = false;
  /** The last zxid that it has acknowledged. */
  ackedZxid: Zxid = 0 as Zxid;
  /** The tick by which it has to send something. */
  deadlineTick = 0;
  /** Number of its reports of progress. ZooKeeper's learners send none. */
  progressReports = 0;
  /**
   * The last round of PINGs that it was sent. `answeredRound` is the last one that it has answered.
   */
  askedRound = 0;
  answeredRound = 0;
  /** The last round before it began to serve. It has not answered that one. */
  joinedRound = 0;
  /** The times until it acknowledges proposals and answers PINGs, for monitoring. */
  readonly ackTime: WaitingTime = new WaitingTime();
  readonly pingTime: WaitingTime = new WaitingTime();
  /** Its newest unanswered sync; null when there is none. */
  lastSync: WaitingSyncs | null = null;
  /** Whether it gets new proposals. */
  isForwarding = false;
  /** The last proposal when its progress was last checked, and the tick of that check. */
  paceZxid: Zxid = 0 as Zxid;
  paceTick = 0;
  /**
   * The last zxid that was committed when it began to serve. It does not acknowledge transactions
   * up to there.
   */
  ackFromZxid: Zxid = 0 as Zxid;
  /** Bytes of this turn's shared packets that are already in its own buffer. */
  sharedTaken = 0;
  /** The half tick in which it last sent something. */
  lastHeardHalfTick = 0;
  /** Whether it was told to follow a successor, so that the end of its link is no loss. */
  isSentAway = false;
  /** Whether reading from it is paused. */
  isPaused = false;
  readonly isRaw = false;
  /** The start of the connection and the numbers of received packets, for monitoring. */
  readonly traffic = { establishedWallMs: 0, packets: 0, requests: 0 };
  readonly #peers: PeerNetwork;
  readonly #events: LearnerHandlerEvents;
  readonly #reader: PacketReader;
  readonly #unsentBytesMax: number;
  readonly #helloBytesMax: number;
  readonly #streamAheadBytes: number;
  readonly #slices: StreamSlices;
  #outbox = new JuteWriter(outboxBytes);
  #syncStream: SyncStream | null = null;
  /** Packets that have to wait for the end of the stream. */
  #queuedPackets: JuteWriter | null = null;
  /** The older ones of them, in pieces, so that a long queue is never copied or sent at once. */
  readonly #queuedPieces: Uint8Array[] = [];
  #queuedPiecesBytes = 0;
  /** Size of the stream so far; 0 again when the learner has caught up. */
  #streamedBytes = 0;

  constructor(
    stream: PeerStreamId,
    address: NetworkAddress,
    { peers, clock }: { readonly peers: PeerNetwork; readonly clock: Clock },
    limits: LearnerHandlerLimits,
    unsentBytesMax: number,
    events: LearnerHandlerEvents,
  ) {
    this.stream = stream;
    this.address = address;
    this.#peers = peers;
    this.#events = events;
    this.#unsentBytesMax = unsentBytesMax;
    this.#helloBytesMax = limits.helloBytesMax;
    this.#streamAheadBytes = limits.streamAheadBytes;
    this.#slices = new StreamSlices(clock, limits.sliceMs, () => this.onDrained());
    this.#reader = new PacketReader(limits, this);
  }

  /** See `PacketReceiver`: holds packets back while the learner is closed or paused. */
  get isHeld(): boolean {
    return this.stage === LearnerStage.closed || this.isPaused;
  }

  /** Whether it may run ZooKeeper: it has sent none of Meerkat's additions to the handshake. */
  get isJava(): boolean {
    return this.schemes === null && this.peerDigest === null;
  }

  /** Stops reading until `resume`. */
  pause(): void {
    if (this.isHeld) return;
    this.isPaused = true;
    this.#peers.setReading(this.stream, false);
  }

  /** Resumes reading, starting with the bytes that arrived before the pause. */
  resume(): void {
    if (!this.isPaused || this.stage === LearnerStage.closed) return;
    this.isPaused = false;
    this.received(none, 0, 0);
    if (!this.isHeld) this.#peers.setReading(this.stream, true);
  }

  /** The buffer for the next packet to this learner. */
  get outbox(): JuteWriter {
    return this.#queuedPackets ?? this.#outbox;
  }

  /** Whether a stream is being sent, or the packets that have waited for it. */
  get isStreaming(): boolean {
    return this.#syncStream !== null;
  }

  /** Handles received bytes. Malformed ones affect this learner only. */
  received(bytes: Uint8Array, start: number, end: number): void {
    if (this.stage === LearnerStage.closed) return;
    try {
      this.#reader.push(bytes, start, end);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#events.onBroken(this, `it sent a malformed packet: ${error.message}`);
    }
    const { keptBytes } = this.#reader;
    if (this.#isLimitedToShortPackets && keptBytes > this.#helloBytesMax) {
      this.#events.onBroken(this, `it sent a packet of more than ${keptBytes} bytes too early`);
    }
  }

  onRaw(): number {
    return 0;
  }

  onPacket(packet: ReceivedPacket): void {
    if (this.stage === LearnerStage.closed) return;
    this.traffic.packets++;
    const mayReport = this.stage >= LearnerStage.syncing && this.claim !== null;
    if (packet.type === PacketType.progress && mayReport) {
      this.progressReports++;
      return;
    }
    switch (this.stage) {
      case LearnerStage.hello:
        return this.#onFollowerInfo(packet);
      case LearnerStage.ackEpoch:
        return this.#onAckEpoch(packet);
      case LearnerStage.syncing:
        if (packet.type !== PacketType.ack || packet.zxid !== this.#events.epochZxid) {
          return this.#refuse(packet, 'an ACK of NEWLEADER');
        }
        this.stage = LearnerStage.synced;
        return this.#events.onSynced(this);
      case LearnerStage.synced:
      case LearnerStage.serving:
        return this.#handlePacket(packet);
      default:
        return this.#refuse(packet, 'silence');
    }
  }

  /** Sends LEADERINFO with the epoch. */
  sendEpoch(epoch: number): void {
    this.stage = LearnerStage.ackEpoch;
    writeLeaderInfo(this.outbox, epoch);
  }

  /** Sends a stream before all packets that are written from now on. */
  startStream(stream: SyncStream): void {
    this.#syncStream = stream;
    this.#queuedPackets = new JuteWriter(outboxBytes);
  }

  /**
   * Sends the written packets.
   * @returns false when the learner reads too slowly
   *
   * @param catchUpBytesMax its share of the further bytes that may wait
   */
  flush(catchUpBytesMax = 0): boolean {
    if (this.stage === LearnerStage.closed) return true;
    const queued = this.#queuedPackets;
    if (queued !== null && queued.length >= this.#streamAheadBytes) {
      this.#queuedPieces.push(queued.toBytes());
      this.#queuedPiecesBytes += queued.length;
      queued.clear();
    }
    if (this.#syncStream !== null && this.#slices.begin()) this.#stream();
    if (this.#isClosed) return true;
    const outbox = this.#outbox;
    if (outbox.length > 0) {
      const isTaken = this.#peers.send(this.stream, outbox.bytes, 0, outbox.length);
      if (isTaken) outbox.clear();
      else this.#outbox = new JuteWriter(outboxBytes);
    }
    const { unsentBytes } = this;
    if (unsentBytes === 0 && this.stage === LearnerStage.serving) this.#streamedBytes = 0;
    // More writes queue up behind a larger snapshot. With a fixed limit, a learner of a large and
    // busy tree would start again forever.
    const extraBytes = this.isCatchingUp ? this.#streamedBytes / 2 : 0;
    return unsentBytes <= this.#unsentBytesMax + Math.min(extraBytes, catchUpBytesMax);
  }

  /** Whether the learner reports its progress, and has not read all that followed its history. */
  get isCatchingUp(): boolean {
    return this.progressReports > 0 && this.#streamedBytes > 0;
  }

  get unsentBytes(): number {
    const queuedBytes = this.#queuedPiecesBytes + (this.#queuedPackets?.length ?? 0);
    return this.#peers.unsentBytes(this.stream) + queuedBytes;
  }

  /** Continues the stream after the network has sent everything, or after a pause. */
  onDrained(): void {
    if (this.#syncStream !== null) this.flush();
  }

  /** Closes the connection without further events. */
  close(): void {
    if (this.stage === LearnerStage.closed) return;
    this.stage = LearnerStage.closed;
    this.isForwarding = false;
    this.#syncStream?.close();
    this.#syncStream = null;
    this.#slices.close();
    this.#peers.destroy(this.stream);
  }

  /** Sends the next slice, if the network has little left to send. */
  #stream(): void {
    const stream = this.#syncStream;
    while (stream !== null && this.#peers.unsentBytes(this.stream) < this.#streamAheadBytes) {
      const hasMore = this.#writeNext(stream) || this.#writeQueuedPiece();
      if (this.#isClosed) return;
      if (!hasMore) {
        const behind = this.#queuedPackets;
        this.#syncStream = null;
        this.#queuedPackets = null;
        stream.close();
        if (behind !== null) this.#outbox.writeBytes(behind.bytes, 0, behind.length);
        return;
      }
      const outbox = this.#outbox;
      const isTaken = this.#peers.send(this.stream, outbox.bytes, 0, outbox.length);
      if (isTaken) outbox.clear();
      else this.#outbox = new JuteWriter(outboxBytes);
      if (!isTaken || !this.#slices.mayContinue()) return;
    }
  }

  /** Whether the learner's stage allows short packets only. */
  get #isLimitedToShortPackets(): boolean {
    return this.stage < LearnerStage.synced;
  }

  get #isClosed(): boolean {
    return this.stage === LearnerStage.closed;
  }

  #writeNext(stream: SyncStream): boolean {
    try {
      const before = this.#outbox.length;
      const hasMore = stream.writeNext(this.#outbox);
      this.#streamedBytes += this.#outbox.length - before;
      return hasMore;
    } catch (error) {
      const isOfDisk = error instanceof StorageError || error instanceof DiskError;
      if (!isOfDisk && !(error instanceof JuteError)) throw error;
      this.#events.onStreamFailed(this, error.message);
      return true;
    }
  }

  #writeQueuedPiece(): boolean {
    const piece = this.#queuedPieces.shift();
    if (piece === undefined) return false;
    this.#queuedPiecesBytes -= piece.length;
    this.#outbox.writeBytes(piece, 0, piece.length);
    return true;
  }

  #onFollowerInfo(packet: ReceivedPacket): void {
    const { type } = packet;
    if (type !== PacketType.followerInfo && type !== PacketType.observerInfo) {
      return this.#refuse(packet, 'FOLLOWERINFO or OBSERVERINFO');
    }
    const info = readLearnerInfo(packet);
    if (info === null) {
      return this.#events.onBroken(this, 'its protocol is older than that of ZooKeeper 3.4');
    }
    const { sid, protocolVersion } = info;
    this.sid = sid;
    if (protocolVersion < zabVersion) {
      return this.#events.onBroken(
        this,
        `its protocol version ${protocolVersion} is not supported`,
      );
    }
    this.configVersion = info.configVersion;
    this.schemes = info.schemes;
    this.claim = info.claim;
    this.type = info.type;
    this.acceptedEpoch = info.acceptedEpoch;
    this.stage = LearnerStage.epoch;
    const refusal = this.#events.onHello(this);
    if (refusal !== null) this.#events.onBroken(this, refusal);
  }

  #onAckEpoch(packet: ReceivedPacket): void {
    if (packet.type !== PacketType.ackEpoch) return this.#refuse(packet, 'ACKEPOCH');
    const ack = readAckEpoch(packet);
    if (ack === null) return this.#refuse(packet, 'ACKEPOCH with an epoch');
    this.peerLastZxid = ack.lastZxid;
    this.peerDigest = ack.digest;
    this.stage = LearnerStage.promised;
    this.#events.onEpochAccepted(this, ack.currentEpoch);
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
        return this.#events.onRequest(this, packet);
      case PacketType.revalidate: {
        const session = readRevalidate(packet);
        if (session === null) return this.#refuse(packet, 'a whole REVALIDATE');
        return this.#events.onRevalidate(this, session.idHi, session.idLo, session.timeoutMs);
      }
      case PacketType.followerInfo:
      case PacketType.observerInfo:
      case PacketType.ackEpoch:
      case PacketType.progress:
        return;
      default:
        known satisfies never;
    }
  }

  #onAck(zxid: Zxid): void {
    if (zxid > this.#events.newestZxid) {
      const text = `it acknowledges ${formatZxid(zxid)}, which was never proposed`;
      return this.#events.onBroken(this, text);
    }
    if (zxid > this.ackedZxid) this.ackedZxid = zxid;
  }

  #onPing(packet: ReceivedPacket): void {
    // An answer without a PING must not confirm a later round.
    if (this.answeredRound < this.askedRound) this.answeredRound++;
    const isWhole = readPingAnswer(packet, (sessionHi, sessionLo, timeoutMs) =>
      this.#events.onTouch(this, sessionHi, sessionLo, timeoutMs),
    );
    if (!isWhole) this.#refuse(packet, 'a whole PING');
  }

  #refuse(packet: ReceivedPacket, expected: string): void {
    this.#events.onBroken(this, `it sent a packet of type ${packet.type} instead of ${expected}`);
  }
}

const outboxBytes = 16 * 1024;
const none = new Uint8Array(0);
