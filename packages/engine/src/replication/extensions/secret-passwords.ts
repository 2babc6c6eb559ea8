/** Passes the state of the session passwords (`session-passwords.ts`) between the members. */
import type { Notification } from '../../election/index.ts';
import { onlyPublic } from '../../sessions/session-passwords.ts';
import { LearnerStage } from '../learner-master/learner-handler.ts';
import type { Extension, Master, MasterExtension } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import type { LeaderCapabilities } from '../wire/additions.ts';
import { PacketType } from '../wire/packet-types.ts';
import { type LeaderLink, writeBarePacket } from '../wire/quorum-packet.ts';
import { PasswordChoice } from './password-choice.ts';
import { PasswordMembers, takesSecretPasswords } from './password-members.ts';

type Context = Needs<'state' | 'lease'>;

export class SecretPasswords implements Extension {
  readonly inVote: { readonly takesSecretPasswords: boolean };
  readonly inLearnerInfo: { readonly takesSecretPasswords: boolean };
  readonly #context: Context;
  readonly #members: PasswordMembers;

  constructor(context: Context) {
    this.#context = context;
    this.#members = new PasswordMembers(context);
    this.inVote = { takesSecretPasswords: !context.config.publicSessionPasswords };
    this.inLearnerInfo = this.inVote;
  }

  hearVote(sid: number, vote: Notification): void {
    this.#members.hearVote(sid, vote);
  }

  hearLeader(capabilities: LeaderCapabilities | null): void {
    const { passwords } = this.#context.state;
    passwords.adopt(capabilities?.passwords ?? onlyPublic);
    if (capabilities === null) return;
    passwords.leftMs = capabilities.passwordChangeMs ?? null;
    this.#members.expectedMs = capabilities.publicLearnerMs ?? 0;
  }

  onServing(): void {
    this.#context.state.passwords.markOutdated();
  }

  forMaster(master: Master, leader: LeaderLink | null): MasterExtension {
    if (leader !== null) return this.#forObserverMaster(master, leader);
    const choice = new PasswordChoice(this.#context, this.#members, master);
    return {
      announce: () => this.#announce(),
      mayJoin: (learner) => !choice.holdsBack(learner),
      onEpochAccepted: () => choice.update(),
      onEstablished: () => choice.onServing(),
      onTick: () => choice.advance(),
    };
  }

  /** Reports the observers that need public passwords: the leader does not know all of them. */
  #forObserverMaster(master: Master, leader: LeaderLink): MasterExtension {
    let hadOne = false;
    const report = (): void => {
      const hasOne = master.learners.some(
        (each) => each.stage >= LearnerStage.promised && !takesSecretPasswords(each),
      );
      if (hasOne !== hadOne && leader.runsMeerkat)
        writeBarePacket(leader.outbox, PacketType.publicPasswords, Number(hasOne));
      hadOne = hasOne;
    };
    return {
      announce: () => this.#announce(),
      mayJoin: (observer) => {
        report();
        return takesSecretPasswords(observer) || this.#context.state.passwords.areAllPublic;
      },
      onTick: report,
    };
  }

  #announce(): Partial<LeaderCapabilities> {
    const { state, leftMs } = this.#context.state.passwords;
    return {
      passwords: state,
      passwordChangeMs: leftMs === null ? undefined : Math.ceil(leftMs),
      publicLearnerMs: this.#members.expectedMs || undefined,
    };
  }
}
