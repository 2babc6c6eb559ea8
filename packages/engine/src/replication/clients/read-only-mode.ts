/**
 * Serves read-only clients without a quorum (`readonlymode.enabled`; `QuorumPeer.run`,
 * `ReadOnlyZooKeeperServer.java`), when a member has been looking for a leader for a while.
 */
import { assert } from '@meerkat/protocol';
import type { ClientIntake } from '../../requests/client-intake.ts';
import type { LeaderDuties } from '../../requests/leader-duties.ts';
import { ReadOnlyRoute } from '../../requests/writes/read-only-route.ts';
import type { MemberServices } from '../liveness/member-services.ts';
import type { ElectionHold as Hold } from './election-hold.ts';

export class ReadOnlyMode {
  readonly #context: MemberServices;
  readonly #intake: ClientIntake;
  readonly #duties: LeaderDuties;
  readonly #hold: Hold;
  #state: 'off' | 'waiting' | 'active' = 'off';

  constructor(context: MemberServices, intake: ClientIntake, duties: LeaderDuties, hold: Hold) {
    this.#context = context;
    this.#intake = intake;
    this.#duties = duties;
    this.#hold = hold;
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
    const state = this.#state;
    this.#state = 'off';
    if (state === 'waiting') this.#context.runningClock.stop();
    if (state !== 'active') return;
    this.#duties.stop();
    this.#intake.stopServing();
  }

  /** Begins read-only mode: no leader was found in time. */
  #begin(): void {
    const [context, intake] = [this.#context, this.#intake];
    context.runningClock.stop();
    this.#state = 'active';
    this.#hold.abandon('notServing');
    assert(!intake.isServing && !intake.isHolding, 'read-only mode has no role and no hold');
    intake.usePipeline(new ReadOnlyRoute());
    intake.isServing = true;
    this.#duties.startForLocalSessions();
    context.notice('read-only', null, 'no leader was found, so only read-only clients are served');
    context.endTurn();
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
