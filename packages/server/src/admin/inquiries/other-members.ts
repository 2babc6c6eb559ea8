import { randomInt } from 'node:crypto';
import { serverLimits } from '../../base/limits.ts';
import type { InquiryResult } from '../../members/inquiry.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import { type MemberPlace, memberPlaces } from '../../members/member-places.ts';
import type { Admin } from '../channel/admin.ts';
import type { MemberQuestions } from './questions.ts';

/** The other members, as seen from the admin thread. The main thread has the inquiries. */
export class OtherMembers {
  readonly #admin: Admin;
  readonly #facts: () => MemberFacts;
  readonly #waiting = new Map<number, (result: InquiryResult) => void>();
  /** Answers to an earlier admin thread can still arrive. */
  #lastTicket = randomInt(2 ** 47);

  constructor(admin: Admin, facts: () => MemberFacts) {
    this.#admin = admin;
    this.#facts = facts;
    admin.main.on('memberAnswer', ({ ticket, result }) => this.#waiting.get(ticket)?.(result));
  }

  get places(): MemberPlace[] {
    const facts = this.#facts();
    return memberPlaces(facts).filter(({ id }) => id !== facts.id);
  }

  /** Asks the admin thread of a member. */
  async ask<Name extends keyof MemberQuestions>(
    id: number,
    name: Name,
    ...args: Parameters<MemberQuestions[Name]>
  ): Promise<InquiryResult<AnswerTo<Name>>> {
    const result = await this.askText(id, JSON.stringify([name, ...args]));
    return typeof result === 'string'
      ? result
      : { answer: JSON.parse(result.answer) as AnswerTo<Name> };
  }

  /** Asks the main thread of a member: `report` or `conf`. */
  askText(id: number, question: string): Promise<InquiryResult> {
    const ticket = ++this.#lastTicket;
    return new Promise((resolve) => {
      const settle = (result: InquiryResult): void => {
        clearTimeout(timer);
        this.#waiting.delete(ticket);
        resolve(result);
      };
      // Only a stall of this member's main thread takes so long.
      const { inquiryDialMs, inquiryReplyMs, inquiryWorkMs } = serverLimits;
      const timer = setTimeout(
        settle,
        inquiryDialMs + inquiryReplyMs + inquiryWorkMs,
        'unsupported',
      );
      this.#waiting.set(ticket, settle);
      this.#admin.main.tell('askMember', ticket, id, question);
    });
  }
}

type AnswerTo<Name extends keyof MemberQuestions> = Awaited<ReturnType<MemberQuestions[Name]>>;
