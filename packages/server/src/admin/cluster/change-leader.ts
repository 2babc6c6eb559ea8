import type { LeaderChange } from '@meerkat/api';
import type { Member } from '@meerkat/engine';
import { type MemberPlace, memberPlaces } from '../../members/member-places.ts';
import {
  type StepDownAnswer,
  type StepDownOrder,
  stepDown,
  stepDownQuestion,
} from '../../members/step-down.ts';
import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { stepDownError } from './step-down-errors.ts';

/** The result of a step-down. */
export type NewLeader = Omit<LeaderChange, 'explanation'>;

/** Has the leader step down, wherever it is, and waits for the next one. */
export class LeaderChanger {
  readonly #context: AdminContext;
  /** One for each request that waits for a leader. */
  readonly #checks = new Set<() => void>();

  constructor(context: AdminContext) {
    this.#context = context;
    context.onStateChange(() => {
      for (const check of this.#checks) check();
    });
  }

  /**
   * @param to the id or name of the wanted leader
   * @throws ApiError
   */
  async change(to: string | undefined, operator: string): Promise<NewLeader> {
    const { replica, monitor, clock, config } = this.#context;
    const { member } = replica;
    if (member === null) throw stepDownError('standalone');
    const places = memberPlaces(monitor.facts());
    const wanted = to === undefined ? null : voterNamed(places, to);
    const { leaderId: former, epoch, role } = member;
    if (former === null || role === 'looking') throw stepDownError('noLeader');
    const startMs = clock.monotonicMs();
    const successor = wanted?.id ?? null;
    let leader = former;
    if (successor !== former) {
      const via = config.replica.serverId;
      const answer = await this.#order(former, { epoch, successor, operator, via });
      const name = places.find(({ id }) => id === former)?.name ?? `server.${former}`;
      if (answer !== 'begun') throw stepDownError(answer, name, wanted?.name);
      leader = await this.#leaderAfter(member, epoch);
    }
    return {
      formerLeaderId: String(former),
      wantedId: successor === null ? null : String(successor),
      leaderId: String(leader),
      asWanted: successor === null ? leader !== former : leader === successor,
      durationMs: Math.round(clock.monotonicMs() - startMs),
    };
  }

  /** An inquiry reaches the leader even if its admin server is on loopback, or switched off. */
  async #order(leader: number, order: StepDownOrder) {
    const { replica, inquirer, log } = this.#context;
    if (leader === order.via) return stepDown(replica.member, log, order);
    const result = await inquirer.ask(leader, stepDownQuestion(order));
    return typeof result === 'string' ? result : (result.answer as StepDownAnswer);
  }

  /** Returns the leader with which this member serves in an epoch after `epoch`. */
  #leaderAfter(member: Member, epoch: number): Promise<number> {
    const { clock } = this.#context;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (member.role === 'looking' || member.leaderId === null || member.epoch <= epoch) return;
        this.#checks.delete(check);
        clock.cancelTimer(timer);
        resolve(member.leaderId);
      };
      const onTimer = (): void => {
        this.#checks.delete(check);
        reject(stepDownError('late'));
      };
      const timer = clock.startTimer(adminLimits.stepDownMs, { onTimer }, 0);
      this.#checks.add(check);
      check();
    });
  }
}

function voterNamed(places: readonly MemberPlace[], text: string): MemberPlace {
  const place = places.find(({ id, name }) => String(id) === text || name === text);
  if (place?.isVoter === true) return place;
  const voters = places.filter(({ isVoter }) => isVoter).map(({ id, name }) => `${id} (${name})`);
  const reason = place === undefined ? 'there is no such member' : 'an observer cannot lead';
  throw new ApiError(
    'BADARGUMENTS',
    `Cannot hand over to ${JSON.stringify(text)}: ${reason}.`,
    `Name one of the voters: ${voters.join(', ')}.`,
  );
}
