/**
 * Logs why an election waits because of the voters' files, and notices when an operator ends the
 * wait (`meerkat accept-loss`).
 */
import { defaultEnsembleLimits } from '../base/limits.ts';
import type { TimerListener } from '../base/ports.ts';
import type { MemberContext } from './state/member-context.ts';

export class ElectionWait implements TimerListener {
  readonly #context: MemberContext;
  readonly #member: { readonly waitText: string | null };
  readonly #onDecision: () => void;
  #timer = 0;
  #loggedText: string | null = null;

  /** @param onDecision called when `Trust.takeDecision` has something to take */
  constructor(
    context: MemberContext,
    member: { readonly waitText: string | null },
    onDecision: () => void,
  ) {
    this.#context = context;
    this.#member = member;
    this.#onDecision = onDecision;
  }

  /** Starts to watch, unless it does. A member that cannot join may try several times a second. */
  start(): void {
    if (this.#timer !== 0) return;
    const { clock, ensemble } = this.#context;
    const { waitCheckMs = defaultEnsembleLimits.waitCheckMs } = ensemble.limits;
    this.#timer = clock.startTimer(waitCheckMs, this, 0);
  }

  stop(): void {
    this.#context.clock.cancelTimer(this.#timer);
    this.#timer = 0;
    this.#loggedText = null;
  }

  onTimer(): void {
    this.#timer = 0;
    this.start();
    const { trust } = this.#context;
    const text = this.#member.waitText;
    const kind = trust.hasForeignVoters ? 'foreign history' : 'waiting';
    if (text !== null && text !== this.#loggedText) this.#context.notice(kind, null, text);
    this.#loggedText = text;
    this.#context.attempt(() => {
      if (trust.hasDecision()) this.#onDecision();
    });
  }
}
