/**
 * The log of a leader, which keeps out the proposals of one that may have been replaced. After a
 * pause, a leader reads the waiting writes before it learns of its successor. It would have to cut
 * them from its log, and that closes all its connections (`ElectionHold`).
 *
 * So without recent word from a quorum, it only sends its proposals. It logs them when a quorum
 * answers. If its role ends first, it forgets them, as it would in a crash before the sync.
 */
import { assert } from '@meerkat/protocol';
import type { MemberContext } from '../state/member-context.ts';
import type { RunningEpoch } from '../trust/trust.ts';

export class LeaderLog {
  readonly #context: MemberContext;
  readonly #leader: Pick<RunningEpoch, 'confirmQuorum'>;
  /** Number of the newest proposals that are not in the log. */
  #unloggedCount = 0;

  constructor(context: MemberContext, leader: Pick<RunningEpoch, 'confirmQuorum'>) {
    this.#context = context;
    this.#leader = leader;
  }

  /** Whether the oldest proposal is not in the log. */
  get lacksNextCommit(): boolean {
    return this.#unloggedCount === this.#context.recent.outstandingCount;
  }

  /** Returns whether the newest proposal goes into the log now. */
  admit(): boolean {
    const { intake, lease, timeouts } = this.#context;
    if (this.#unloggedCount === 0) {
      const unheardMs = intake.clock.nowMs - Math.max(lease.startMs, lease.pingedMs);
      if (timeouts.leaderMs === 0 || unheardMs < timeouts.leaderMs - timeouts.roundMs) return true;
      this.#leader.confirmQuorum(() => this.catchUp());
    }
    this.#unloggedCount++;
    return false;
  }

  catchUp(): void {
    const [{ recent }, { log }] = [this.#context, this.#context.storage];
    assert(log !== null, 'a leader has a log');
    while (this.#unloggedCount > 0) {
      const number = recent.end - this.#unloggedCount--;
      const record = log.beginRecord();
      log.writer.writeBytes(
        recent.blockOf(number),
        recent.bodyStart(number),
        recent.bodyEnd(number),
      );
      log.endRecord(record, recent.zxidOf(number));
    }
  }

  /** Forgets the proposals that are not in the log. */
  close(): void {
    const { recent, state } = this.#context;
    if (this.#unloggedCount === 0) return;
    for (; this.#unloggedCount > 0; this.#unloggedCount--) recent.removeNewest();
    // A forgotten closeSession closes nothing. One in the log removes its session anyway.
    for (const session of state.sessions.all()) session.closing = false;
  }
}
