import { Store } from '@meerkat/console/shared';
import { errorText } from '@meerkat/protocol';
import type { Player } from '../../playback/player.ts';
import type { Speed } from '../../playback/speeds.ts';
import type { Action } from '../../recording/actions.ts';
import type { RecordedEvent } from '../../recording/events.ts';
import type { Moment, Position, Recording } from '../../recording/recording.ts';
import { pageLimits } from './limits.ts';
import { hiddenChannels } from './view.ts';

/**
 * Drives a player with the frames of the browser, and publishes its position to components. No
 * method fails: a failure of the world stops the playback and appears in `failure`.
 */
export class Playback {
  readonly player: Player;
  readonly isPlaying = new Store(false);
  readonly speed = new Store<Speed>('auto');
  readonly failure = new Store<string | null>(null);
  /** Whether the player has not finished all calls. */
  readonly isBusy = new Store(false);
  /** Changes with every frame. Only for things that move. */
  readonly frame: Store<Frame>;
  /** Like `frame`, but changes only a few times a second during playback. */
  readonly calmFrame: Store<Frame>;
  /** Called for each `act`. */
  onAct: () => void = () => {};
  #pendingJumps = 0;
  #staleSinceMs: number | null = null;
  #frameRequest = 0;
  #pendingCalls = 0;

  constructor(player: Player) {
    this.player = player;
    this.frame = new Store(frameOf(player));
    this.calmFrame = new Store(this.frame.value);
    player.onChange = () => this.#publish();
  }

  /** Plays until `pause`, or until the recording cannot grow. */
  play(): void {
    if (this.isPlaying.value) return;
    this.isPlaying.set(true);
    this.#requestFrame(performance.now());
  }

  /** Stops the playback. Call it when the playback is no longer shown. */
  pause(): void {
    cancelAnimationFrame(this.#frameRequest);
    this.isPlaying.set(false);
    this.calmFrame.set(this.frame.value);
  }

  /** Pauses at a position, or at a time in ms. */
  seek(to: Position | number): void {
    this.pause();
    this.run((player) => player.seek(to));
  }

  /** Pauses at the next or the previous event. */
  step(direction: 1 | -1): void {
    this.pause();
    this.run((player) => (direction > 0 ? player.stepForward() : player.stepBack()));
  }

  /** Applies an action. A paused playback stays paused, so that its effects can be stepped to. */
  act(action: Action): void {
    this.run(async (player) => {
      await player.act(action);
      this.calmFrame.set(this.frame.value);
    });
    this.onAct();
  }

  /** Pauses, and shows only the last position of a call that moves the player several times. */
  jump(call: () => Promise<unknown>): void {
    this.pause();
    this.#pendingJumps++;
    this.run(() =>
      call().finally(() => {
        this.#pendingJumps--;
        this.#publish();
      }),
    );
  }

  /** Makes any other call to the player. */
  run(call: (player: Player) => Promise<unknown>): void {
    this.player.hidden = hiddenChannels();
    this.isBusy.set(++this.#pendingCalls > 0);
    void call(this.player)
      .catch((error: unknown) => {
        this.pause();
        this.failure.set(errorText(error));
      })
      .finally(() => this.isBusy.set(--this.#pendingCalls > 0));
  }

  /** Skips the frames in which the world still works on an earlier one. */
  #requestFrame(sinceMs: number): void {
    this.#frameRequest = requestAnimationFrame((nowMs) => {
      const isDue = !this.isBusy.value && nowMs - sinceMs >= 1;
      this.#requestFrame(isDue ? nowMs : sinceMs);
      if (isDue) this.run(() => this.#playFrame(nowMs - sinceMs));
    });
  }

  async #playFrame(elapsedMs: number): Promise<void> {
    const before = this.frame.value.moment;
    await this.player.play(elapsedMs, this.speed.value);
    const { timeMs, eventCount } = this.frame.value.moment;
    if (timeMs === before.timeMs && eventCount === before.eventCount) this.pause();
  }

  #publish(): void {
    if (this.#pendingJumps > 0) return;
    this.frame.set(frameOf(this.player));
    if (this.isPlaying.value && !this.#isCalmFrameDue()) return;
    this.#staleSinceMs = null;
    this.calmFrame.set(this.frame.value);
  }

  /** Nothing is due while labels only move. An arrival and its answers are published together. */
  #isCalmFrameDue(): boolean {
    const shown = this.calmFrame.value.moment;
    const { eventCount, timeMs } = this.frame.value.moment;
    if (eventCount === shown.eventCount && timeMs - shown.timeMs < pageLimits.calmLagMs)
      return false;
    this.#staleSinceMs ??= performance.now();
    return performance.now() - this.#staleSinceMs >= pageLimits.calmFrameMs;
  }
}

/** A moment with the recording that it belongs to. */
export interface Frame {
  readonly recording: Recording;
  readonly moment: Moment;
  /** The event that the last step has stopped at; null after any other move. */
  readonly stepEvent: RecordedEvent | null;
}

function frameOf({ recording, moment, stepEvent }: Player): Frame {
  return { recording, moment, stepEvent };
}
