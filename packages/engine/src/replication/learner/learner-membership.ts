/**
 * Reconfigurations on a learner (`Learner.syncWithLeader`, `QuorumPeer.processReconfig`). A
 * proposed configuration counts in elections; a committed one is in force. Also checks whether the
 * leader and this member's role are still the same.
 */

import { assert, asZxid, epochOf } from '@meerkat/protocol';
import type { LearnerType } from '../../quorum/member.ts';
import type { QuorumConfig } from '../../quorum/quorum-config.ts';
import { type MembershipChange, readConfigText } from '../state/membership.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'membership' | 'member'>;

export class LearnerMembership {
  readonly #context: Context;
  readonly #leader: number;
  /** The configuration of NEWLEADER; in force from UPTODATE on. */
  #newConfig: QuorumConfig | null = null;

  constructor(context: Context, leader: number) {
    this.#context = context;
    this.#leader = leader;
  }

  /**
   * Records a proposed reconfiguration.
   * @returns false when the text is no configuration
   */
  propose(text: string): boolean {
    const config = readConfigText(text);
    if (config !== null) this.#context.membership.propose(config);
    return config !== null;
  }

  /** Begins to write the file of a committed configuration. */
  store(text: string): void {
    const config = readConfigText(text);
    if (config !== null) this.#context.membership.store(config);
  }

  /**
   * Puts a committed reconfiguration in force.
   * @returns whether leader and role stay the same
   */
  activate(text: string, leader: number): boolean {
    const config = readConfigText(text);
    const typeBefore = this.#ownType;
    const change = config === null ? null : this.#context.membership.activate(config);
    if (change !== null) this.#context.member.onMembersChanged(change);
    return leader === this.#leader && this.#ownType === typeBefore;
  }

  /** Records the configuration of NEWLEADER. */
  takeNewLeader(text: string): void {
    assert(this.#newConfig === null, 'a role gets one NEWLEADER');
    this.#newConfig = readConfigText(text);
    if (this.#newConfig !== null) this.#context.membership.propose(this.#newConfig);
  }

  /**
   * Puts that configuration in force at UPTODATE.
   * @returns whether leader and role stay the same
   */
  activateNewLeader(epoch: number): boolean {
    const typeBefore = this.#ownType;
    this.#discardDead(epoch);
    const change =
      this.#newConfig === null ? null : this.#context.membership.activate(this.#newConfig);
    if (change === null) return true;
    this.#context.member.onMembersChanged(change);
    if (this.#ownType !== typeBefore) return false;
    return !change.isDifferent || this.#hasSameLeader(change);
  }

  /**
   * Drops a configuration that was proposed here and is newer than the one of a leader of a later
   * epoch. That leader has a quorum and knows every committed configuration, so this one can never
   * be committed. Java waits for a quorum of it in every election.
   */
  #discardDead(epoch: number): void {
    const { membership } = this.#context;
    const { version } = membership.lastSeen;
    if (!membership.isChanging || this.#newConfig === null) return;
    if (version <= this.#newConfig.version || epochOf(asZxid(version)) >= epoch) return;
    membership.discardProposed();
  }

  get #ownType(): LearnerType {
    return this.#context.membership.self?.type ?? 'participant';
  }

  /** Whether the leader keeps its quorum address. */
  #hasSameLeader({ before, now }: MembershipChange): boolean {
    const texts = [before, now].map((config) => JSON.stringify(config.members.get(this.#leader)));
    return texts[0] === texts[1];
  }
}
