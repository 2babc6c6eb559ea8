import {
  dataReader,
  type Notification,
  PacketType,
  PeerState,
  type ReceivedPacket,
} from '@meerkat/engine';
import { formatZxid, JuteReader } from '@meerkat/protocol';
import { demand, textOf } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { type DurableEnd, durableEnd, readOn } from './durable-end.ts';

/** Receives the packets of one stream, which are valid during the call. */
export interface LinkListener {
  fromLearner(packet: ReceivedPacket): void;
  /** Only up to the write that has DIFF, TRUNC or SNAP. */
  fromLeader(packet: ReceivedPacket): void;
}

/**
 * Checks that a vote promises nothing that a power failure would take back. A broken promise loses
 * data only after further faults at the right moments, so it is checked when it is made.
 *
 * @throws Violation
 */
export function checkVote(
  member: EnsembleMember,
  vote: Notification,
  allowances: Allowances,
): void {
  const { id, isFinal } = JSON.parse(vote.claimText || '{}') as { id?: string; isFinal?: boolean };
  checkRemembered(member, allowances, isFinal === true ? id : undefined);
  // Other votes repeat what their candidate has said.
  if (vote.state !== PeerState.looking || vote.leader !== member.id || vote.zxid < 0) return;
  checkEpoch(member, 'currentEpoch', vote.peerEpoch, 'votes for itself');
  // It may pass on a configuration from another vote while it stores that.
  const isStoring = member.replica?.member?.context.storage.files.isBusy === true;
  checkConfiguration(member, vote.zxid, () => isStoring && allowances.allow('vote-while-storing'));
  // The start of an epoch is promised by that file alone.
  if (vote.zxid % zxidsOfEpoch === 0 && vote.zxid <= vote.peerEpoch * zxidsOfEpoch) return;
  checkHistory(member, vote.zxid, 'a vote names a durable history', allowances);
}

/**
 * Checks that a member serves only in an epoch that it has stored, with the id that it shows.
 * @throws Violation
 */
export function checkServing(member: EnsembleMember, allowances: Allowances): void {
  checkEpoch(member, 'currentEpoch', member.epoch, 'serves in it');
  checkRemembered(member, allowances, member.replica?.member?.historyId ?? undefined);
  checkConfiguration(member, member.epoch * zxidsOfEpoch);
}

/** Checks the same for the packets between a learner and its leader. */
export class LinkPromises implements LinkListener {
  readonly #learner: EnsembleMember;
  readonly #leader: EnsembleMember;
  readonly #allowances: Allowances;
  #epoch = 0;
  #isSynced = false;
  #end: DurableEnd | undefined;
  /** The version of the learner's newest configuration when its files were last read. */
  #version = -1;

  constructor(learner: EnsembleMember, leader: EnsembleMember, allowances: Allowances) {
    this.#allowances = allowances;
    this.#learner = learner;
    this.#leader = leader;
  }

  fromLeader({ type, zxid }: ReceivedPacket): void {
    if (type === PacketType.leaderInfo) this.#epoch = zxid / zxidsOfEpoch;
    // The leader is one of the voters whose acceptances let the history be sent.
    if (historyTypes.includes(type))
      checkEpoch(this.#leader, 'acceptedEpoch', this.#epoch, 'begins it');
  }

  fromLearner(packet: ReceivedPacket): void {
    if (packet.type === PacketType.ackEpoch) this.#checkAcceptance(packet);
    if (packet.type !== PacketType.ack) return;
    if (packet.zxid % zxidsOfEpoch !== 0) this.#checkAcknowledged(packet.zxid);
    else if (!this.#isSynced) this.#checkSynced();
    const version = this.#learner.replica?.member?.context.membership.lastSeen.version ?? -1;
    if (version === this.#version || version > packet.zxid) return;
    const historyId = this.#learner.replica?.member?.historyId ?? undefined;
    checkRemembered(this.#learner, this.#allowances, historyId);
    checkConfiguration(this.#learner, packet.zxid);
    this.#version = version;
  }

  #checkAcceptance(packet: ReceivedPacket): void {
    const currentEpoch = dataReader(packet, new JuteReader()).readInt();
    checkEpoch(this.#learner, 'acceptedEpoch', this.#epoch, 'accepts it');
    checkEpoch(this.#learner, 'currentEpoch', currentEpoch, 'reports it');
    checkConfiguration(this.#learner, packet.zxid);
    if (packet.zxid % zxidsOfEpoch === 0) return;
    checkHistory(
      this.#learner,
      packet.zxid,
      'a learner reports a durable history',
      this.#allowances,
    );
  }

  /** The ACK of NEWLEADER promises the epoch, and the history with which it begins. */
  #checkSynced(): void {
    this.#isSynced = true;
    checkEpoch(this.#learner, 'currentEpoch', this.#epoch, 'acknowledges it');
    const { replica, isServing, lastProcessedZxid } = this.#leader;
    const isWaiting = !isServing && replica?.member?.leaderId === this.#leader.id;
    if (!isWaiting || replica.member?.epoch !== this.#epoch) return;
    if (lastProcessedZxid % zxidsOfEpoch === 0) return;
    checkHistory(this.#learner, lastProcessedZxid, ackRule, this.#allowances);
  }

  #checkAcknowledged(zxid: number): void {
    const { disk, logDirectory } = this.#learner;
    if (this.#end !== undefined && this.#end.zxid < zxid) {
      const log = disk.durableContent(`${logDirectory}/${this.#end.log}`);
      if (log !== undefined) this.#end = readOn(this.#end, log);
    }
    if ((this.#end?.zxid ?? 0) < zxid)
      this.#end = checkHistory(this.#learner, zxid, ackRule, this.#allowances);
  }
}

function checkHistory(
  member: EnsembleMember,
  zxid: number,
  rule: string,
  allowances: Allowances,
): DurableEnd {
  const end = durableEnd(member, undefined);
  const passes =
    end.zxid >= zxid ||
    (member.hasDamagedFiles && allowances.allow('damaged-record-hides-history')) ||
    (member.runsJava && rule !== ackRule && allowances.allow('zookeeper-names-its-tree'));
  demand(passes, rule, () => {
    return `${member.id} names ${formatZxid(zxid)}, and has ${formatZxid(end.zxid)} on its disk`;
  });
  return end;
}

function checkEpoch(member: EnsembleMember, file: string, epoch: number, deed: string): void {
  const stored = Number(durableText(member, file));
  demand(stored >= epoch, 'an epoch is durable before it is promised', () => {
    return `${member.id} has ${file} ${stored} on its disk, not ${epoch}, and ${deed}`;
  });
}

/** Checks that a member has stored its history id and the foreign voters. */
function checkRemembered(member: EnsembleMember, allowances: Allowances, historyId = ''): void {
  const context = member.replica?.member?.context;
  if (context === undefined) return;
  const { membership, trust } = context;
  const isDamaged = member.hasDamagedFiles || member.isDamaged;
  const isStored = durableText(member, 'historyId').includes(historyId);
  demand(
    isStored || (isDamaged && allowances.allow('damaged-history-id')),
    rule,
    () => `${member.id} has not stored its id ${historyId}`,
  );
  for (const id of membership.lastSeen.members.keys()) {
    if (!trust.isProvedForeign(id, Number.POSITIVE_INFINITY)) continue;
    const isListed = durableText(member, 'foreignVoters').includes(`server ${id} `);
    demand(isListed, rule, () => `${member.id} has not stored that ${id} is foreign`);
  }
}

/** Checks that a member has stored its newest configuration, if that is part of a history. */
function checkConfiguration(
  member: EnsembleMember,
  zxid: number,
  isAllowed = (): boolean => false,
): void {
  const membership = member.replica?.member?.context.membership;
  if (membership === undefined || membership.lastSeen.version > zxid) return;
  const stored = member.files.read(member.disk);
  if (stored === null) return;
  const version = Math.max(
    stored.members.version,
    member.files.readProposed(member.disk)?.version ?? 0,
  );
  demand(version >= membership.lastSeen.version || isAllowed(), rule, () => {
    return `${member.id} has stored configuration ${formatZxid(version)}, not ${formatZxid(membership.lastSeen.version)}`;
  });
}

function durableText({ disk, snapshotDirectory }: EnsembleMember, name: string): string {
  const content = disk.durableContent(`${snapshotDirectory}/${name}`);
  return content === undefined ? '' : textOf(content);
}

export const historyTypes: readonly number[] = [PacketType.diff, PacketType.trunc, PacketType.snap];
const rule = 'what a member has to remember is durable';
const ackRule = 'an acknowledged transaction is durable';
const zxidsOfEpoch = 2 ** 32;
