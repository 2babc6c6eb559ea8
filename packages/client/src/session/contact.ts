/**
 * When a server has last heard from the session, as far as its replies show. The session timeout
 * runs from then. All times are monotonic, in ms.
 *
 * The time at which a reply is read proves nothing: it may have waited in the socket while the
 * event loop was blocked. So a reply confirms the last write to the socket, or, if its request is
 * older than a pause of this process, the last write before that pause. The time of its own request
 * would be too strict for a server that works through a backlog, which keeps the session alive.
 *
 * After a pause of most of the timeout, a follower can answer while the leader expires the
 * session. Only a handshake asks the leader, so no other reply confirms anything until the next.
 */
export class Contact {
  confirmedMs: number = -Infinity;
  #isConfirming = true;
  #sentMs = 0;
  #unanswered = 0;
  #sentBeforePauseMs = 0;
  #unansweredBeforePause = 0;

  onHandshakeSent(nowMs: number): void {
    this.#sentMs = nowMs;
    this.#unanswered = 1;
    this.#unansweredBeforePause = 0;
  }

  /** A read-only server cannot keep the session alive, so its replies confirm nothing. */
  onHandshakeReply(isReadOnly: boolean): void {
    this.#isConfirming = !isReadOnly;
    this.onReply();
  }

  /** Call it before `onSent`. Returns whether the session needs a new handshake from now on. */
  checkSilence(nowMs: number, unsentMsMax: number): boolean {
    if (!this.#isConfirming || nowMs - this.#sentMs <= unsentMsMax) return false;
    this.#isConfirming = false;
    return true;
  }

  /**
   * @param unanswered the requests and pings in flight, including those of this write
   * @param idleMsMax the longest time between two writes of a process that is not paused
   */
  onSent(nowMs: number, unanswered: number, idleMsMax: number): void {
    if (nowMs - this.#sentMs > idleMsMax) {
      if (this.#unansweredBeforePause === 0) this.#sentBeforePauseMs = this.#sentMs;
      this.#unansweredBeforePause = this.#unanswered;
    }
    this.#sentMs = nowMs;
    this.#unanswered = unanswered;
  }

  /** Notes the reply to a request or a ping. */
  onReply(): void {
    const isOld = this.#unansweredBeforePause > 0;
    if (isOld) this.#unansweredBeforePause--;
    this.#unanswered--;
    if (this.#isConfirming) this.confirmedMs = isOld ? this.#sentBeforePauseMs : this.#sentMs;
  }
}
