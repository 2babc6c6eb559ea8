/**
 * Phase 3 on a learner (`Follower.processPacket`, `Observer.processPacket`): logs each PROPOSAL,
 * sends an ACK when it is durable, and applies it at its COMMIT. An observer sends no ACK, and gets
 * proposal and commit in one INFORM.
 *
 * The learner disconnects from a leader that leaves out a transaction, commits another one than the
 * oldest proposal, or lets too many proposals wait for their commit.
 */

import { assert, asZxid, epochOf, makeZxid, OpCode, type Zxid } from '@meerkat/protocol';
import type { RoleEndReason } from '../../base/role-end-reason.ts';
import { follows } from '../../storage/log/log-format.ts';
import { configTextIn, typeIn } from '../../transactions/transaction-bytes.ts';
import { TransactionShape } from '../../transactions/transaction-shape.ts';
import type { Needs } from '../state/needs.ts';
import { readNextLeader, transactionStartOf } from '../wire/broadcast-packets.ts';
import { PacketType } from '../wire/packet-types.ts';
import { type LeaderLink, type ReceivedPacket, writeBarePacket } from '../wire/quorum-packet.ts';
import type { ForwardedWrites } from './forwarded-writes.ts';
import type { LearnerMembership } from './learner-membership.ts';
import type { ObserverMaster } from './observer-master.ts';

type Context = Needs<'recent' | 'storage' | 'durableZxid' | 'applier' | 'clients' | 'counters'>;

/** The learner that takes part in the broadcast. */
export interface BroadcastHost {
  readonly isOver: boolean;
  readonly observerMaster: ObserverMaster | null;
  /** Runs `action` when the small files are durable, and reads nothing until then. */
  afterFiles(action: () => void): void;
  /** The tree differs from the digest of the last commit. The learner may disconnect. */
  onDigestDifferent(): void;
  /** Disconnects because of a packet that the leader must not send. */
  refuse(packet: ReceivedPacket): void;
  /** Disconnects, and follows `nextLeader` next if it is given. */
  disconnect(reason: RoleEndReason, nextLeader?: number): void;
}

export class LearnerBroadcast {
  readonly #context: Context;
  readonly #link: LeaderLink;
  readonly #route: ForwardedWrites;
  readonly #membership: LearnerMembership;
  readonly #follower: BroadcastHost;
  readonly #shape: TransactionShape;
  /** The last transaction of this member, including proposals. */
  #lastZxid: Zxid = asZxid(0);
  /** The last proposal that was passed to the log. */
  #loggedZxid = 0;
  /** Proposals from this zxid on still need an ACK. 0 until the learner serves. */
  #ackFrom: Zxid = asZxid(0);
  /** The leader's last offer, and the last proposal that was committed early. */
  #offeredZxid = 0;
  #earlyZxid = Number.NEGATIVE_INFINITY;
  /** Whether an observer that serves writes no log (`syncEnabled=false`). */
  isWithoutLog = false;
  /** Transactions committed in this turn, for the snapshot schedule. */
  #committedCount = 0;
  #committedBytes = 0;

  constructor(
    context: Context,
    link: LeaderLink,
    route: ForwardedWrites,
    membership: LearnerMembership,
    follower: BroadcastHost,
  ) {
    this.#context = context;
    this.#shape = new TransactionShape(context.config);
    this.#link = link;
    this.#route = route;
    this.#membership = membership;
    this.#follower = follower;
  }

  /** Starts behind `lastZxid`, up to which the history equals the leader's. */
  begin(lastZxid: Zxid): void {
    assert(this.#lastZxid === 0, 'a broadcast begins once', this.#lastZxid);
    this.#lastZxid = lastZxid;
  }

  /** Lets the ACKs begin at the oldest uncommitted proposal. The committed ones need none. */
  beginAcknowledging(): void {
    const { recent } = this.#context;
    assert(this.#ackFrom === 0, 'acknowledgements begin once', this.#ackFrom);
    const oldest = recent.committedEnd;
    this.#ackFrom = oldest === recent.end ? asZxid(this.#lastZxid + 1) : recent.zxidOf(oldest);
  }

  /** Writes a proposal to the log, after checking that no transaction before it is missing. */
  propose(packet: ReceivedPacket): void {
    const { storage, recent, ensemble } = this.#context;
    const { bytes, dataEnd, zxid } = packet;
    const log = storage.log;
    assert(log !== null, 'a learner that is sent proposals has a log');
    const start = transactionStartOf(packet);
    if (start === -1) return this.#follower.refuse(packet);
    if (!follows(this.#lastZxid, zxid)) {
      const lastZxid = this.#lastZxid;
      return this.#follower.disconnect({ code: 'proposalsMissing', lastZxid, zxid });
    }
    this.#shape.check(bytes, start, dataEnd);
    if (recent.outstandingBytes > ensemble.limits.uncommittedBytesMax) {
      return this.#follower.disconnect({ code: 'commitsMissing' });
    }
    // From now on a new configuration counts in elections as well, and its file comes before the
    // log.
    const isReconfig = typeIn(bytes, start) === OpCode.reconfig;
    if (isReconfig && !this.#membership.propose(configTextIn(bytes, start, dataEnd))) {
      return this.#follower.disconnect({ code: 'configurationInvalid' });
    }
    if (!this.isWithoutLog || !(storage.areFilesBehind || storage.detachFiles())) {
      const record = log.beginRecord();
      log.writer.writeBytes(bytes, start, dataEnd);
      log.endRecord(record, zxid);
      this.#loggedZxid = zxid;
    }
    if (!recent.isNextZxid(zxid)) recent.clear();
    recent.add(bytes, start, dataEnd, zxid);
    this.#lastZxid = zxid;
    this.#context.clients.countAge(this.#context.counters.proposalLatency, bytes, start);
  }

  /**
   * Acknowledges the durable proposals: each one to ZooKeeper, and only the last to Meerkat. Their
   * zxids are counted, because with a slow disk `recent` may have dropped them as long committed.
   */
  acknowledge(durable: Zxid): void {
    const { durableZxid } = this.#context;
    const { outbox, runsMeerkat } = this.#link;
    assert(durable <= durableZxid, 'an ACK names a durable proposal', durable, durableZxid);
    assert(!this.isWithoutLog, 'a member without a log acknowledges nothing');
    const lastZxid = asZxid(Math.min(durable, this.#lastZxid));
    const fromZxid = Math.max(this.#ackFrom, makeZxid(epochOf(lastZxid), 1));
    if (lastZxid < fromZxid) return;
    for (let zxid = runsMeerkat ? lastZxid : fromZxid; zxid <= lastZxid; zxid++)
      writeBarePacket(outbox, PacketType.ack, zxid);
    this.#ackFrom = asZxid(lastZxid + 1);
  }

  /** Applies the oldest proposal, which is committed. Skips one that was committed early. */
  commit(zxid: Zxid, leader: number | null = null): void {
    const { recent } = this.#context;
    if (this.#follower.isOver || zxid <= this.#earlyZxid) return;
    const number = recent.committedEnd;
    if (number === recent.end || recent.zxidOf(number) !== zxid) {
      const oldestZxid = number === recent.end ? -1 : recent.zxidOf(number);
      return this.#follower.disconnect({ code: 'commitUnexpected', zxid, oldestZxid });
    }
    const block = recent.blockOf(number);
    const start = recent.bodyStart(number);
    const end = recent.bodyEnd(number);
    assert(zxid <= this.#lastZxid, 'a commit follows its proposal', zxid, this.#lastZxid);
    this.#context.clients.countAge(this.#context.counters.propagationLatency, block, start);
    recent.commitNext();
    this.#route.applyCommitted(block, start, end, this.#context.clients.heldRoute);
    if (this.#context.applier.differing.zxid === zxid) this.#follower.onDigestDifferent();
    if (this.#follower.isOver) return;
    this.#follower.observerMaster?.onCommitted(block, start, end, zxid, leader);
    this.#committedCount++;
    this.#committedBytes += end - start;
  }

  /** Reports the commits of this turn to the snapshot schedule. */
  countCommitted(): void {
    if (this.#committedCount === 0) return;
    const count = this.#committedCount;
    assert(this.#committedBytes >= count, 'each committed transaction has counted its bytes');
    this.#committedCount = 0;
    this.#context.storage.onCommitted(count, this.#committedBytes);
    this.#committedBytes = 0;
  }

  // Plain ZAB ends here. Reconfigurations and early commits follow.

  /**
   * Handles the commit of a reconfiguration, once that is stored. Disconnects when it changes the
   * leader or this member's role.
   */
  activate(packet: ReceivedPacket): void {
    const { recent } = this.#context;
    const { zxid } = packet;
    // The proposal of the same INFORMANDACTIVATE may have ended the role.
    if (this.#follower.isOver) return;
    const leader = readNextLeader(packet);
    if (leader === null) return this.#follower.refuse(packet);
    const number = recent.committedEnd;
    if (number === recent.end || recent.zxidOf(number) !== zxid) return this.commit(zxid);
    const block = recent.blockOf(number);
    const text = configTextIn(block, recent.bodyStart(number), recent.bodyEnd(number));
    this.#membership.store(text);
    this.#follower.afterFiles(() => {
      const isAsBefore = this.#membership.activate(text, leader);
      this.commit(zxid, leader);
      if (!isAsBefore) return this.#follower.disconnect({ code: 'membersChanged' }, leader);
      if (!this.#follower.isOver) this.#follower.observerMaster?.listen();
    });
  }

  /** Handles EARLYCOMMIT: the proposals up to its zxid lack only this follower's ACK. */
  takeOffer(packet: ReceivedPacket): void {
    if (packet.zxid > this.#lastZxid) return this.#follower.refuse(packet);
    this.#offeredZxid = packet.zxid;
    this.commitEarly();
  }

  /** Whether the oldest proposal is both offered and acknowledged. */
  get canCommitEarly(): boolean {
    const { recent } = this.#context;
    if (recent.outstandingCount === 0 || this.#follower.isOver) return false;
    const zxid = recent.zxidOf(recent.committedEnd);
    return zxid <= this.#offeredZxid && zxid < this.#ackFrom;
  }

  /** Applies the proposals that are both offered and acknowledged. */
  commitEarly(): void {
    const { recent } = this.#context;
    while (this.canCommitEarly) {
      const zxid = recent.zxidOf(recent.committedEnd);
      assert(zxid <= this.#context.durableZxid, 'an early commit is durable here', zxid);
      this.commit(zxid);
      this.#earlyZxid = zxid;
    }
  }

  /** Whether the log still lacks transactions that get no ACK: those committed during a SNAP. */
  get isCatchingUp(): boolean {
    return this.#context.durableZxid < Math.min(this.#ackFrom - 1, this.#loggedZxid);
  }
}
