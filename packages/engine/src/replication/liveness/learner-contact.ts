/** All that a master knows about the health of one learner, as monotonic times. */
export class LearnerContact {
  /** Its last bytes. Until it has the history, only those that complete a packet count. */
  heardMs: number;
  /** Its last report of progress, or the last piece of the history that it has taken. */
  progressMs: number = Number.NEGATIVE_INFINITY;
  /** When it has last owed an answer for longer than a handover waits. */
  behindMs: number;
  /** When the oldest proposal was sent that it has not acknowledged; `Infinity` for none. */
  unackedMs: number = Number.POSITIVE_INFINITY;
  /** The same for proposals and PINGs together. */
  unansweredMs: number = Number.POSITIVE_INFINITY;

  constructor(nowMs: number) {
    this.heardMs = nowMs;
    this.behindMs = nowMs;
  }

  /** Until when it has worked on its proposals, however far behind. */
  get workedMs(): number {
    return Math.min(this.heardMs, Math.max(this.progressMs, this.unackedMs));
  }

  onProgress(nowMs: number): void {
    this.heardMs = nowMs;
    this.progressMs = nowMs;
  }
}
