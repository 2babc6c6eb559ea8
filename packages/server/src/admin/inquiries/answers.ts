import { serverLimits } from '../../base/limits.ts';
import type { AdminContext } from '../access/admin-context.ts';

/**
 * Passes questions and answers between the admin thread and other members. They are notices, not
 * queries: a silent member must not occupy the places of the queries to this one.
 */
export class InquiryAnswers {
  readonly #context: AdminContext;
  readonly #waiting = new Map<number, (answer: string | null) => void>();
  #lastTicket = 0;

  constructor(context: AdminContext) {
    this.#context = context;
    context.desk.answerLater = (question) =>
      new Promise((resolve) => {
        const ticket = ++this.#lastTicket;
        if (!context.notify('memberQuestion', { ticket, question })) return resolve(null);
        const timer = setTimeout(() => this.answerMember(ticket, null), serverLimits.inquiryWorkMs);
        timer.unref();
        this.#waiting.set(ticket, (answer) => {
          clearTimeout(timer);
          resolve(answer);
        });
      });
  }

  /** The result follows as the notice `memberAnswer`. */
  askMember(ticket: number, id: number, question: string): void {
    const { inquirer, notify } = this.#context;
    void inquirer.ask(id, question).then((result) => notify('memberAnswer', { ticket, result }));
  }

  /** Answers the notice `memberQuestion`; with null if there is no answer. */
  answerMember(ticket: number, answer: string | null): void {
    this.#waiting.get(ticket)?.(answer);
    this.#waiting.delete(ticket);
  }
}
