/**
 * Keeps a learner in its role while a slow link or disk leaves it behind. The leader's PINGs then
 * wait behind the data, so the learner reports its progress unasked, and the leader starts its time
 * limits again.
 *
 * The leader's limits also bound how late a client learns that its session has ended. So a learner
 * that reports while it serves also sends a sync. Until that is answered, the end of a session may
 * be waiting behind the data. After `syncLimit`, the learner is *far behind*, and keeps no clients
 * until a sync is answered in time. That covers what a lease does not: paused clients.
 */

import { assert } from '@meerkat/protocol';
import type { Needs } from '../state/needs.ts';
import { PacketType } from '../wire/packet-types.ts';
import { type LeaderLink, writeBarePacket } from '../wire/quorum-packet.ts';
import type { ForwardedWrites } from './forwarded-writes.ts';

type Context = Needs<'storage' | 'clients' | 'lease'>;

export class ProgressReports {
  /** Whether a sync has waited for `syncLimit`, and none has been answered in time since. */
  isFarBehind = false;
  readonly #context: Context;
  readonly #link: LeaderLink;
  readonly #route: ForwardedWrites;
  readonly #broadcast: { readonly isCatchingUp: boolean };
  #timer = 0;
  #hasProgressed = false;
  /** Whether a PING has arrived since the last report was due. */
  #isPinged = true;
  /** Since when a sync is pending, at first from the last PING; null when none is. */
  #behindMs: number | null = null;

  constructor(
    context: Context,
    link: LeaderLink,
    route: ForwardedWrites,
    broadcast: { isCatchingUp: boolean },
  ) {
    this.#context = context;
    this.#link = link;
    this.#route = route;
    this.#broadcast = broadcast;
  }

  /** Records that bytes have arrived, or that the log has advanced. */
  onProgress(): void {
    this.#hasProgressed = true;
  }

  onPing(overdueMs: number): void {
    this.#isPinged = true;
    this.#context.lease.pingedMs = this.#context.clock.monotonicMs() - overdueMs;
  }

  close(): void {
    this.#context.clock.cancelTimer(this.#timer);
  }

  /** Reports progress that no answer or ACK shows. A member whose disk hangs reports nothing. */
  onTimer(): void {
    const { storage, timeouts, clock, lease, clients } = this.#context;
    const [{ isServing }, { isCatchingUp }] = [clients, this.#broadcast];
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    // A small file takes several syncs, and shows no progress in between.
    const { isBusy, busyMs } = storage.files;
    if (isBusy && busyMs < timeouts.syncLimitMs) this.onProgress();
    const isDiskWorking = (storage.log?.busyMs ?? 0) <= timeouts.pingMs;
    const isShown = isServing && this.#isPinged && !isCatchingUp && !storage.log?.isPaused;
    const isDue = this.#link.runsMeerkat && this.#hasProgressed && !isShown && isDiskWorking;
    this.#hasProgressed = false;
    // The first PING follows UPTODATE.
    this.#isPinged = !isServing;
    assert(isServing || this.#behindMs === null, 'only a learner with clients sends a sync');
    if (isDue) writeBarePacket(this.#link.outbox, PacketType.progress, 0);
    if (isDue && isServing && this.#behindMs === null) this.#sendSync(lease.pingedMs);
    if (this.#isSyncLate && !this.isFarBehind) {
      this.isFarBehind = true;
      this.#context.notice('far behind', null, farBehindText);
    }
    if (this.isFarBehind) clients.closeDependent('the member is far behind its leader');
    if (isDue || this.isFarBehind) this.#context.endTurn();
  }

  get #isSyncLate(): boolean {
    const { runningClock, timeouts } = this.#context;
    return this.#behindMs !== null && runningClock.ageMs(this.#behindMs) > timeouts.syncLimitMs;
  }

  #sendSync(behindMs: number): void {
    this.#behindMs = behindMs;
    this.#route.confirmReads(() => {
      assert(this.#behindMs !== null, 'one sync measures the delay');
      if (this.#isSyncLate) return this.#sendSync(this.#context.clock.monotonicMs());
      this.#behindMs = null;
      this.isFarBehind = false;
    });
  }
}

const farBehindText =
  'this member is more than syncLimit behind its leader. Check its link to the leader. It disconnects its clients and observers ' +
  'until it has caught up, because their sessions may have expired';
