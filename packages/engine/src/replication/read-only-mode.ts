/**
 * Serves read-only clients without a quorum (`readonlymode.enabled`; `QuorumPeer.run`,
 * `ReadOnlyZooKeeperServer.java`), when a member has been looking for a leader for a while.
 */
import { assert } from '@meerkat/protocol';
import { ReadOnlyRoute } from '../requests/writes/read-only-route.ts';
import type { MemberContext } from './state/member-context.ts';

export class ReadOnlyMode {
  readonly #context: MemberContext;
  #state: 'off' | 'waiting' | 'active' = 'off';

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Starts the wait for a leader. Read-only mode begins when it takes too long. */
  startWaiting(): void {
    const { config, clock, runningClock, timeouts } = this.#context;
    if (!config.readOnlyModeEnabled || !this.#isTreeOwn || this.#state === 'active') return;
    const sinceMs = clock.monotonicMs();
    this.stop();
    this.#state = 'waiting';
    runningClock.watch(() => {
      const leftMs = timeouts.readOnlyMs - runningClock.ageMs(sinceMs);
      if (leftMs <= 0) this.#begin();
      return leftMs;
    });
  }

  /** Ends read-only mode and closes its connections. */
  stop(): void {
    const [{ runningClock, duties, intake }, state] = [this.#context, this.#state];
    this.#state = 'off';
    if (state === 'waiting') runningClock.stop();
    if (state !== 'active') return;
    duties.stop();
    intake.stopServing();
  }

  /** Begins read-only mode: no leader was found in time. */
  #begin(): void {
    const { runningClock, duties, intake } = this.#context;
    runningClock.stop();
    this.#state = 'active';
    this.#context.hold.abandon('notServing');
    assert(
      !intake.isServing && !intake.isHolding,
      'read-only mode begins without a role or a hold',
    );
    intake.usePipeline(new ReadOnlyRoute());
    intake.isServing = true;
    duties.startForLocalSessions();
    this.#context.notice(
      'read-only',
      null,
      'no leader was found, so only read-only clients are served',
    );
    this.#context.endTurn();
  }

  /**
   * Whether the tree is a state of this ensemble. A member that reaches no other one knows that
   * only of files that it has served from, at the same address.
   */
  get #isTreeOwn(): boolean {
    const { trust, storage, ownAddress } = this.#context;
    if (storage.isDistrusted || trust.isOwnEpochForeign || trust.isContested) return false;
    const { files } = trust.claim;
    return files === 'empty' || files === 'none' || storage.history.record?.address === ownAddress;
  }
}
