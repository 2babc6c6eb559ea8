import type { MemberServices } from './member-services.ts';

/** Limits a wait whose condition is checked at the end of each turn. */
export class BoundedWait {
  state: 'idle' | 'waiting' | 'overdue' = 'idle';
  #cancel: (() => void) | null = null;

  /** Begins the wait unless it has begun. Returns false from `limitMs` later on. */
  continues(member: Pick<MemberServices, 'clock' | 'endTurn'>, limitMs: number): boolean {
    if (this.state !== 'idle') return this.state === 'waiting';
    const onTimer = (): void => {
      this.state = 'overdue';
      member.endTurn();
    };
    const timer = member.clock.startTimer(limitMs, { onTimer }, 0);
    this.#cancel = () => member.clock.cancelTimer(timer);
    this.state = 'waiting';
    return true;
  }

  end(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.state = 'idle';
  }
}
